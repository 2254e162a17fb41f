using System.Collections.Concurrent;
using System.Threading.Channels;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Actions;
using MgrPlatform.Modules.Backend;
using MgrPlatform.Modules.Catalog;
using MgrPlatform.Modules.Distribution;
using MgrPlatform.Modules.Lifecycle;
using MgrPlatform.Modules.Runtimes;
using MgrPlatform.Modules.Runtimes.Child;
using MgrPlatform.Modules.Runtimes.DotNet;
using MgrPlatform.Modules.Runtimes.JavaScript;
using MgrPlatform.Modules.Runtimes.Python;
using MgrPlatform.Modules.Runtimes.Sharing;
using MgrPlatform.Modules.Schedules;
using MgrPlatform.Modules.Services;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Modules;

/// <summary>
/// Runs the modules of a manager: finds their plugins, keeps the ones that the cluster wants running, routes commands and notifications to
/// them, and replaces them live. It knows the cluster only as an <see cref="IModuleBackend"/>.
/// </summary>
public sealed partial class ModuleHost : IAsyncDisposable
{
    /// <summary>Scans take a tenth of the time at most: a plugin with a large node_modules is looked at less often.</summary>
    private const int PausePerScan = 9;

    private readonly HostContext _context;
    private readonly HostCommands _commands;
    private readonly PackageCommands _packageCommands;
    private readonly PackageMirror _mirror;
    private readonly UpgradeWatch _upgrades;
    private readonly VersionWatch _versions;
    private readonly ModuleRegistry _registry;
    private readonly HostHealth _health;
    private readonly Scheduler _scheduler;
    private readonly EventForwarder _events;
    private readonly RunFolder _runFolder;
    private readonly ModuleRuntimes _runtimes;
    private readonly ConcurrentDictionary<string, ModuleAgent> _agents = new(StringComparer.Ordinal);
    private readonly Channel<bool> _wake = Channel.CreateBounded<bool>(
        new BoundedChannelOptions(1) { FullMode = BoundedChannelFullMode.DropWrite });
    private readonly CancellationTokenSource _stopping = new();
    private TaskCompletionSource _changed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private IDisposable? _subscription;
    private Task _loop = Task.CompletedTask;

    public ModuleHost(ModuleHostOptions options, IModuleBackend backend, TimeProvider time, ILoggerFactory loggers)
    {
        PrivateFolder.Ensure(options.StateDirectory);
        _runFolder = new RunFolder(Path.Combine(options.StateDirectory, "run"));
        var documents = new DocumentFiles(PrivateFolder.Ensure(Path.Combine(_runFolder.FullName, "documents")), time);
        _context = new HostContext(options, backend, time, loggers, documents)
        {
            FindModule = name => _agents.GetValueOrDefault(name),
            Modules = () => _agents.Values,
            OnRunStarted = () => _scheduler!.Wake(),
            ExecuteAsync = ExecuteForModuleAsync,
            Notify = notified => _events!.Notify(notified),
            OnModuleChanged = OnModuleChanged,
            RuntimeFor = start => _runtimes!.For(start),
        };
        var (store, cache) = (new PackageStore(backend, time), new PackageCache(options));
        _mirror = new PackageMirror(_context, store, cache, () => _wake.Writer.TryWrite(true), _stopping.Token);
        var changes = new PackageChanges(this, _context, store, cache, _mirror);
        _upgrades = new UpgradeWatch(_context, store, cache, _mirror, changes, _stopping.Token);
        var installer = new PackageInstaller(_context, store, cache, _mirror, changes, _upgrades);
        _packageCommands = new PackageCommands(_context, store, _mirror, installer);
        _versions = new VersionWatch(_context, _stopping.Token);
        var group = new SharedGroup(_context, _runFolder.FullName);
        _scheduler = new Scheduler(_context);
        _events = new EventForwarder(_context, _scheduler, () => _wake.Writer.TryWrite(true));
        _health = new HostHealth(_context, _versions, group, _mirror, _scheduler);
        _registry = new ModuleRegistry(_context, _agents, _mirror, _health);
        _runtimes = new ModuleRuntimes(_context, _runFolder.FullName, group, _health.AddLeak);
        _commands = new HostCommands(this, _context, _scheduler);
        _context.Commands.SetOwnCommands(CommandCatalog.ModuleHost.Declarations);
    }

    /// <summary>Told of every change of a module's state, on the module's own loop: must be quick.</summary>
    public event Action<ModuleStatus>? ModuleChanged;

