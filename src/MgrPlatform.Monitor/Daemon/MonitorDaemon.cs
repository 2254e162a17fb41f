using System.Diagnostics.CodeAnalysis;
using System.Security.Cryptography;
using System.Text;
using System.Threading.Channels;
using MgrPlatform.Commands;
using MgrPlatform.Configuration;
using MgrPlatform.Messenger;
using MgrPlatform.Messenger.Protocol;
using MgrPlatform.Messenger.Transport;
using MgrPlatform.Monitor.Configuration;
using MgrPlatform.Monitor.Connections;
using MgrPlatform.Monitor.Events;
using MgrPlatform.Monitor.Mkfs;
using MgrPlatform.Monitor.Services;
using MgrPlatform.Monitor.Services.Auth;
using MgrPlatform.Monitor.Store;
using MgrPlatform.Wire.Cephx;
using MgrPlatform.Wire.Handshake;
using MgrPlatform.Wire.Messages.Quorum;
using MgrPlatform.Wire.Primitives;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Monitor.Daemon;

/// <summary>
/// Drives a <see cref="MonitorCore"/>: one loop passes inputs to the core and executes its effects. The core makes all decisions,
/// and this class provides the clock, the sockets and the disk.
/// </summary>
public sealed partial class MonitorDaemon : IAsyncDisposable, ILoopPressure
{
    private const int InputsPerSync = 128;
    // Limits the time spent on inputs in one turn of the loop, so that clients cannot delay timers and syncs for longer.
    private static readonly TimeSpan TurnLimit = TimeSpan.FromMilliseconds(20);
    // The limit while syncs are slow. It is longer, so that one commit includes what queued up during the previous sync.
    private static readonly TimeSpan SlowTurnLimit = TimeSpan.FromMilliseconds(100);
    // The loop may run this long on the thread that woke it, which saves two thread switches.
    private static readonly TimeSpan HoldLimit = TimeSpan.FromMilliseconds(5);
    private static readonly TimeSpan FlushRetryInterval = TimeSpan.FromMilliseconds(2);
    private static readonly TimeSpan LazySync = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan SpaceInterval = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan StopLimit = TimeSpan.FromSeconds(2);

    private readonly MonitorDaemonOptions _options;
    private readonly TimeProvider _time;
    private readonly ILogger<MonitorDaemon> _logger;
    private readonly Channel<MonitorInput> _inputs;
    private readonly IMonitorStore _store;
    private readonly MonitorCore _core;
    private readonly ClientInbox _inbox;
    private readonly MonitorConnections _connections;
    private readonly ManagerConnection _manager;
    private readonly MessengerEndpoint _endpoint;
    private readonly PeerKeys _peers;
    private readonly MonitorTimers _timers = new();
    private readonly MachineLoad _load = new();
    private readonly SyncPinger _syncs;
    private readonly ITimer _wake;
    private readonly long _started;
    private readonly EntityAddressVector _addresses;
    private readonly CancellationTokenSource _stopping = new();
    private readonly BurstLimit _closed;
    private readonly List<MonitorEffect> _effects = [];
    private Task _loop = Task.CompletedTask;
    private MonitorEffect.Exit? _exit;
    private long _unsynced;
    private TimeSpan? _syncBy;
    private TimeSpan _stepBegan;
    private TimeSpan _measureAt;
    private TimeSpan _loadAt;
    private long _wakesAt = long.MaxValue;

