using MgrPlatform.Modules.Control.Lifecycle.Calls;
using MgrPlatform.Modules.Control.Lifecycle.Machine;
using MgrPlatform.Modules.Control.Lifecycle.Runs;
using MgrPlatform.Modules.Control.Lifecycle.Stores;
using MgrPlatform.Modules.Data.Basics;
using MgrPlatform.Modules.Data.Catalog;
using MgrPlatform.Modules.Data.Settings;
using MgrPlatform.Modules.Data.Storage;
using MgrPlatform.Modules.Runs.Declarations;
using MgrPlatform.Modules.Runs.Logs;
using MgrPlatform.Modules.Runs.Packages;
using MgrPlatform.Modules.Runs.Processes;
using MgrPlatform.Modules.Runs.Sandbox;
using MgrPlatform.Modules.Runs.Secrets;

namespace MgrPlatform.Modules.Control.Lifecycle.Agents;

/// <summary>One module as the rest of the host sees it. Requests go through its loop, and calls go straight to a run.</summary>
internal sealed partial class ModuleAgent : IAsyncDisposable
{
    private readonly AgentFactory _shared;
    private readonly HostEnvironment _env;
    private readonly ModuleInbox _inbox = new();
    private readonly AgentLoop _loop;
    private readonly Task _running;
    private Plugin? _plugin;
    private volatile SeenOptions? _lastOptions;
    private volatile PluginLimits? _lastLimits;

    public ModuleAgent(string name, AgentFactory shared)
    {
        Name = name;
        (_shared, _env) = (shared, shared.Env);
        var logger = _env.Loggers.CreateLogger($"module.{name}");
        Secrets = new SecretMask(() => shared.Secrets.ValuesOf(name, Declarations));
        Account = new ModuleAccount { Mask = Secrets.Apply };
        Log = new ModuleLog(name, logger, _env.Time) { OnLine = line => shared.Logs.Route(this, line), Mask = ForOperator };
        Describer = new ModuleDescriber(this, _env, shared);
        Runs = new RunSupervisor(this, _env, shared);
        Gate = new CallGate(this, _env.Time);
        Commits = new CommitTime(_env.Time);
        Ports = new KeptPorts(Log, _env);
        _loop = new AgentLoop(this, shared);
        _running = Task.Run(() => _loop.RunAsync(_inbox));
    }

    public string Name { get; }

    public ModuleLog Log { get; }

    public RunSupervisor Runs { get; }

    public ModuleDescriber Describer { get; }

    public PendingWrites Writes { get; } = new();

    public CommitTime Commits { get; }

    public bool HasMonitorSession => _env.Backend.HasMonitorSession;

    /// <summary>A manager's store is in the monitors, and a sidecar has its own.</summary>
    public bool CanReachStore => _env.Options.IsSidecar || HasMonitorSession;

    /// <summary>A write is waiting for the end of a monitor outage, and so must the next run.</summary>
    public bool HasStalledWrite => !Writes.WhenDone.IsCompleted && !CanReachStore;

    public CallGate Gate { get; }

    public KeptPorts Ports { get; }

    public ModuleAccount Account { get; }

    public SecretMask Secrets { get; }

    /// <summary>The folder as last found; null when there is none of this name.</summary>
    public Plugin? Plugin => Volatile.Read(ref _plugin);

    public CodeSource Source { get; set; } = CodeSource.Directory;

    public Availability Availability => AvailabilityAt(Snapshot);

    /// <summary>The version of the loaded code, or else of the code on disk.</summary>
    public string Version => (Loaded?.Plugin ?? Plugin)?.Version ?? "";

    public MachineSnapshot Snapshot => _loop.Snapshot;

    public ModuleState State => Snapshot.State;

    /// <summary>The run that handles commands, or null.</summary>
    public ModuleRun? Current => _loop.Route.Run;

    /// <summary>It has a current run, or calls wait for one that is about to load.</summary>
    public bool TakesCalls => _loop.Route is { Run: not null } or { HoldsCalls: true };

    /// <summary>The run that gets notifications, or null.</summary>
    public ModuleRun? NotifiedRun => Runs.Draining ?? Current;

    /// <summary>The active run, or the one that will be activated when the manager becomes active.</summary>
    public ModuleRun? Loaded => Current ?? _loop.Held;

    /// <summary>The manager is a standby, so this module has read-only access.</summary>
    public bool IsStandby => _loop.IsStandby;

