using System.Collections.Immutable;
using System.Diagnostics.Metrics;
using System.Reflection;
using MgrPlatform.Client.Monitors;
using MgrPlatform.Commands;
using MgrPlatform.Commands.AdminSocket;
using MgrPlatform.Manager.Backend;
using MgrPlatform.Manager.Basics;
using MgrPlatform.Manager.Role;
using MgrPlatform.Manager.Settings;
using MgrPlatform.Manager.State;
using MgrPlatform.Manager.Tell;
using MgrPlatform.Manager.Term;
using MgrPlatform.Modules.Control.Lifecycle.Agents;
using MgrPlatform.Modules.Control.Lifecycle.Machine;
using MgrPlatform.Modules.Data.Backend;
using MgrPlatform.Modules.Hosting;
using MgrPlatform.Threading;
using MgrPlatform.Wire.Maps.Mgr;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Manager.Hosting;

/// <summary>A manager of a Ceph cluster. It switches between standby and active as the monitors decide, until it is disposed.</summary>
public sealed partial class ManagerDaemon : IHostedService, IAsyncDisposable
{
    private const int MergeInputsAbove = 256;
    private static readonly TimeSpan TickInterval = TimeSpan.FromMilliseconds(250);

    private readonly ManagerOptions _options;
    private readonly Func<ActiveTerm> _openTerm;
    private readonly StandbySession _standbySession;
    private readonly ILogger _logger;
    private readonly TimeProvider _time;
    private readonly long _started;
    private readonly MonitorConnector _login;
    private readonly MonitorClient _monitors;
    private readonly RunningOptions _running;
    private readonly ManagerTellCommands _tell;
    private readonly ClusterIdentity _identity;
    private readonly RoleMachine _machine;
    private readonly MonitorQueries _queries;
    private readonly AdminSocketServer? _socket;
    private readonly Meter _meter;
    private readonly CancellationTokenSource _stopping = new();
    private readonly Lock _postingCommands = new();
    private readonly InputQueue<RoleInput> _inputs = new(MergeInputsAbove, KindOf, static (_, later) => later);
    private IDisposable? _listening;
    private ITimer? _timer;
    private Task _loop = Task.CompletedTask;
    private volatile ActiveTerm? _term; // Set while the manager is active.
    private volatile ActiveTerm? _next; // Set on a standby: the term that a failover would begin.
    private ImmutableSortedSet<string> _modules = ImmutableSortedSet.Create<string>(StringComparer.Ordinal);
    private int _turns;
    private bool _isSkippingTicks;
    private Task _changing = Task.CompletedTask;
    private CancellationTokenSource? _starting;
    private CancellationTokenSource _standby;
    private string? _mapProblem;

    internal ManagerDaemon(
        ManagerOptions options, MonitorConnector login, MonitorClient monitors, RunningOptions running, Func<ActiveTerm> openTerm,
        StandbySession standbySession, ILoggerFactory loggers)
    {
        _options = options;
        _login = login;
        _monitors = monitors;
        _running = running;
        _openTerm = openTerm;
        _standbySession = standbySession;
        _time = options.Time;
        _logger = loggers.CreateLogger<ManagerDaemon>();
        _started = _time.GetTimestamp();
        _identity = login.Identity;
        _running.Noticed += notice => Log.Notice(_logger, notice);
        _running.Changed += FollowOptions;
        FollowOptions();
        _tell = new ManagerTellCommands(_running, Status, Counters)
        {
            Network = () => _term is { } term ? new OsdNetwork(term.PublishedStatistics.Osds, _time.GetUtcNow()) : null,
        };
        _meter = ManagerMeter.Create(_identity.ManagerId, Counters);
        _machine = new RoleMachine(options.Role, options.Configuration.Name.Id, monitors.Maps.MonMap!.Fsid);
        _queries = new MonitorQueries(monitors, login.Facts, Post, _time, _logger);

        // Before the first beacon, which would make the monitors mistake a second process of this name for a restart of the first.
        _socket = options.AdminSocket is { } path ? ManagerAdminSocket.Start(this, path, _time, loggers) : null;
        _standby = CancellationTokenSource.CreateLinkedTokenSource(_stopping.Token);
    }

    public ManagerRole Role => _machine.Role;

    /// <summary>Raised on any thread when a module of the current term changes state. Handlers must not block or throw.</summary>
    public event Action<ModuleStatus>? ModuleChanged;

    /// <summary>Raised on any thread when the manager has stopped being active. Handlers must not block or throw.</summary>
    public event Action? TermEnded;

    /// <summary>The modules of the current term; none on a standby.</summary>
    public IReadOnlyList<ModuleStatus> Modules => _term?.Host.Modules ?? [];