    private MonitorDaemon(
        MonitorDaemonOptions options, IMonitorStore store, MonitorIdentity identity, CephxKey key, ITransport transport, TimeProvider time,
        ILoggerFactory loggers)
    {
        _options = options;
        _store = store;
        _time = time;
        _started = time.GetTimestamp();
        _addresses = identity.Addresses;
        _logger = loggers.CreateLogger<MonitorDaemon>();
        // The thread that posts an input to an idle loop also runs the loop, so a write that passes through three monitors does not
        // wait for any thread to wake up.
        _inputs = Channel.CreateBounded<MonitorInput>(
            new BoundedChannelOptions(options.QueueLength) { SingleReader = true, AllowSynchronousContinuations = true });
        _core = new MonitorCore(identity, options.Monitor, options.Quorum, store, RandomNumberGenerator.Fill) { Pressure = this };
        _peers = new PeerKeys(key, () => _core.Keys);
        _inbox = new ClientInbox(
            options.QueueLength, options.ClientBytes, options.PerClient, () => _inputs.Writer.TryWrite(new MonitorInput.Tick()));
        _connections = new MonitorConnections(_inputs.Writer, _inbox, _peers, Now);
        _closed = new BurstLimit(time);
        var self = new LocalEntity(EntityType.Monitor, identity.Addresses, Nonce: 0, Number: 0);
        _endpoint = new MessengerEndpoint(self, options.Messenger, transport, time, loggers.CreateLogger<MessengerEndpoint>());
        _connections.Use(_endpoint);
        _manager = new ManagerConnection(
            _endpoint, _connections.PostAsync, () => _peers.ManagerAuthenticator(_core.Keys, Now(), RandomNumberGenerator.Fill));
        _syncs = new SyncPinger(time, _logger, (peer, age) => _connections.SendIfConnected(peer, WireMapping.StalledPing(age)))
        {
            DisconnectClients = () => _connections.CloseClients("a sync of this monitor's store hangs"),
        };
        _wake = time.CreateTimer(_ => OnWake(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
    }

    /// <summary>Completes when the monitor has stopped. The result gives the reason.</summary>
    public Task<MonitorEffect.Exit> Completion => CompleteAsync();

    public EntityAddressVector Addresses => _addresses;

    /// <summary>The version, as <c>ceph version</c> prints it.</summary>
    public string CephVersion => _core.Context.Version.Text;

    bool ILoopPressure.IsStepOverdue => Elapsed() - _stepBegan > TurnLimit;

    bool ILoopPressure.HasMonitorInputs => _inputs.Reader.Count > 0;

    bool ILoopPressure.HasClientInputs => !_inbox.IsEmpty;

    bool ILoopPressure.IsCongested(long connection) => _connections.IsCongested(connection);

    /// <summary>Opens the store, starts listening, and starts the loop.</summary>
    /// <exception cref="MonitorStoreException">
    /// The store is missing or belongs to another monitor, or its disk is nearly full.
    /// </exception>
    public static async Task<MonitorDaemon> StartAsync(
        MonitorDaemonOptions options, ITransport transport, TimeProvider time, ILoggerFactory loggers, CancellationToken cancellationToken)
    {
        var store = SqliteMonitorStore.Open(options.Directory.Store);
        try
        {
            // On a full disk the monitor would join, crash at its first write and cause an election, again after every restart.
            var percent = StoreSpace.Of(options.Directory.Path, store.Size()).AvailablePercent;
            if (percent <= options.Monitor.DataAvailableCritical)
            {
                throw new MonitorStoreException(
                    $"{options.Directory.Path} is on a disk with {percent}% available, too little to start with (mon_data_avail_crit is "
                    + $"{options.Monitor.DataAvailableCritical})");
            }

            var map = StoredMonMap.Read(store);
            var addresses = map.Monitors.TryGetValue(options.Name, out var self) ? self.Addresses : options.FindJoiningAddresses();
            if (addresses.Msgr2?.EndPoint is null)
            {
                throw new MonitorStoreException(
                    $"mon.{options.Name} is not in monmap epoch {map.Epoch}; to join the cluster, set its address with --public-addr "
                    + "or, as ceph-mon, with a public_network in which this host has an address");
            }

            var disks = new BlockDevices().Below(options.Directory.Path);
            var metadata = MonitorMetadata.OfThisHost(addresses, disks, options.Monitor.InstalledCeph);
            var identity = new MonitorIdentity(map.Fsid, options.Name, addresses, metadata);
            var daemon = new MonitorDaemon(options, store, identity, ReadKey(options.Directory), transport, time, loggers);
            await daemon.ListenAsync(cancellationToken);
            Log.Started(daemon._logger, options.Name, addresses.ToString(), map.Epoch);
            return daemon;
        }
        catch
        {
            store.Dispose();
            throw;
        }
    }

    /// <summary>Leaves the quorum cleanly and stops the monitor.</summary>
    public async ValueTask DisposeAsync()
    {
        _inputs.Writer.TryWrite(new MonitorInput.StopRequested());
        try
        {
            await _loop.WaitAsync(StopLimit, _time);
        }
        catch (TimeoutException)
        {
            Log.StoppedLate(_logger);
        }

        await _stopping.CancelAsync();
        await _loop;
        _syncs.Dispose();
        await _endpoint.DisposeAsync();
        await _wake.DisposeAsync();
        _store.Dispose();
        _stopping.Dispose();
    }

    private async Task<MonitorEffect.Exit> CompleteAsync()
    {
        await _loop;
        return _exit ?? new MonitorEffect.Exit(IsFailure: false, "it was stopped");
    }

    private static CephxKey ReadKey(MonitorDirectory directory)
    {
        try
        {
            return AuthKeyring.Parse(File.ReadAllText(directory.Keyring, Encoding.UTF8))
                .First(static entry => entry.Key == MonitorMkfs.MonitorsName).Value.Key;
        }
        catch (Exception error) when (error is IOException or FormatException or InvalidOperationException or UnauthorizedAccessException)
        {
            throw new MonitorStoreException($"cannot read the mon. key from {directory.Keyring}: {error.Message}", error);
        }
    }

    private async Task ListenAsync(CancellationToken cancellationToken)
    {
        // Handshakes do not need the loop. A client that completed one during a hung sync would stop looking for a working monitor.
        var accept = new AcceptOptions(
            () => _syncs.IsHung
                ? null
                : new MonitorAuthenticator(() => _core.Keys, _peers, _options.Modes, Now, RandomNumberGenerator.Fill),
            static type => type == EntityType.Monitor ? PeerPolicy.Lossless : PeerPolicy.Lossy,
            _connections);
        var acceptsMsgr1 = _options.Modes.Contains(ConnectionMode.Crc) && _core.Context.Config.Get(MonitorKeys.BindsMsgr1);
        var legacy = _addresses.Addresses.Where(address => acceptsMsgr1 && address.Type == EntityAddressType.Legacy);
        var bound = legacy.Prepend(_addresses.Msgr2!).Select(address => MonitorAddresses.ToBind(address, _options.BindAddress));
        await _endpoint.ListenAsync([.. bound], accept, cancellationToken, _addresses);
        _syncs.Start();
        _loop = RunAsync();
    }

    private async Task RunAsync()
    {
        await Task.Yield();
        try
        {
            Step(new MonitorInput.Started(_options.Hints));
            StepTimers();
            Sync(); // Otherwise the writes of the startup would not be synced until the first input.
            TimeSpan? busySince = null;
            while (_exit is null && await WaitAsync())
            {
                if (_syncs.WasSlow)
                {
                    await Task.Yield(); // A slow sync must not block the thread that reads the sockets, or handshakes would time out.
                }

                busySince ??= Elapsed();
                var end = Elapsed() + (_syncs.WasSlow ? SlowTurnLimit : TurnLimit);
                var taken = 0;
                while ((taken < InputsPerSync || _syncs.WasSlow) && _exit is null && Elapsed() < end && TryNext(out var input))
                {
                    // Forwarded requests do not count: the core only queues them while more inputs wait, and a heartbeat may be
                    // behind thousands of them.
                    taken += input is MonitorInput.MonitorMessage { Message: MForward } ? 0 : 1;
                    if (input is not MonitorInput.Tick)
                    {
                        Step(input); // A tick only wakes the loop. StepTimers runs whatever is due.
                    }
                }

                Sync();
                StepTimers();
                Sync();
                _connections.Flush();
                if (_inputs.Reader.Count == 0 && _inbox.IsEmpty)
                {
                    busySince = null;
                }
                else if (Elapsed() - busySince > HoldLimit && !Thread.CurrentThread.IsThreadPoolThread)
                {
                    await Task.Yield(); // Release the socket thread that woke the loop, so that it can poll again.
                    busySince = null;
                }
            }

            _store.Sync(); // If a new monmap caused the exit, the restart needs that map for its address.
        }
        catch (MonitorStoreException error)
        {
            // The monitor must not acknowledge anything more, because its writes may not be durable.
            Log.StoreFailed(_logger, error);
            _exit = new MonitorEffect.Exit(IsFailure: true, error.Message);
        }

        _inputs.Writer.TryComplete();
        _inbox.Close();
    }

    /// <summary>Takes the next input. Inputs from other monitors have priority over those from clients.</summary>
    private bool TryNext([NotNullWhen(true)] out MonitorInput? input) => _inputs.Reader.TryRead(out input) || _inbox.TryTake(out input);

    private async Task<bool> WaitAsync()
    {
        if (!_inbox.IsEmpty)
        {
            return !_stopping.IsCancellationRequested;
        }

        var next = _timers.Next;
        if (_syncBy is { } sync && (next is null || sync < next))
        {
            next = sync;
        }

        if (_connections.HasUnsent)
        {
            var flush = Elapsed() + FlushRetryInterval;
            if (next is null || flush < next)
            {
                next = flush;
            }
        }

        if (next is { } due && due.Ticks < Volatile.Read(ref _wakesAt))
        {
            // The timer is changed only to make it fire earlier. Each commit extends the leases, and a timer that fires too early
            // is cheaper than resetting it every time.
            Volatile.Write(ref _wakesAt, due.Ticks);
            var wait = due - Elapsed();
            _wake.Change(wait > TimeSpan.Zero ? wait : TimeSpan.Zero, Timeout.InfiniteTimeSpan);
        }

        try
        {
            return await _inputs.Reader.WaitToReadAsync(_stopping.Token);
        }
        catch (OperationCanceledException)
        {
            return false;
        }
    }

    private void OnWake()
    {
        Volatile.Write(ref _wakesAt, long.MaxValue);
        _inputs.Writer.TryWrite(new MonitorInput.Tick());
    }

    private void StepTimers()
    {
        if (_options.IsPatient && _loadAt <= Elapsed())
        {
            _loadAt = Elapsed() + MachineLoad.Interval;
            Step(new MonitorInput.Slowed(_load.Measure()));
        }

        // Timers that become due meanwhile wait for the next turn. Otherwise a long backlog would keep the loop from reading
        // inputs.
        var now = Elapsed();
        while (_exit is null && _timers.Take(now) is { } due)
        {
            Step(due);
        }

        if (_syncBy <= Elapsed() && _exit is null)
        {
            SyncOnce();
        }

        if (_measureAt <= Elapsed())
        {
            _measureAt = Elapsed() + SpaceInterval;
            Step(new MonitorInput.SpaceMeasured(StoreSpace.Of(_options.Directory.Path, _store.Size())));
        }
    }

    private void Sync()
    {
        while (_unsynced > 0 && _exit is null)
        {
            SyncOnce();
        }
    }

    private void SyncOnce()
    {
        var number = _unsynced;
        _unsynced = 0;
        _syncBy = null;
        Step(new MonitorInput.Stored(number, _syncs.Run(_store.Sync, _core.ListPingTargets(), _core.IsDiskFailing)));
    }

    private void Step(MonitorInput input)
    {
        _effects.Clear();
        _stepBegan = Elapsed();
        var election = _core.Context.ElectionEpoch;
        _core.Step(input, Now(), _stepBegan, _effects);
        if (election != _core.Context.ElectionEpoch)
        {
            _connections.DiscardUnsent();
        }

        foreach (var effect in _effects)
        {
            Execute(effect);
        }

        _connections.Flush();
    }

    private void Execute(MonitorEffect effect)
    {
        Action action = effect switch
        {
            MonitorEffect.Send send => () => _connections.Send(send),
            MonitorEffect.SendToMonitor send => () => _connections.Send(send),
            MonitorEffect.ConnectToManager connect => () => _manager.Open(connect),
            MonitorEffect.SendToManager send => () => _manager.Send(send),
            MonitorEffect.Close close => () => CloseClient(close),
            MonitorEffect.Sync sync => () => _unsynced = sync.Number,
            MonitorEffect.SyncSoon => () => _syncBy ??= Elapsed() + LazySync,
            MonitorEffect.SetTimer timer => () => _timers.Set(timer.Timer, timer.Due),
            MonitorEffect.CancelTimer timer => () => _timers.Cancel(timer.Timer),
            MonitorEffect.TickAt tick => () => _timers.TickAt(tick.Due),
            MonitorEffect.DropMonitors => () => _connections.DropMonitors(),
            MonitorEffect.RankChanged changed => () => _endpoint.SetNumber(changed.Rank),
            MonitorEffect.Report report => () => Log.Reported(_logger, report.Level, ControlCharacters.ReplaceForLog(report.Text)),
            MonitorEffect.Configured configured => () => _options.ClusterLog?.Follow(configured.Config),
            MonitorEffect.Logged logged => () => _options.ClusterLog?.Write(logged.Entry),
            MonitorEffect.FlushLog => () => _options.ClusterLog?.Flush(),
            MonitorEffect.Compute compute => () => StartComputing(compute.Work),
            MonitorEffect.Exit exit => () => Exit(exit),
        };
        action();
    }

    private void CloseClient(MonitorEffect.Close close)
    {
        if (_closed.ShouldReport(out var count))
        {
            Log.ClientClosed(_logger, close.Connection, close.Reason, count);
        }

        _connections.Close(close.Connection, close.Reason);
    }

    private void Exit(MonitorEffect.Exit exit)
    {
        Log.Left(_logger, exit.Reason);
        _exit = exit;
    }

    // The work gets a dedicated thread, because the loop's timers need the thread pool.
    private void StartComputing(Func<CommandResult> work) =>
        _ = Task.Factory.StartNew(() => ComputeAsync(work), CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);

    private async Task ComputeAsync(Func<CommandResult> work)
    {
        CommandResult result;
        try
        {
            result = work();
        }
        catch (Exception error)
        {
            Log.CommandFailed(_logger, error);
            result = CommandResult.Failure(Errno.InputOutput, $"the command failed: {error.Message}; see the monitor's log");
        }

        await _connections.PostAsync(new MonitorInput.Computed(result));
    }

    private UTime Now() => UTime.From(_time.GetUtcNow());

    private TimeSpan Elapsed() => _time.GetElapsedTime(_started);
}
