using System.Globalization;
using System.Text.Json.Nodes;
using MgrPlatform.Client.Daemons;
using MgrPlatform.Client.Monitors;
using MgrPlatform.Commands;
using MgrPlatform.Commands.AdminSocket;
using MgrPlatform.Configuration;
using MgrPlatform.Manager.Backend;
using MgrPlatform.Manager.Basics;
using MgrPlatform.Manager.Commands;
using MgrPlatform.Manager.Daemons;
using MgrPlatform.Manager.Pg;
using MgrPlatform.Manager.Pg.Scaling;
using MgrPlatform.Manager.Role;
using MgrPlatform.Manager.Server;
using MgrPlatform.Manager.Settings;
using MgrPlatform.Manager.State;
using MgrPlatform.Manager.Tell;
using MgrPlatform.Messenger;
using MgrPlatform.Messenger.Protocol;
using MgrPlatform.Modules.Backend;
using MgrPlatform.Modules.Hosting;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Primitives;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Manager.Term;

/// <summary>
/// The components of an active manager: the server for daemons and clients, the cluster state and the module host. Each term has its own
/// instance. A standby keeps one ready (<see cref="StandByAsync"/>), which follows the maps and keeps modules loaded but serves no clients.
/// </summary>
internal sealed partial class ActiveTerm : IDaemonServerOwner, IAsyncDisposable
{
    // After a failover all daemons of a cluster connect within a second, those of a large host from one address.
    private static readonly MessengerOptions Storm =
        MessengerOptions.Default with
        {
            Unauthenticated = 8192,
            UnauthenticatedPerAddress = 4096,
            Tick = TimeSpan.FromSeconds(1), // A tick visits every session, and lossy ones have no acknowledgements to send.
            TicksPerLossyCheck = 5,
        };
    private static readonly string[] StandbySubscriptions = ["fsmap", "servicemap", "kv:mgr/", "osdmap"];
    private static readonly string[] ActiveSubscriptions = ["mgrdigest", "log-info", "kv:device/"];

    private readonly InputQueue<TermInput> _inputs = TermQueue.Create();
    private readonly CancellationTokenSource _stopping = new();
    private readonly IAsyncDisposable _scope;
    private readonly ManagerOptions _options;
    private readonly MonitorClient _monitors;
    private readonly ListenRange _place;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly MessengerEndpoint _endpoint;
    private readonly ServiceRegistry _services;
    private readonly DaemonStateIndex _daemons;
    private readonly ClusterState _state;
    private readonly PgDocumentSource _pgDocuments;
    private readonly DaemonServer _server;
    private readonly CommandDispatcher _dispatcher;
    private readonly CommandAudit _audit;
    private readonly AdminSocketBuiltins _builtins;
    private readonly ManagerTellCommands _tellCommands;
    private readonly RunningOptions _running;
    private readonly MetadataFetcher _metadata;
    private readonly MonitorWatch _watch;
    private readonly OptionLearner _learner;
    private readonly CommandLearner _commandLearner;
    private readonly MonitorReporter _reporter;
    private readonly PoolSteering _steering;
    private readonly TaskCompletionSource _hasMaps = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _hasBegun = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly HashSet<string> _missing = [.. StandbySubscriptions];
    private IDisposable? _listening;
    private ITimer? _timer;
    private Task _loop = Task.CompletedTask;
    private TimeSpan _tick;
    private TimeSpan _untilOwnCounters;
    private long _daemonsVersion = -1;
    private bool _isTickPending;
    private PgCollector? _pgs; // Null until the loop has begun the active term.

