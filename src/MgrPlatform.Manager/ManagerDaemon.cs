using System.Collections.Immutable;
using System.Collections.ObjectModel;
using System.Diagnostics.Metrics;
using System.Reflection;
using MgrPlatform.Client;
using MgrPlatform.Client.Monitors;
using MgrPlatform.Commands;
using MgrPlatform.Commands.AdminSocket;
using MgrPlatform.Configuration;
using MgrPlatform.Manager.Backend;
using MgrPlatform.Manager.Role;
using MgrPlatform.Manager.State;
using MgrPlatform.Manager.Tell;
using MgrPlatform.Manager.Term;
using MgrPlatform.Messenger;
using MgrPlatform.Messenger.Protocol;
using MgrPlatform.Modules.Backend;
using MgrPlatform.Modules.Catalog;
using MgrPlatform.Modules.Lifecycle;
using MgrPlatform.Modules.Processes;
using MgrPlatform.Wire.Maps.Mgr;
using MgrPlatform.Wire.Primitives;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Manager;

/// <summary>
/// A manager of a Ceph cluster: stands by, is made active by the monitors, serves, is replaced, stands by again. Runs until it is disposed.
/// </summary>
public sealed partial class ManagerDaemon : IAsyncDisposable
{
    private const int MergeInputsAbove = 256;
    private static readonly TimeSpan TickInterval = TimeSpan.FromMilliseconds(250);

    private readonly ManagerOptions _options;
    private readonly ILoggerFactory _loggers;
    private readonly ILogger _logger;
    private readonly TimeProvider _time;
    private readonly long _started;
    private readonly MessengerEndpoint _endpoint;
    private readonly MonitorClient _monitors;
    private readonly RunningOptions _running;
    private readonly TellWords _tell;
    private readonly ClusterIdentity _identity;
    private readonly RoleMachine _machine;
    private readonly MonitorQueries _queries;
    private readonly AdminSocketServer? _socket;
    private readonly IDisposable _listening;
    private readonly Meter _meter;
    private readonly ITimer _timer;
    private readonly CancellationTokenSource _stopping = new();
    private readonly Lock _postingCommands = new();
    private readonly InputQueue<RoleInput> _inputs = new(MergeInputsAbove, KindOf, static (_, later) => later);
    private readonly Task _loop;
    private volatile ActiveTerm? _term; // While we serve.
    private volatile ActiveTerm? _next; // While we stand by: the term that would begin.
    private ImmutableSortedSet<string> _modules = ImmutableSortedSet.Create<string>(StringComparer.Ordinal);
    private int _turns;
    private Task _changing = Task.CompletedTask;
    private CancellationTokenSource? _starting;
    private CancellationTokenSource _standby;
    private string? _mapProblem;

    private ManagerDaemon(
        ManagerOptions options, MessengerEndpoint endpoint, MonitorClient monitors, ClusterFacts facts, ILoggerFactory loggers)
    {
        (_options, _endpoint, _monitors, _loggers, _time) = (options, endpoint, monitors, loggers, options.Time);
        _logger = loggers.CreateLogger<ManagerDaemon>();
        _started = _time.GetTimestamp();
        var fsid = monitors.Maps.MonMap!.Fsid;
        _identity = new ClusterIdentity(options.Configuration.Name.Id, fsid, facts.Version, facts.Release);
        var config = options.Configuration.Snapshot.ForDaemon(options.Obeyed);
        _running = new RunningOptions(config.With(OptionLearner.Recall(options.StateDirectory) ?? config.Schema));
        _running.Noticed += notice => Log.Notice(_logger, notice);
        _running.Changed += FollowOptions;
        FollowOptions();
        _tell = new TellWords(_running, Status, Counters);
        _meter = ManagerMeter.Create(_identity.ManagerId, Counters);
        _machine = new RoleMachine(options.Role, options.Configuration.Name.Id, fsid);
        _queries = new MonitorQueries(monitors, facts, Post, _time, _logger);
        // Before the first beacon: with it the monitors would take a second process of our name for the first one, come back.
        if (options.AdminSocket is { } path)
        {
            _socket = new AdminSocketServer(
                new AdminSocketOptions
                {
                    Path = path,
                    CephVersion = () => facts.Version,
                    FindRefusal = ModuleProcesses.FindRefusal,
                    OnRefused = (peer, reason) => _term?.Backend.WriteClusterLog(
                        new ClusterLogEntry("audit", "warning", $"from='{peer}': access denied: {reason}")),
                },
                // Clients look here first: a standby is to say that it is one.
                () => TellWords.With(Commands),
                ExecuteAsync,
                loggers.CreateLogger<AdminSocketServer>(),
                _time);
            _socket.Start();
        }

        _listening = monitors.Listen(Hear);
        _standby = CancellationTokenSource.CreateLinkedTokenSource(_stopping.Token);
        _changing = PrepareAsync();
        _loop = Log.OnFailureAsync(_logger, _identity.ManagerId, Task.Run(RunAsync));
        var version = Assembly.GetEntryAssembly()?.GetCustomAttribute<AssemblyInformationalVersionAttribute>()?.InformationalVersion ?? "";
        Post(new RoleInput.Described(facts.Describe(version, Place(options).Address.ToString())));
        Post(new RoleInput.MonitorsKnown(facts.TakesTables));
        Post(new RoleInput.ModulesChanged(ModuleWire.Modules(PluginCatalog.Scan(options.PluginPaths).Values)));
        Post(new RoleInput.Identified(monitors.GlobalId));
        if (monitors.Maps.MgrMap is { } map)
        {
            Post(new RoleInput.MapChanged(map));
        }

        _timer = _time.CreateTimer(_ => Post(new RoleInput.Tick()), null, TickInterval, TickInterval);
        foreach (var missing in options.PluginPaths.Where(static path => !Directory.Exists(path)))
        {
            Log.PluginPathMissing(_logger, missing);
        }

        if (facts.Caution is { } caution)
        {
            Log.ReleaseUnknown(_logger, caution);
        }

        Log.StandsBy(_logger, _identity.ManagerId, fsid, facts.Version);
    }

