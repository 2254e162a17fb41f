using System.Collections.Concurrent;
using System.Diagnostics;
using MgrPlatform.Manager.Hosting;
using MgrPlatform.Manager.Role;
using MgrPlatform.Manager.Settings;
using MgrPlatform.Manager.State;
using MgrPlatform.Modules.Control.Lifecycle.Agents;
using MgrPlatform.Modules.Control.Lifecycle.Machine;
using MgrPlatform.Modules.Data.Catalog;
using MgrPlatform.Modules.Data.Settings;
using MgrPlatform.Modules.Runs.Logs;
using MgrPlatform.Wire.Maps.Mgr;
using MgrPlatform.Wire.Maps.Pg;
using MgrPlatform.Wire.Primitives;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.DevHost;

/// <summary>The managers of a dev cluster.</summary>
/// <param name="tell">Receives a manager's warnings and errors.</param>
public sealed class DevManagers(
    DevDirectory directory, DevOptions options, DevAdmin admin, DevLogs logs, StartupWaiter waiter, Action<LogLevel, string> tell)
    : DaemonGroup<ManagerHost>(line => tell(LogLevel.Error, line))
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(10);
    private static readonly TimeSpan ForeignManagerTimeout = TimeSpan.FromSeconds(5);

    private readonly ConcurrentDictionary<string, LogVerbosity> _verbosity = new(StringComparer.Ordinal);

    /// <summary>Raised on any thread, with the manager's name and the module's new status.</summary>
    public event Action<string, ModuleStatus>? ModuleChanged;

    /// <summary>Receives the level, category and text of every log line. Without it, only warnings and errors are reported.</summary>
    public Action<LogLevel, string, string>? Echo { get; set; }

    /// <inheritdoc cref="ManagerOptions.EarlierStatistics"/>
    public Func<PgMapImage?>? EarlierStatistics { get; set; }

    public DataSource DataSource { get; set; } = DataSource.Cluster;

    public ICommandInterceptor? Interceptor { get; set; }

    /// <summary>Null if no manager of this process is active.</summary>
    public ManagerDaemon? Active => Find(static role => role == ManagerRole.Active).Daemon;

    public IReadOnlyList<ModuleStatus> Modules => Active?.Modules ?? [];

    /// <summary>
    /// Creates the managers' keys and starts them. Returns the name of the active manager once its modules have settled. That manager may
    /// run in another process.
    /// </summary>
    /// <exception cref="CommandLineException">No manager becomes active before the timeout.</exception>
    public async Task<string> StartAllAsync(IReadOnlyList<string> ids, CancellationToken cancellationToken)
    {
        Names = [.. ids.Select(static id => $"mgr.{id}")];
        foreach (var name in Names)
        {
            await admin.MakeKeyAsync(name, """["mon","allow profile mgr","osd","allow *","mds","allow *"]""", cancellationToken);
        }

        // Start in order: the monitors activate the first manager they see, and users expect that to be the first one listed.
        foreach (var name in Names)
        {
            var before = GidsOf(name, admin.MgrMap);
            await waiter.AwaitAsync(
                async token =>
                {
                    await OpenAsync(name, token);
                    await admin.WhenManagersAsync(map => GidsOf(name, map).Except(before).Any(), token);
                },
                () => $"the monitors to authenticate {name}",
                cancellationToken);
        }

        return await waiter.AwaitAsync(WhenServedAsync, DescribeBlocker, cancellationToken);
    }

    protected override async Task<ManagerHost> CreateAsync(string name, CancellationToken cancellationToken)
    {
        var verbosity = _verbosity.GetOrAdd(name, _ => new LogVerbosity(options.LogLevel));
        var manager = options.AdjustManager(OptionsOf(name));
        var host = await ManagerHost.StartAsync(
            manager with
            {
                Verbosity = verbosity,
                AdjustHost = modules =>
                    manager.AdjustHost(modules with { Interceptor = Interceptor, FindLibraries = options.FindLibraries }),
            },
            logs.Open(
                name,
                file => new DevLogProvider(file, TimeProvider.System, (level, category, line) => Remark(name, level, category, line)),
                LogFilter.Of(verbosity)),
            cancellationToken);
        host.Daemon.ModuleChanged += status => ModuleChanged?.Invoke(name, status);
        return host;
    }

    protected override async Task<string> EndOf(ManagerHost daemon)
    {
        await daemon.Daemon.Running;
        return "it was stopped";
    }

    private async Task<string> WhenServedAsync(CancellationToken cancellationToken)
    {
        using var timer = new PeriodicTimer(PollInterval);
        var askedAt = Stopwatch.GetTimestamp();
        while (true)
        {
            var (name, active) = Find(static role => role == ManagerRole.Active);
            if (active is not null)
            {
                var settled = active.WhenSettledAsync(cancellationToken);
                while (!settled.IsCompleted && active.Role == ManagerRole.Active)
                {
                    await timer.WaitForNextTickAsync(cancellationToken);
                }

                if (settled.IsCompletedSuccessfully && active.Role == ManagerRole.Active)
                {
                    return name;
                }
            }
            else if (Stopwatch.GetElapsedTime(askedAt) > ForeignManagerTimeout)
            {
                if (await FindForeignManagerAsync(cancellationToken) is { } stranger)
                {
                    return stranger;
                }

                askedAt = Stopwatch.GetTimestamp();
            }

            await timer.WaitForNextTickAsync(cancellationToken);
        }
    }

    /// <summary>
    /// Finds an active manager in another process. It must reply to a command, because the map may name one that has exited.
    /// </summary>
    private async Task<string?> FindForeignManagerAsync(CancellationToken cancellationToken) =>
        admin.MgrMap is { Available: true } map && !IsLocalActive(map)
            && (await admin.AskManagerAsync("""{"prefix":"pg stat"}""", ForeignManagerTimeout, cancellationToken)).IsSuccess
            && admin.MgrMap is { } now && now.ActiveGid == map.ActiveGid
            ? $"mgr.{map.ActiveName}"
            : null;

    /// <summary>Each start of a manager has a new global ID, and the map may still list that of an earlier start.</summary>
    private static IEnumerable<ulong> GidsOf(string name, MgrMap? map) => map is null ? [] :
    [
        .. $"mgr.{map.ActiveName}" == name ? [map.ActiveGid] : (ulong[])[],
        .. map.Standbys.Where(standby => $"mgr.{standby.Value.Name}" == name).Select(static standby => standby.Key),
    ];

    private (string Name, ManagerDaemon? Daemon) Find(Func<ManagerRole, bool> hasRole) =>
        Running.Select(static pair => (pair.Key, pair.Value.Daemon)).FirstOrDefault(manager => hasRole(manager.Daemon.Role));

    private bool IsLocalActive(MgrMap map) => Names.Contains($"mgr.{map.ActiveName}");

    /// <summary>Why no manager serves yet.</summary>
    private string DescribeBlocker()
    {
        var (name, ours) = Find(static role => role is ManagerRole.Starting or ManagerRole.Active);
        if (ours is not null)
        {
            var modules = ours.Modules
                .Where(static module => module.State is ModuleState.Discovered or ModuleState.Starting or ModuleState.Draining)
                .Select(static module => module.Name)
                .ToArray();
            return modules.Length > 0 ? $"{name} to load its modules: {string.Join(", ", modules)}" : $"{name} to become active";
        }

        if (admin.MgrMap is not { ActiveName.Length: > 0 } map)
        {
            return "the monitors to choose a manager";
        }

        if (IsLocalActive(map))
        {
            return $"the monitors to drop the previous instance of mgr.{map.ActiveName}";
        }

        return $"mgr.{map.ActiveName}, which is active in another process, to respond or to time out";
    }

    private ManagerOptions OptionsOf(string name) => new()
    {
        Configuration = directory.Load(new EntityName(EntityType.Manager, name["mgr.".Length..])),
        StateDirectory = directory.Daemon(name),
        LogDirectory = directory.FullPath,
        PluginPaths = options.HasBundledModules
            ? options.PluginPaths.Add(PluginCatalog.BundledPath)
            : options.PluginPaths,
        Python = options.Python,
        Node = options.Node,
        BuildSources = true,
        Debug = options.Debug,
        Role = new RoleOptions { TableQuiet = TimeSpan.Zero }, // mgrp monitors accept a new command table at any time.
        AdminSocket = directory.AdminSocket(name),
        EarlierStatistics = EarlierStatistics,
        DataSource = DataSource,
    };

    /// <summary>Drops failed loads and lines below the warning level, because the modules' states are printed separately.</summary>
    private void Remark(string name, LogLevel level, string category, string line)
    {
        bool IsFrom(string source) => line.StartsWith(ModuleLog.PrefixOf(category, source), StringComparison.Ordinal);
        if (Echo is { } echo)
        {
            echo(level, category, line);
        }
        else if (level >= LogLevel.Warning && !IsStopping && !IsFrom(ModuleLog.LoadSource) && !IsFrom(ModuleLog.ReloadSource))
        {
            var isNamed = line.StartsWith($"{category}: ", StringComparison.Ordinal)
                || line.StartsWith($"{name} ", StringComparison.Ordinal);
            var first = line.Split('\n', 2)[0]; // Stack traces go only to the log file.
            tell(level, isNamed ? first : $"{name}: {first}");
        }
    }
}