    public ActiveTerm(
        IAsyncDisposable scope, ManagerOptions options, ListenRange place, RunningOptions running, ManagerTellCommands tell,
        MonitorClient monitors, DaemonClient client, TermFence fence, ClusterCommands sender,
        ServiceRegistry services, DaemonStateIndex daemons, ClusterState state, ManagerBackend backend, ModuleHost host,
        ILoggerFactory loggers)
    {
        (_options, _monitors, _running, _tellCommands, _time, Fence) = (options, monitors, running, tell, options.Time, fence);
        (_scope, _place, _services, _daemons, _state, Backend, Host) = (scope, place, services, daemons, state, backend, host);
        _logger = loggers.CreateLogger<ActiveTerm>();
        _daemons.Queries.Changed += () => Post(new TermInput.QueriesChanged());
        _tick = TermOptions.TickPeriod(running.Current);
        _state.SetAddresses([place.Address.ToString()]); // Modules that serve on a standby listen there.
        _pgDocuments = new PgDocumentSource(() => _state.Release, _time);
        _state.AddSource(_pgDocuments.Find);
        _state.Statistics = () => _pgDocuments.Map;
        options.DataSource.PublishIn(_state);
        _learner = new OptionLearner(running, options.StateDirectory, sender.SendOwnAsync, _logger);
        _commandLearner = new CommandLearner(monitors, Host, _time, _logger, _stopping.Token);
        var executor = new BuiltInCommandExecutor(
            _pgDocuments, BuiltInContext, Connections, sender.SendOrdersAsync, sender.SendOwnAsync,
            new MonitorOptionFetcher(client).FetchAsync)
        {
            ScrubOrderSent = options.ScrubOrderSent,
        };
        _dispatcher = sender.Dispatcher = new CommandDispatcher(Host, executor, options.CommandTimeout, _time);
        _audit = new CommandAudit(line => sender.Log(new ClusterLogEntry("audit", "info", line)));
        _builtins = new AdminSocketBuiltins(() => backend.Identity.CephVersion, () => ManagerTellCommands.With(_dispatcher.Table));
        _steering = new PoolSteering(sender.SendOwnAsync, loggers.CreateLogger<PoolSteering>());
        _metadata = new MetadataFetcher(monitors, _daemons, Post, _logger, _stopping.Token);
        _watch = new MonitorWatch(_state, Backend.Apply, _logger);
        _reporter = new MonitorReporter(monitors, Backend, _state, _daemons, _services, _logger) { PgClock = options.PgClock };
        _server = new DaemonServer(_daemons, new DaemonServerOptions(), this, _time, loggers.CreateLogger<DaemonServer>());
        // Another nonce each term: the monitors blocklist the address of a manager that was replaced.
        _endpoint = new MessengerEndpoint(
            new LocalEntity(EntityType.Manager, EntityAddressVector.Empty, MessengerEndpoint.NewNonce()),
            Storm,
            options.Transport,
            _time,
            loggers.CreateLogger<MessengerEndpoint>());
    }

    public ManagerBackend Backend { get; }

    public TermFence Fence { get; }

    public ModuleHost Host { get; }

    /// <summary>Inputs that its loop has taken.</summary>
    public int Turns { get; private set; }

    /// <summary>
    /// The loop that follows the cluster and supervises the modules, from <see cref="StandByAsync"/> on. It ends before the term does only
    /// when it fails or stalls.
    /// </summary>
    public Task Running => Host.Running.IsFaulted ? Host.Running : _loop;

    /// <summary>Every command that this manager answers.</summary>
    public CommandTable Commands => _dispatcher.Table;

    public IReadOnlyList<CounterGroup> Counters() => TermCounters.Of(_server, _endpoint, Host);

    /// <summary>Subscribes to the maps, and loads the modules that are kept warm when the maps are there.</summary>
    /// <returns>How many modules are warm.</returns>
    public async Task<int> StandByAsync(CancellationToken cancellationToken)
    {
        _loop = StallTimer.WatchAsync("the manager's loop", Host.Options.StallClock, RunAsync);
        _listening = _monitors.Listen(told =>
        {
            Backend.Keys.Apply(told);
            Post(new TermInput.FromMonitor(told));
        });
        Backend.Keys.SetOptions(_monitors.Maps.Config, isReplay: true);
        _running.Changed += Reconfigure;
        Reconfigure();
        TermQueue.Replay(_monitors.Maps, _inputs);
        foreach (var subscription in StandbySubscriptions)
        {
            await _monitors.SubscribeAsync(subscription);
        }

        await WaitForMapsAsync(cancellationToken);
        await _commandLearner.LearnAsync(cancellationToken);
        await Host.StandByAsync(cancellationToken);
        return await Host.WhenWarmAsync(cancellationToken);
    }

    /// <summary>Listens and starts the modules; they may still be loading when it returns. After <see cref="StandByAsync"/>.</summary>
    public async Task<EntityAddressVector> StartAsync(CancellationToken cancellationToken)
    {
        Post(new TermInput.Begun());
        var commands = _commandLearner.LearnAsync(cancellationToken); // The previous manager's list, which is replaced soon.
        foreach (var subscription in ActiveSubscriptions)
        {
            await _monitors.SubscribeAsync(subscription);
        }

        // Reports and modules must see the maps that arrived before the failover, even if the loop was behind.
        await _hasBegun.Task.WaitAsync(cancellationToken);
        var addresses = await _place.OpenAsync(place => _endpoint.ListenAsync(
            [place],
            new AcceptOptions(
                () => _monitors.Credentials.VerifierFor(EntityType.Manager, TermOptions.Modes(_running.Current)),
                static _ => PeerPolicy.Lossy,
                _server),
            cancellationToken));
        _state.SetAddresses([.. addresses.Addresses.Select(static address => address.EndPoint!.Address.ToString()).Distinct()]);
        Log.Serving(_logger, addresses.ToString());
        _timer = _time.CreateTimer(_ => PostTick(), null, _tick, _tick);
        await WaitForMapsAsync(cancellationToken);
        await Host.StartAsync(cancellationToken);
        _metadata.AskAll();
        await commands;
        return addresses;
    }