    public ManagerRole Role => _machine.Role;

    /// <summary>A module of the present term has another state. Called from any thread; must neither wait nor throw.</summary>
    public event Action<ModuleStatus>? ModuleChanged;

    /// <summary>The modules of the present term; none on a standby.</summary>
    public IReadOnlyList<ModuleStatus> Modules => _term?.Host.Modules ?? [];

    /// <summary>What it answers while it is active, each command with its owner.</summary>
    public CommandTable Commands => (_term ?? _next)?.Commands ?? CommandTable.Empty;

    /// <summary>The cluster as its modules see it; null on a standby.</summary>
    public ManagerBackend? Backend => _term?.Backend;

    /// <summary>What a module gets for this name; null if there is no such document, or the manager is not active.</summary>
    public Document? FindDocument(string name) => _term?.Host.FindDocument(name);

    public string? AdminSocketPath => _options.AdminSocket;

    public ClusterIdentity Identity => _identity;

    /// <summary>Faults when the manager cannot go on; whoever runs it ends the process then.</summary>
    public Task Running => _loop;

    /// <summary>Logs in at the monitors and stands by.</summary>
    /// <exception cref="ClientException">
    /// The cluster refuses us, or is not there, or nobody could come to us; the message says what to do.
    /// </exception>
    /// <exception cref="IOException">The admin socket's path cannot be used.</exception>
    public static async Task<ManagerDaemon> StartAsync(ManagerOptions options, ILoggerFactory loggers, CancellationToken cancellationToken)
    {
        // Before connecting, because a skipped setting may be the reason why that fails.
        foreach (var notice in ConfigReport.Notices(options.Configuration.Snapshot.ForDaemon(options.Obeyed)))
        {
            Log.Notice(loggers.CreateLogger<ManagerDaemon>(), notice);
        }

        var clientOptions =
            await MonitorClientOptions.FromAsync(options.Configuration, cancellationToken) with { Subscriptions = ["mgrmap"] };
        var endpoint = new MessengerEndpoint(
            new LocalEntity(EntityType.Manager, EntityAddressVector.Empty, MessengerEndpoint.NewNonce(), Supported: Features.Client),
            MessengerOptions.Default,
            options.Transport,
            options.Time,
            loggers.CreateLogger<MessengerEndpoint>());
        var monitors = new MonitorClient(clientOptions, endpoint, options.Time, loggers.CreateLogger<MonitorClient>());
        try
        {
            await monitors.ConnectAsync(options.ConnectLimit, cancellationToken);
            if (options.ChooseAddress is { } choose)
            {
                var configured = monitors.Maps.Config ?? ReadOnlyDictionary<string, string>.Empty;
                var place = choose(options.Configuration.Snapshot.With(ConfigLevel.Monitor, configured).FindSet);
                options = options with { ChooseAddress = _ => place };
            }

            // The monitors must not choose one that cannot serve: for as long as it tries the cluster has no manager.
            await Place(options).CheckAsync(options.Transport, cancellationToken);
            var facts = await MonitorQueries.ReadFactsAsync(monitors, cancellationToken);
            facts = facts.With(InstalledCeph.FindForModules(options.PluginPaths)?.Text);
            return new ManagerDaemon(options, endpoint, monitors, facts, loggers);
        }
        catch
        {
            await monitors.DisposeAsync();
            await endpoint.DisposeAsync();
            throw;
        }
    }

    /// <summary>Completes when every enabled module runs, or has failed, or cannot run here; at once on a standby.</summary>
    public Task WhenSettledAsync(CancellationToken cancellationToken) => _term?.WhenSettledAsync(cancellationToken) ?? Task.CompletedTask;