    /// <summary>The host's own commands and those of all modules.</summary>
    public CommandTable Commands => _context.Commands.Table;

    /// <summary>Every module that is enabled or was found, sorted by name.</summary>
    public IReadOnlyList<ModuleStatus> Modules =>
        [.. _agents.Values.Select(agent => agent.Status()).OrderBy(status => status.Name, StringComparer.Ordinal)];

    public ModuleHostOptions Options => _context.Options;

    /// <summary>What looks after the modules. It ends before the host does only when it fails; then the host is to be given up.</summary>
    public Task Running => _loop;

    /// <summary>Completes when no enabled module is on its way any more: each runs, or has failed, or cannot run here.</summary>
    public async Task WhenSettledAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            var changed = Volatile.Read(ref _changed).Task;
            if (AreModulesSettled())
            {
                FinishTakeover();
                _health.Report(_agents.Values); // Whoever waited may set a module's option next: the cluster must know it.
                return;
            }

            await changed.WaitAsync(cancellationToken);
        }
    }

    /// <summary>Carries out a command of the host or of a module.</summary>
    public Task<CommandResult> ExecuteAsync(CommandRequest request, CancellationToken cancellationToken) =>
        ExecuteAsync(Commands.Find(request.Prefix), request, cancellationToken);

    /// <summary>The same for whoever has looked it up in <see cref="Commands"/>; null when it is not there.</summary>
    public async Task<CommandResult> ExecuteAsync(CommandEntry? entry, CommandRequest request, CancellationToken cancellationToken)
    {
        if (CommandShape.FindProblem(request.Command) is { } problem)
        {
            return CommandResult.Failure(Errno.Invalid, problem);
        }

        if (entry?.Owner == CommandTable.MissingOwner)
        {
            if (_context.Commands.IsTakingOver)
            {
                return CommandResult.Failure(Errno.TryAgain, "the manager is still loading its modules; try again in a moment");
            }

            entry = Commands.Find(request.Prefix); // Its module may have loaded since it was looked up.
        }

        if (entry?.Owner == CommandTable.MissingOwner
            || (entry is null && request.Prefix.Length > 0 && !_context.Commands.Missing.IsEmpty))
        {
            return CommandResult.Failure(Errno.NotSupported, MissingModule(request.Prefix));
        }

        if (entry is null)
        {
            return CommandMapCheck.Unknown(Commands, request.Command).Failure;
        }

        if (entry.Owner == CommandTable.HostOwner)
        {
            if (CommandAdmission.Refuse(entry, request, out var bound) is { } refusal)
            {
                return refusal;
            }

            return PackageCommands.Answers(entry)
                ? await _packageCommands.ExecuteAsync(bound, cancellationToken)
                : await _commands.ExecuteAsync(bound, cancellationToken);
        }

        if (!_agents.TryGetValue(entry.Owner, out var agent))
        {
            return CommandResult.Failure(Errno.NotSupported, $"module '{entry.Owner}' was removed");
        }

        return _context.Modes.IsObserved(agent.Name)
            ? await ActionCommands.NoteObservedAsync(_context, agent, () => agent.ExecuteAsync(request, cancellationToken))
            : await agent.ExecuteAsync(request, cancellationToken);
    }

    /// <summary>Replaces a module's code by what is on disk. Null when it answers now, otherwise why it does not.</summary>
    public async Task<string?> ReloadAsync(string module, CancellationToken cancellationToken)
    {
        _registry.Scan(isFirst: false, atOnce: module);
        return _agents.TryGetValue(module, out var agent)
            ? await agent.ReloadAsync(cancellationToken)
            : $"there is no module '{module}'";
    }

    /// <inheritdoc cref="HostContext.FindDocument"/>
    public Document? FindDocument(string name) => _context.FindDocument(name);

    public async ValueTask DisposeAsync()
    {
        _scheduler.Stop();
        _subscription?.Dispose();
        await _stopping.CancelAsync();
        await _loop.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing); // Who runs the host has seen it.
        await Task.WhenAll(_describing, _mirror.WhenIdleAsync(), _upgrades.WhenIdleAsync(), _versions.Writing, _context.Crashes.Posting)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        foreach (var agent in _agents.Values)
        {
            agent.Post(new ModuleInput.Stop(IsFailingOver));
        }

        await WhenEndedAsync();
        await _scheduler.DisposeAsync();
        await _context.Actions.FlushAsync();
        foreach (var agent in _agents.Values)
        {
            await agent.DisposeAsync();
        }

        await _runtimes.DisposeAsync();
        _context.Dispose();
        _stopping.Dispose();
        _runFolder.Dispose();
    }

    internal ModuleAgent? FindAgent(string name) => _agents.GetValueOrDefault(name);

    /// <summary>Takes a changed package now. Null when its code answers, otherwise why it does not.</summary>
    internal Task<string?> FollowPackagesAsync(string module, CancellationToken cancellationToken)
    {
        _registry.Apply();
        return _registry.LoadOf(module).WaitAsync(cancellationToken);
    }

    /// <summary>The manager's own commands (<c>pg stat</c>, <c>service dump</c>) are run by the backend.</summary>
    private Task<CommandResult> ExecuteForModuleAsync(CommandRequest request, CancellationToken cancellationToken) =>
        CommandCatalog.Manager.Table.Find(request.Prefix) is null
            ? ExecuteAsync(request, cancellationToken)
            : _context.Backend.SendCommandAsync(new CommandTarget("mgr", ""), request.Command, request.Input, cancellationToken);

    private async Task WhenEndedAsync()
    {
        // Each agent bounds its own stop: drain, shutdown, kill.
        var patience = Task.Delay(_context.Options.DrainPatience + TimeSpan.FromSeconds(30), _context.Time);
        while (!_agents.Values.All(agent => agent.State == ModuleState.Stopped) && !patience.IsCompleted)
        {
            var changed = Volatile.Read(ref _changed).Task;
            if (!_agents.Values.All(agent => agent.State == ModuleState.Stopped))
            {
                await Task.WhenAny(changed, patience);
            }
        }
    }

    private void SignalChange() =>
        Interlocked.Exchange(ref _changed, new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously)).TrySetResult();

    private void OnModuleChanged(ModuleAgent agent)
    {
        SignalChange();
        ModuleChanged?.Invoke(agent.Status());
        _health.MarkChanged();
        _scheduler.Wake();
        _wake.Writer.TryWrite(true);
    }

    /// <summary>The host's one loop: looks at the disk, at what the cluster wants, at what the modules use, and at their health.</summary>
    private async Task RunAsync()
    {
        var options = _context.Options;
        var watchdog = new ModuleWatchdog(_context);
        using var guard = new LoopGuard(_context.Backend, _context.Time, _context.Logger);
        var nextScan = _context.Clock() + options.ScanInterval;
        var lastAccount = _context.Clock();
        while (!_stopping.IsCancellationRequested)
        {
            await WaitAsync(options.AccountInterval);
            var now = _context.Clock();
            if (options.ScanInterval > TimeSpan.Zero && now >= nextScan)
            {
                guard.Run("scan", () => _registry.Scan(isFirst: false));
                var end = _context.Clock();
                var pause = (end - now) * PausePerScan;
                nextScan = end + (pause > options.ScanInterval ? pause : options.ScanInterval);
            }

            guard.Run("modules", () => _registry.Apply());
            await _registry.ForgetGoneAsync();
            guard.Run("sandboxes", () => _context.Sandboxes.Follow(_agents.Values, now));
            guard.Run("packages", () => _mirror.Sweep(_agents.Values.SelectMany(static agent => agent.Runs.Folders)));
            guard.Run("upgrades", () => _upgrades.Follow(isActive: !_registry.IsStandby));
            guard.Run("versions", () => _versions.Look(_agents.Values, _mirror.State));
            if (_context.Commands.IsTakingOver && AreModulesSettled())
            {
                FinishTakeover();
            }

            SignalChange(); // A package that fails to come changes no module.
            DescribeDisabled();
            _context.Crashes.Post(_context, _stopping.Token);
            guard.Run("documents", () => _context.Documents.RemoveOld());
            if (now - lastAccount >= options.AccountInterval)
            {
                guard.Run("limits", () => watchdog.Watch(_agents.Values, now, now - lastAccount));
                lastAccount = now;
            }

            _health.Publish(_agents.Values);
        }
    }

    private async Task WaitAsync(TimeSpan patience)
    {
        try
        {
            using var tick = CancellationTokenSource.CreateLinkedTokenSource(_stopping.Token);
            var timer = Task.Delay(patience, _context.Time, tick.Token);
            await Task.WhenAny(timer, _wake.Reader.WaitToReadAsync(tick.Token).AsTask());
            await tick.CancelAsync();
            _wake.Reader.TryRead(out _);
        }
        catch (OperationCanceledException)
        {
            // The host stops.
        }
    }
}