    /// <summary>Every module that shall run does, or never will.</summary>
    public async Task WhenSettledAsync(CancellationToken cancellationToken)
    {
        await Host.WhenSettledAsync(cancellationToken);
        _dispatcher.MarkSettled();
    }

    public void OnPgStats(int osd, ReadOnlySpan<byte> front, ushort version)
    {
        if (_pgs!.Ingest(osd, front, version))
        {
            Post(new TermInput.AllOsdsReported());
        }
    }

    public void OnSchemaChanged(DaemonKey daemon) =>
        Backend.Announce(new BackendEvent.Notified(NotifyTypes.PerfSchemaUpdate, JsonValue.Create(daemon.ToString()), 0));

    public Task<CommandResult> ExecuteAsync(CommandRequest request, bool isTell, CancellationToken cancellationToken) =>
        isTell && (_tellCommands.TryReply(_audit.Watch(request)) ?? _builtins.TryReply(request)) is { } reply
            ? Task.FromResult(reply)
            : _dispatcher.ExecuteAsync(_audit.Watch(request), cancellationToken);

    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync();
        _running.Changed -= Reconfigure;
        await (_timer?.DisposeAsync() ?? ValueTask.CompletedTask);
        await _server.DisposeAsync();
        await _endpoint.DisposeAsync();
        await _scope.DisposeAsync(); // Stops the module host first, then what it depends on.
        _listening?.Dispose(); // Only now, because a write in a module's shutdown waits for its echo.
        _inputs.Complete();
        await _loop.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing); // Who runs the term has seen it.
        await _commandLearner.Reading.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await _metadata.Asking;
        await _learner.Learning;
        await _steering.WhenDoneAsync();
        foreach (var subscription in (string[])[.. StandbySubscriptions, .. ActiveSubscriptions])
        {
            await _monitors.UnsubscribeAsync(subscription);
        }

        _stopping.Dispose();
    }

    private void SendQueries()
    {
        if (_daemons.Queries.TakeChange())
        {
            _server.SendConfiguration(_endpoint.Connections);
        }
    }

    private void Reconfigure() => Post(new TermInput.OptionsChanged());

    private void Post(TermInput input) => _inputs.Post(input);

    /// <summary>Ticks must not pile up behind a slow one: they would leave the loop no time for the reports.</summary>
    private void PostTick()
    {
        if (!Interlocked.Exchange(ref _isTickPending, true))
        {
            Post(new TermInput.Tick());
        }
    }

    private async Task WaitForMapsAsync(CancellationToken cancellationToken)
    {
        try
        {
            await _hasMaps.Task.WaitAsync(_options.MapTimeout, _time, cancellationToken);
        }
        catch (TimeoutException)
        {
            Log.MapsLate(_logger, _options.MapTimeout.TotalSeconds);
        }

        await Backend.Keys.Loaded.WaitAsync(cancellationToken);
    }

    private async Task RunAsync(StallTimer stalls)
    {
        await foreach (var input in _inputs.ReadAllAsync())
        {
            Turns++;
            stalls.SetStep(input.GetType().Name);
            switch (input)
            {
                case TermInput.FromMonitor told:
                    Take(told.What);
                    break;
                case TermInput.Begun:
                    Begin();
                    _hasBegun.TrySetResult();
                    break;
                case TermInput.OptionsChanged:
                    _state.PublishConfig();
                    _server.Configure(TermOptions.Server(_state.Config, new DaemonServerOptions()), _endpoint.Connections);
                    if (TermOptions.TickPeriod(_state.Config) is var tick && tick != _tick)
                    {
                        _tick = tick;
                        _timer?.Change(tick, tick);
                    }

                    break;
                case TermInput.QueriesChanged:
                    SendQueries();
                    break;
                case TermInput.AllOsdsReported:
                    _timer?.Change(TimeSpan.Zero, _tick); // Nobody need wait for the next tick.
                    break;
                case TermInput.MetadataKnown known:
                    _metadata.TakeMetadata(known);
                    break;
                case TermInput.Tick when !_stopping.IsCancellationRequested:
                    await (_pgs is null ? Task.CompletedTask : TickAsync(_pgs));
                    Volatile.Write(ref _isTickPending, false);
                    break;
                default:
                    break;
            }

            stalls.SetStep(null);
        }
    }

    /// <summary>Starts the per-term tracking of which daemons have reported, of rates, and of how long services have been silent.</summary>
    private void Begin()
    {
        var now = _time.GetUtcNow();
        var pgMap = new PgMap(new PgMapOptions(), UTime.From(now))
        {
            Earlier = _options.EarlierStatistics?.Invoke(),
            PgClock = _options.PgClock,
        };
        _pgs = new PgCollector(pgMap, _pgDocuments);
        if (_monitors.Maps.OsdMap is { } osdMap)
        {
            _pgs.Follow(osdMap, UTime.From(now));
        }

        if (_monitors.Maps.ServiceMap is { } services)
        {
            _services.Load(services, Seconds(now));
        }
    }

    private void Take(MonitorEvent told)
    {
        var now = _time.GetUtcNow();
        if (told is MonitorEvent.OsdMapChanged osdMap)
        {
            // First, as in ceph-mgr: a module that is notified of a new pool finds it in "df" too.
            _pgs?.Follow(osdMap.Map, UTime.From(now));
        }

        Backend.Apply(told);
        switch (told)
        {
            case MonitorEvent.OsdMapChanged changed:
                Cull("osd", Osds(changed.Map));
                Have("osdmap");
                break;
            case MonitorEvent.FsMapChanged changed:
                Cull("mds", [
                    .. changed.Map.Standbys.Values.Select(static mds => mds.Name),
                    .. changed.Map.Filesystems.SelectMany(static system => system.MdsMap.Daemons.Values.Select(static mds => mds.Name)),
                ]);
                Have("fsmap");
                break;
            case MonitorEvent.MonMapChanged changed:
                Cull("mon", [.. changed.Map.Ranks]);
                break;
            case MonitorEvent.MgrMapChanged changed:
                _metadata.FollowManagers(changed.Map);
                break;
            case MonitorEvent.ServiceMapChanged changed:
                if (_pgs is not null)
                {
                    _services.Load(changed.Map, Seconds(now));
                }

                Have("servicemap");
                break;
            case MonitorEvent.DigestArrived:
                _watch.OnDigest();
                break;
            case MonitorEvent.KeysChanged changed:
                Have($"kv:{changed.Keys.Prefix}");
                break;
            default:
                break;
        }
    }

    private void Have(string subscription)
    {
        if (_missing.Remove(subscription) && _missing.Count == 0)
        {
            _hasMaps.TrySetResult();
        }
    }

    private static HashSet<string> Osds(OsdMap map) =>
        [.. Enumerable.Range(0, map.Client.OsdStates.Count)
            .Where(map.Exists)
            .Select(static osd => osd.ToString(CultureInfo.InvariantCulture))];

    private void Cull(string type, HashSet<string> existing)
    {
        if (_daemons.Cull(type, existing) is > 0 and var culled)
        {
            Log.Culled(_logger, culled, type);
        }
    }

    public static double Seconds(DateTimeOffset now) => (now - DateTimeOffset.UnixEpoch).TotalSeconds;

    /// <summary>Samples them only as often as other daemons report theirs.</summary>
    private void PublishOwnCounters(DateTimeOffset now)
    {
        _untilOwnCounters -= _tick;
        if (_untilOwnCounters <= TimeSpan.Zero)
        {
            _untilOwnCounters = _state.Config.Get(ManagerKeys.StatsPeriod);
            TermCounters.Publish(Counters(), _daemons, Backend.Identity.ManagerId, Seconds(now));
        }
    }

    private async Task TickAsync(PgCollector pgs)
    {
        var now = _time.GetUtcNow();
        foreach (var silent in _daemons.DropSilentServices(Seconds(now), TermOptions.ServiceGrace(_state.Config)))
        {
            Log.ServiceSilent(_logger, silent.ToString());
        }

        if (_daemons.MetadataVersion is var version && version != _daemonsVersion)
        {
            _daemonsVersion = version;
            Backend.RefreshDaemons();
            _untilOwnCounters = TimeSpan.Zero; // This manager's own record may be new.
        }

        var map = pgs.Advance(UTime.From(now), out var hasNewReports);
        if (hasNewReports)
        {
            Backend.Announce(new BackendEvent.Notified(NotifyTypes.PgSummary, JsonValue.Create(""), map.Version));
        }

        if (_pgDocuments.DropUnused() | _server.TakeLargeRepliesSent())
        {
            GC.Collect(GC.MaxGeneration, GCCollectionMode.Forced, blocking: false); // The next full collection may be hours away.
        }

        _watch.OnTick(_tick);
        _metadata.AskMissing(now);
        _server.RemindMetadataServers(_endpoint.Connections);
        PublishOwnCounters(now);
        _learner.Follow(_state.MonMap, _daemons, _stopping.Token);
        await _reporter.ReportAsync(map, now);
        _steering.Follow(map, new PgNumberOptions(_state.Config), _stopping.Token);
    }
}