    /// <summary>The commands that the manager handles when it is active, each with its owner.</summary>
    public CommandTable Commands => (_term ?? _next)?.Commands ?? CommandTable.Empty;

    /// <summary>The cluster as its modules see it; null on a standby.</summary>
    public ManagerBackend? Backend => _term?.Backend;

    /// <summary>What a module gets for this name; null if there is no such document, or the manager is not active.</summary>
    public Document? FindDocument(string name) => _term?.Host.FindDocument(name);

    public ClusterIdentity Identity => _identity;

    /// <summary>Faults when the manager cannot continue. The caller then exits the process.</summary>
    public Task Running => _loop;

    internal ManagerTellCommands TellCommands => _tell;

    public Task StartAsync(CancellationToken cancellationToken)
    {
        _listening = _monitors.Listen(OnEvent);
        _changing = PrepareAsync();
        _loop = Log.OnFailureAsync(_logger, _identity.ManagerId, Task.Run(RunOrHandOverAsync, CancellationToken.None));
        var version = Assembly.GetEntryAssembly()?.GetCustomAttribute<AssemblyInformationalVersionAttribute>()?.InformationalVersion ?? "";
        Post(new RoleInput.Described(_login.Facts.Describe(version, _login.Place.Address.ToString())));
        Post(new RoleInput.MonitorsKnown(_login.Facts.TakesTables));
        PostModules(ModuleHost.ListStored(_options.PluginPaths, _options.StateDirectory));
        Post(new RoleInput.Identified(_monitors.GlobalId));
        if (_monitors.Maps.MgrMap is { } map)
        {
            Post(new RoleInput.MapChanged(map));
        }

        _timer = _time.CreateTimer(_ => Post(new RoleInput.Tick()), null, TickInterval, TickInterval);
        foreach (var missing in _options.PluginPaths.Where(static path => !Directory.Exists(path)))
        {
            Log.PluginPathMissing(_logger, missing);
        }

        if (_login.Facts.Caution is { } caution)
        {
            Log.ReleaseUnknown(_logger, caution);
        }

        Log.StandsBy(_logger, _identity.ManagerId, _identity.Fsid, _login.Facts.Version);
        return Task.CompletedTask;
    }

    /// <summary>Completes when every enabled module runs, has failed or cannot run. On a standby, it completes immediately.</summary>
    public Task WhenSettledAsync(CancellationToken cancellationToken) => _term?.WhenSettledAsync(cancellationToken) ?? Task.CompletedTask;

    /// <summary>Completes when its loop and its term's have each taken an input; never while one is stuck.</summary>
    public async Task WhenAliveAsync(CancellationToken cancellationToken)
    {
        var (own, term) = (Volatile.Read(ref _turns), _term);
        var its = term?.Turns;
        while (Volatile.Read(ref _turns) == own || (Role == ManagerRole.Active && term is not null && _term == term && term.Turns == its))
        {
            await _time.DelayUntilNextAsync(AlignedTimers.IdlePeriod, cancellationToken);
        }
    }

    /// <summary>Carries out a command as the manager's own user.</summary>
    public Task<CommandResult> ExecuteAsync(CommandRequest request, CancellationToken cancellationToken) =>
        _term is { } term
            ? term.ExecuteAsync(request, isTell: true, cancellationToken)
            : Task.FromResult(_tell.TryReply(request) ?? CommandResult.Failure(Errno.TryAgain, StandsBy()));

    public Task StopAsync(CancellationToken cancellationToken) => DisposeAsync().AsTask();

    public async ValueTask DisposeAsync()
    {
        if (_stopping.IsCancellationRequested)
        {
            return; // The host stops the daemon, and its container then disposes it.
        }

        await (_socket?.DisposeAsync() ?? ValueTask.CompletedTask);
        await (_timer?.DisposeAsync() ?? ValueTask.CompletedTask);
        _meter.Dispose();
        _listening?.Dispose();
        await _stopping.CancelAsync();
        _inputs.Complete();
        await _loop.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await _changing.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (!_loop.IsFaulted && (_changing.Exception ?? (_term ?? _next)?.Running.Exception) is { } failure)
        {
            Log.Failed(_logger, _identity.ManagerId, failure.GetBaseException());
        }

        await (_term?.DisposeAsync() ?? ValueTask.CompletedTask);
        await (_next?.DisposeAsync() ?? ValueTask.CompletedTask);
        _starting?.Dispose();
        _standby.Dispose();
        _stopping.Dispose();
    }

    internal TermFence CreateFence() => _queries.CreateFence();

    private string StandsBy() => _monitors.Maps.MgrMap is { ActiveName: { Length: > 0 } active } && active != _identity.ManagerId
        ? $"mgr.{_identity.ManagerId} is a standby; send the command to the active manager, mgr.{active}"
        : $"mgr.{_identity.ManagerId} is not active yet; try again";