    /// <summary>Completes when its loop and its term's have each taken an input; never while one is stuck.</summary>
    public async Task WhenAliveAsync(CancellationToken cancellationToken)
    {
        var (own, term) = (Volatile.Read(ref _turns), _term);
        var its = term?.Turns;
        while (Volatile.Read(ref _turns) == own || (Role == ManagerRole.Active && term is not null && _term == term && term.Turns == its))
        {
            await Task.Delay(TickInterval, _time, cancellationToken);
        }
    }

    /// <summary>Carries out a command as the manager's own user.</summary>
    public Task<CommandResult> ExecuteAsync(CommandRequest request, CancellationToken cancellationToken) =>
        _term is { } term
            ? term.ExecuteAsync(request, isTell: true, cancellationToken)
            : Task.FromResult(_tell.TryAnswer(request) ?? CommandResult.Failure(Errno.TryAgain, StandsBy()));

    public async ValueTask DisposeAsync()
    {
        await (_socket?.DisposeAsync() ?? ValueTask.CompletedTask);
        await _timer.DisposeAsync();
        _meter.Dispose();
        _listening.Dispose();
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
        await _monitors.DisposeAsync();
        await _endpoint.DisposeAsync();
        _starting?.Dispose();
        _standby.Dispose();
        _stopping.Dispose();
    }

    internal static ListenRange Place(ManagerOptions options) =>
        options.ChooseAddress?.Invoke(static _ => null) ?? ListenRange.At(options.Address);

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

    private void Hear(MonitorEvent told)
    {
        _term?.Fence.Follow(told);
        _queries.Follow(told);
        switch (told)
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

    private void PostCommands(ActiveTerm term)
    {
        // Several threads come here, and an older table must not overtake a newer one.
        lock (_postingCommands)
        {
            Post(new RoleInput.CommandsChanged(ModuleWire.Commands(term.Commands, _monitors.Maps.MonMap!.MinMonRelease)));
        }
    }

    private async Task RunAsync()
    {
        List<RoleEffect> effects = [];
        await foreach (var input in _inputs.ReadAllAsync())
        {
            if (_changing.IsFaulted)
            {
                await _changing; // A term that cannot begin or end: nothing to go on with.
            }

            if ((_term ?? _next)?.Running is { IsFaulted: true } broken)
            {
                await broken; // It follows nothing any more: another manager must take over, and sees to it when we are gone.
            }

            if (_monitors.Running.IsFaulted)
            {
                await _monitors.Running;
            }

            _turns++;
            effects.Clear();
            FollowMapProblem(effects);
            _machine.Step(input, _time.GetElapsedTime(_started), effects);
            foreach (var effect in effects)
            {
                await ExecuteAsync(effect);
            }

            FollowReadiness(input, effects);
            if (input is RoleInput.Tick)
            {
                _queries.Tick(_machine, _stopping.Token);
            }
        }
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
        var now = _time.GetElapsedTime(_started);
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
        switch (effect)
        {
            case RoleEffect.Send send:
                await _monitors.SendLatestAsync(send.Beacon);
                break;
            case RoleEffect.Start start:
                Log.Starting(_logger, _identity.ManagerId);
                _starting = CancellationTokenSource.CreateLinkedTokenSource(_stopping.Token);
                _changing = BeginAsync(_changing, start.Map, _starting.Token);
                break;
            case RoleEffect.Stop stop:
                Log.Stopping(_logger, _identity.ManagerId, stop.Reason);
                await _starting!.CancelAsync();
                _changing = EndAsync(_changing);
                break;
            case RoleEffect.RunModules run:
                Volatile.Write(ref _modules, run.Modules);
                (_term ?? _next)?.Backend.SetEnabledModules(run.Modules);
                break;
            case RoleEffect.Available:
                Log.Available(_logger, _identity.ManagerId);
                break;
            default:
                throw new InvalidOperationException($"the manager does not know {effect.GetType().Name}");
        }
    }

    /// <summary>Stands by: the next term has what it needs before anybody asks for it.</summary>
    private async Task PrepareAsync()
    {
        await Task.Yield(); // The loop goes on: beacons must not wait for us.
        var token = Volatile.Read(ref _standby).Token;
        var term = new ActiveTerm(_options, _identity, _monitors, _queries.CreateFence(), _endpoint, _running, _tell, _loggers);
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
            Post(new RoleInput.ModulesChanged(ModuleWire.Modules(reports)));
            PostCommands(term);
        };
        PostCommands(term);
        try
        {
            Log.Ready(_logger, _identity.ManagerId, await term.StandByAsync(token));
        }
        catch (OperationCanceledException)
        {
            // It is needed already, or the manager ends.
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
        _term!.Fence.End();
        _term.Host.IsFailingOver = true;
        await _term.DisposeAsync();
        _term = null;
        Log.Stopped(_logger, _identity.ManagerId);
        _standby.Dispose();
        _standby = CancellationTokenSource.CreateLinkedTokenSource(_stopping.Token);
        Post(new RoleInput.Stopped());
        await PrepareAsync();
    }
}