    /// <summary>Nothing is starting or stopping that is worth waiting for.</summary>
    public bool IsSettled => !IsStandby
        && (MayTakeLong || State is not (ModuleState.Discovered or ModuleState.Starting or ModuleState.Draining or ModuleState.Warm));

    /// <summary>Its next run is to be started by hand, or is another attempt of a blocked or failed module.</summary>
    public bool MayTakeLong => Snapshot is { IsAttaching: true } or { IsDoubted: true };

    /// <inheritdoc cref="ModuleMachine.IsAttaching"/>
    public bool IsAttaching => Snapshot.IsAttaching;

    /// <inheritdoc cref="ModuleMachine.AttachLine"/>
    public string? AttachLine => Snapshot.AttachLine;

    /// <summary>A restore or an import has not finished.</summary>
    public bool AwaitsData => PendingChange.Find(_env.Backend.Store, Name) is { Data: not null };

    /// <summary>For the trial load of a package: what its installation would change.</summary>
    public PendingChange? TrialChange { get; set; }

    /// <summary>For the trial load of a package that restores a copy: the keys that it would find.</summary>
    public KeySnapshot? TrialStore { get; set; }

    /// <summary>The options and secrets that this code sees. It has those that arrive with it before they are stored.</summary>
    public KeySnapshot OptionsFor(Plugin plugin)
    {
        // Every command reads its limits from these, and must not parse the module's records each time.
        var (store, stored) = (_env.Backend.Store, _shared.Secrets.GetOptions());
        var records = (store.StampBelow(PendingChange.Records.Prefix), store.StampBelow(PackageRecords.ModulePrefix));
        if (_lastOptions is { } last && last.Records == records && last.Stored == stored && last.Folder == plugin.Folder)
        {
            return last.Seen;
        }

        var options = (TrialChange ?? PendingChange.Find(store, Name)) switch
        {
            { } change when change.IsFor(plugin) => change.ApplyTo(stored, Name),

            // An upgrade takes over an unfinished change of the package that it replaces, and those options still belong to that one.
            { } change when FindReplacement(plugin) is { } upgrade => change.Without(upgrade.PreviousOptions).ApplyTo(stored, Name),
            _ => stored,
        };
        var seen = FindKeptOptions(plugin).Aggregate(options, (kept, option) => kept.With(StoreKey.Of(Name, option.Key), option.Value));
        _lastOptions = new SeenOptions(records, stored, plugin.Folder, seen);
        return seen;
    }

    /// <summary>A manager that lacks the installed package runs the previous one, which must not get the options of the upgrade.</summary>
    /// <remarks>The option <c>sandbox</c> is not kept, because its earlier value may give more access.</remarks>
    public IEnumerable<KeyValuePair<string, string?>> FindKeptOptions(Plugin plugin) =>
        FindReplacement(plugin)?.PreviousOptions?.Where(static option => option.Key != OperatorSandbox.OptionName) ?? [];

    /// <summary>The module's installation, if this code is its previous package.</summary>
    private Installation? FindReplacement(Plugin plugin) =>
        TrialChange is null && PackageRecords.Installations.Find(_env.Backend.Store, Name).Value is { Previous: { } previous } installation
            && previous.Sha256 == Installation.ChecksumOf(plugin.Folder)
            ? installation
            : null;

    /// <summary>The folder's limits, but for those that an operator has set.</summary>
    public PluginLimits LimitsOf(Plugin plugin, ModuleDeclarations declarations)
    {
        var options = OptionsFor(plugin);
        var (limits, own) = plugin.Manifest?.UnconfinedLimits is { } unconfined && OperatorSandbox.Of(Name, options).IsOff
            ? (unconfined, declarations.Options)
            : (plugin.Limits, OperatorLimits.AreReserved(plugin) ? [] : declarations.Options);
        return _lastLimits = OperatorLimits.Apply(limits, Name, own, options, _lastLimits ?? limits);
    }

    /// <summary>Null unless the loaded run's runtime was started with another <c>memory_mib</c> than the current one.</summary>
    public string? FindOutdatedHeapLimit() => Loaded is { Runner.Heap: { } heap } run && heap.MemoryMib != run.Limits.MemoryMib
        ? AdaptHints($"memory_mib has changed since the module started; to apply it to the module's heap, run 'ceph module reload {Name}'")
        : null;

    public void SetPlugin(Plugin? plugin) => Volatile.Write(ref _plugin, plugin is null ? null : ApplyRecords(plugin));