    private IReadOnlyList<CounterGroup> Counters() => (_term ?? _next)?.Counters() ?? [TermCounters.OfProcess()];

    private void FollowOptions()
    {
        _options.Verbosity?.Follow(_running.Current);
        _options.OptionsChanged?.Invoke(_running.Current);
    }

    private ManagerStatus Status()
    {
        var map = _monitors.Maps.MgrMap;
        return new ManagerStatus(
            $"mgr.{_identity.ManagerId}",
            _machine.Role.ToString().ToLowerInvariant(),
            map?.Epoch ?? 0,
            map?.ActiveName ?? "",
            _time.GetElapsedTime(_started))
        {
            ReadyEpoch = _readyEpoch.Value,
            Loading = [.. Modules.Where(static module => module.State == ModuleState.Starting).Select(static module => module.Name)],
        };
    }

    private void OnEvent(MonitorEvent monitorEvent)
    {
        _term?.Fence.Follow(monitorEvent);
        _queries.Follow(monitorEvent);
        switch (monitorEvent)
        {
            case MonitorEvent.MonMapChanged:
                if ((_term ?? _next) is { } term)
                {
                    PostCommands(term); // Newer monitors may understand more of them.
                }

                break;
            case MonitorEvent.MgrMapChanged { Map.Epoch: > 0 } changed:
                Post(new RoleInput.MapChanged(changed.Map));
                break;
            case MonitorEvent.ManagerDismissed:
                Post(new RoleInput.Dismissed());
                break;
            case MonitorEvent.SessionOpened opened:
                Post(new RoleInput.Identified(opened.GlobalId));
                break;
            default:
                break;
        }
    }

    // Each input carries a whole state, except these three, of which a term sends one each.
    private static Type? KindOf(RoleInput input) =>
        input is RoleInput.Started or RoleInput.Settled or RoleInput.Stopped ? null : input.GetType();

    private void Post(RoleInput input) => _inputs.Post(input);

    private void PostModules(ImmutableArray<ModuleReport> reports) => Post(new RoleInput.ModulesChanged(ModuleWire.Modules(reports))
    {
        Unknown = [.. reports.Where(static report => report.AreOptionsUnknown).Select(static report => report.Name)],
    });

    private void PostCommands(ActiveTerm term)
    {
        // Several threads call this, and an older table must not overtake a newer one.
        lock (_postingCommands)
        {
            Post(new RoleInput.CommandsChanged(ModuleWire.Commands(term.Commands, _monitors.Maps.MonMap!)));
        }
    }

    private async Task RunOrHandOverAsync()
    {
        try
        {
            await RunAsync();
        }
        catch when (Role is ManagerRole.Starting or ManagerRole.Active)
        {
            await _queries.HandOverAsync();
            throw;
        }
    }

    private async Task RunAsync()
    {
        List<RoleEffect> effects = [];
        await foreach (var input in _inputs.ReadAllAsync())
        {
            if (_changing.IsFaulted)
            {
                await _changing; // The manager cannot continue after a term has failed to start or stop.
            }

            if ((_term ?? _next)?.Running is { IsFaulted: true } broken)
            {
                await broken; // It no longer follows the cluster or supervises the modules.
            }

            if (_monitors.Running.IsFaulted)
            {
                await _monitors.Running;
            }

            _turns++;
            effects.Clear();
            FollowMapProblem(effects);
            _machine.Step(input, _time.GetTimerClock(), effects);
            foreach (var effect in effects)
            {
                await ExecuteAsync(effect);
            }

            FollowReadiness(input, effects);
            await _standbySession.FollowAsync(Role);
            if (input is RoleInput.Tick)
            {
                _queries.Tick(_machine, _stopping.Token);
            }

            PaceTicks();
        }
    }

    /// <summary>An idle manager wakes up only for its beacons.</summary>
    private void PaceTicks()
    {
        var idle = _readyEpoch.IsHeld || _queries.IsDue ? TimeSpan.Zero : _machine.IdleTime(_time.GetTimerClock());
        var skipsTicks = idle > TickInterval;
        if (skipsTicks || _isSkippingTicks)
        {
            _timer?.Change(skipsTicks ? idle : TickInterval / 2, skipsTicks ? _options.Role.BeaconInterval : TickInterval);
        }

        _isSkippingTicks = skipsTicks;
    }

    /// <summary>Checked before every input, so that no beacon that is already queued goes out after a map failed to decode.</summary>
    private void FollowMapProblem(List<RoleEffect> effects)
    {
        var maps = _monitors.Maps;
        if (maps.Problem == _mapProblem)
        {
            return;
        }

        _mapProblem = maps.Problem;
        var now = _time.GetTimerClock();
        if (maps.Problem is { } problem)
        {
            Log.BeaconsStopped(_logger, _identity.ManagerId, problem);
        }
        else
        {
            Log.BeaconsResumed(_logger, _identity.ManagerId);
            if (maps.MgrMap is { } map)
            {
                _machine.Step(new RoleInput.MapChanged(map), now, effects); // Another manager may have become active meanwhile.
            }
        }

        _machine.Step(new RoleInput.MapProblemChanged(maps.Problem), now, effects);
    }

    private async ValueTask ExecuteAsync(RoleEffect effect)
    {
        Func<Task> action = effect switch
        {
            RoleEffect.Send send => async () => await _monitors.SendLatestAsync(send.Beacon),
            RoleEffect.Start start => async () => StartTerm(start),
            RoleEffect.Stop stop => () => StopTermAsync(stop.Reason),
            RoleEffect.RenewGlobalId => async () => await _monitors.RenewGlobalIdAsync(),
            RoleEffect.RunModules run => async () => RunModules(run),
            RoleEffect.Available => async () => Log.Available(_logger, _identity.ManagerId),
        };
        await action();
    }

    private void StartTerm(RoleEffect.Start start)
    {
        Log.Starting(_logger, _identity.ManagerId);
        _starting = CancellationTokenSource.CreateLinkedTokenSource(_stopping.Token);
        _changing = BeginAsync(_changing, start.Map, _starting.Token);
    }

    private async Task StopTermAsync(string reason)
    {
        Log.Stopping(_logger, _identity.ManagerId, reason);
        await _starting!.CancelAsync();
        _changing = EndAsync(_changing);
    }

    private void RunModules(RoleEffect.RunModules run)
    {
        Volatile.Write(ref _modules, run.Modules);
        (_term ?? _next)?.Backend.SetEnabledModules(run.Modules);
    }

    /// <summary>Enters standby and prepares the next term in advance.</summary>
    private async Task PrepareAsync()
    {
        await Task.Yield(); // Returns to the loop, which must keep sending beacons.
        var token = Volatile.Read(ref _standby).Token;
        var term = _openTerm();
        _next = term;
        ImmutableSortedSet<string> modules;
        do
        {
            term.Backend.SetEnabledModules(modules = Volatile.Read(ref _modules));
        }
        while (modules != Volatile.Read(ref _modules));
        term.Host.ModuleChanged += status =>
        {
            if (_term == term)
            {
                ModuleChanged?.Invoke(status);
            }
        };
        term.Backend.UrisChanged += uris => Post(new RoleInput.ServicesChanged(uris));
        term.Backend.ClientsChanged += clients => Post(new RoleInput.ClientsChanged(ModuleWire.Clients(clients)));
        term.Backend.ModulesReported += reports =>
        {
            PostModules(reports);
            PostCommands(term);
        };
        PostCommands(term);
        try
        {
            Log.Ready(_logger, _identity.ManagerId, await term.StandByAsync(token));
        }
        catch (OperationCanceledException)
        {
            // The manager is becoming active, or is stopping.
        }
    }

    private async Task BeginAsync(Task preparing, MgrMap activation, CancellationToken cancellationToken)
    {
        await _standby.CancelAsync();
        await preparing;
        var term = _next!;
        (_term, _next) = (term, null);
        try
        {
            await term.Fence.BeginAsync(activation, cancellationToken);
            var addresses = await term.StartAsync(cancellationToken);
            await term.WaitForCephCommandsAsync(_time, cancellationToken);

            // If the modules are slow, this table is published. It must keep the previous manager's commands, which are known by now.
            PostCommands(term);
            Post(new RoleInput.Started(addresses));
            await term.WhenSettledAsync(cancellationToken);
            Post(new RoleInput.Settled());
        }
        catch (OperationCanceledException)
        {
            // Replaced, or stopped, before it had begun.
        }
    }

    private async Task EndAsync(Task beginning)
    {
        await beginning;
        await StopTermAsync();
        TermEnded?.Invoke();
        await PrepareAsync();
    }

    /// <summary>A separate method, so that no local variable keeps the term in memory while the next one is prepared.</summary>
    private async Task StopTermAsync()
    {
        var term = _term!;
        term.Fence.End();
        term.Host.IsFailingOver = true;
        await term.DisposeAsync();
        _term = null;
        await term.Running; // A process that has stalled must not become a standby.
        Log.Stopped(_logger, _identity.ManagerId);
        _standby.Dispose();
        _standby = CancellationTokenSource.CreateLinkedTokenSource(_stopping.Token);
        Post(new RoleInput.Stopped());
    }
}