    public void Post(ModuleInput input) => _inbox.Add(input);

    /// <summary>Loads the code on disk alongside the running code. Returns null once it is serving, otherwise the error.</summary>
    public Task<string?> ReloadAsync(CancellationToken cancellationToken) => RequestAsync(new ModuleInput.Reload(), cancellationToken);

    /// <inheritdoc cref="ModuleInbox.Add"/>
    public Task<string?> RequestAsync(ModuleInput input, CancellationToken cancellationToken) =>
        _inbox.Add(input).WaitAsync(cancellationToken);

    /// <summary>Stops a run that has failed.</summary>
    public void Fault(int run, string reason)
    {
        Account.SetLastError(reason, _env.Time.GetUtcNow());
        Post(new ModuleInput.RunFaulted(run, ModuleText.OneLine(Secrets.Apply(reason))));
    }

    public Availability AvailabilityAt(MachineSnapshot snapshot) =>
        Availability.Of(this, snapshot, _env.Backend.EnabledModules.Contains(Name), _loop.Route.Reason);

    /// <summary>It formats messages, so periodic work reads <see cref="Snapshot"/> instead.</summary>
    public ModuleStatus Status()
    {
        var snapshot = Snapshot;
        var (state, reason) = (snapshot.ReportedState, snapshot.ReportedReason);
        if (state is ModuleState.Starting or ModuleState.Running && Current is not { IsOpen: true } && HasStalledWrite)
        {
            reason = "it starts to work when the monitors have confirmed the last write of its previous run";
        }

        var plugin = Plugin;
        var run = Loaded;
        var (error, time) = Account.LastError;
        return new ModuleStatus(
            Name,
            plugin?.Folder ?? "",
            Version,
            plugin?.Kind ?? "",
            plugin?.IsCephPlugin ?? false,
            state,
            AdaptHints(state == ModuleState.Disabled && reason.Length == 0 ? KnownProblem : reason),
            AdaptHints(snapshot.ReloadProblem),
            snapshot.Since,
            run?.Runner.ProcessId,
            Account.CpuPercent,
            Account.CpuTime,
            Account.ResidentBytes,
            Account.ProportionalBytes,
            Account.Calls,
            Account.Failures,
            Account.Timeouts,
            Account.Denied,
            Account.LastDenial,
            Account.Latency.Quantile(0.5),
            Account.Latency.Quantile(0.99),
            run?.Waiting ?? 0,
            snapshot.Restarts,
            snapshot.RestartReason,
            snapshot.LastRun,
            run?.Number,
            AdaptHints(error),
            time,
            Log.Dropped,
            run?.Notifications.Dropped ?? 0,
            Declarations.Commands,
            Declarations.Options,
            run?.Declarations.NotifyTypes ?? [])
        {
            Engine = run?.Runner.Engine ?? "", IsShared = run?.Runner.IsShared ?? false, 
            DataBytes = Account.DataBytes, Declarations = Declarations, FailedReloads = snapshot.FailedReloads,
            BlockedBy = snapshot.BlockedBy?.Text ?? "",
            Availability = AvailabilityAt(snapshot),
        };
    }

    public async ValueTask DisposeAsync()
    {
        _inbox.Close();
        await _running;
        await Runs.DisposeAsync();
        Ports.Dispose();
    }

    public static string Because(string reason) => reason.Length == 0 ? "" : $" ({reason})";

    /// <summary>The role that a plugin's manifest asks for on a standby.</summary>
    public static ModuleRole StandbyRoleOf(Plugin plugin) => plugin switch
    {
        { Manifest.IsWarm: true } => ModuleRole.Warm,
        { ServesStandby: true } => ModuleRole.ServesStandby,
        _ => ModuleRole.None,
    };

    public void RefreshPlugin()
    {
        if (Plugin is { } plugin && _env.Files.Exists(plugin))
        {
            var current = ApplyRecords(_env.Files.ReadAgain(plugin));
            Interlocked.CompareExchange(ref _plugin, current, plugin); // Unless it has moved meanwhile.
        }
    }

    private Plugin ApplyRecords(Plugin found) => ManifestRecord.RefuseIfMissing(found, Loaded?.Plugin, _env.Backend.Store);

    /// <param name="Records">Stamps, because the store itself would keep all replaced values in memory while this module is idle.</param>
    private sealed record SeenOptions((object Changes, object Packages) Records, KeySnapshot Stored, string Folder, KeySnapshot Seen);
}
