using System.Globalization;
using System.Threading.Channels;
using MgrPlatform.Client.Monitors;
using MgrPlatform.DevCluster.Daemons;
using MgrPlatform.DevCluster.Model;
using MgrPlatform.Messenger;
using MgrPlatform.Messenger.Protocol;
using MgrPlatform.Messenger.Transport;
using MgrPlatform.Wire.Cephx;
using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Maps.Pg;
using MgrPlatform.Wire.Messages.Osd;
using MgrPlatform.Wire.Primitives;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.DevCluster.Fleet;

/// <summary>
/// The simulated OSDs of a replica. Each has its own key, listening socket and sessions, but they share one copy of the maps and one
/// model of the data, so that a process can run thousands. One loop owns all state; the members are safe from any thread.
/// </summary>
public sealed partial class OsdFleet : IAsyncDisposable
{
    /// <summary>A listening socket, and both ends of two connections.</summary>
    public const int FilesPerOsd = 5;

    // A monitor accepts 256 unauthenticated connections from one address.
    private const int MostHandshakes = 64;
    private const int MostCalls = 256;

    private static readonly TimeSpan TickInterval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan SaveInterval = TimeSpan.FromSeconds(30);

    private readonly Channel<bool> _wakes = Channel.CreateBounded<bool>(1);
    private readonly Channel<Action> _calls = Channel.CreateBounded<Action>(MostCalls);
    private readonly TaskCompletionSource _stopped = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly Dictionary<int, FleetOsd> _osds = [];
    private readonly List<Task> _closing = [];
    private readonly SocketTransport _transport = new();
    private readonly MessengerEndpoint _endpoint;
    private readonly FleetContext _context;
    private readonly string _stateFile;
    private readonly long _started;
    private volatile PgMapImage _down;
    private Task _saving = Task.CompletedTask;
    private TimeSpan _lastTick;
    private TimeSpan _saveAt = TimeSpan.MaxValue;
    private bool _isTickDue;

    private OsdFleet(FleetOptions options, ClusterModel model, MonitorClientOptions client, ILoggerFactory loggers)
    {
        var endpointLogger = loggers.CreateLogger<MessengerEndpoint>();
        var entity = new LocalEntity(EntityType.Osd, EntityAddressVector.Empty, MessengerEndpoint.NewNonce(), Supported: Features.Client);
        _endpoint = new MessengerEndpoint(entity, MessengerOptions.Default, _transport, options.Time, endpointLogger);
        _context = new FleetContext
        {
            Model = model,
            Monitors = new MonitorClient(client, _endpoint, options.Time, loggers.CreateLogger<MonitorClient>()),
            Metadata = options.Snapshot.Metadata,
            Transport = _transport,
            Playback = options.Playback,
            Time = options.Time,
            Logger = loggers.CreateLogger<OsdFleet>(),
            EndpointLogger = endpointLogger,
            Wake = Wake,
            Stopped = _stopped.Task,
        };
        _stateFile = options.StateFile;
        _started = options.Time.GetTimestamp();
        _down = model.DescribeDown();
        _saveAt = options.BackfillSpeed is null ? _saveAt : SaveInterval;
        model.TakeChangedOsds();
    }

    /// <summary>The loop. It ends before the fleet is disposed only if it fails.</summary>
    public Task Running { get; private set; } = Task.CompletedTask;

    public OsdMap Map => _context.Monitors.Maps.OsdMap!;

    /// <summary>The last statistics of the OSDs that are down, and of the PGs that no OSD reports.</summary>
    public PgMapImage DownStatistics => _down;

    private ClusterModel Model => _context.Model;

    private TimeSpan Uptime => _context.Time.GetElapsedTime(_started);

    private UTime Now => UTime.From(_context.Time.GetUtcNow());

    /// <summary>Loads the model and follows the monitors. No OSD runs yet.</summary>
    /// <exception cref="Client.ClientException">The monitors refuse the fleet's key, or do not respond.</exception>
    /// <exception cref="IOException">The state file cannot be read.</exception>
    public static async Task<OsdFleet> StartAsync(FleetOptions options, ILoggerFactory loggers, CancellationToken cancellationToken)
    {
        var client = await MonitorClientOptions.FromAsync(options.Configuration, cancellationToken);
        var fleet = new OsdFleet(options, LoadModel(options), client with { Subscriptions = ["osdmap", "mgrmap"] }, loggers);
        var monitors = fleet._context.Monitors;
        try
        {
            monitors.Listen(_ => fleet.Wake());
            await monitors.ConnectAsync(options.ConnectLimit, cancellationToken);
            await monitors.WhenAsync(static maps => maps.OsdMap, cancellationToken);
        }
        catch
        {
            await fleet.DisposeAsync();
            throw;
        }

        fleet.Running = Task.Run(fleet.RunAsync, CancellationToken.None);
        return fleet;
    }

    /// <summary>Starts an OSD of <see cref="Map"/> that is not running. It boots unless the map has it up at a free port.</summary>
    public async Task<IRecordedDaemon> StartOsdAsync(int id, CephxKey key, CancellationToken cancellationToken)
    {
        var osd = await FleetOsd.ListenAsync(id, key, Map, _context, cancellationToken);
        return await CallAsync(() => _osds[id] = osd);
    }

    /// <summary>Writes to a pool until an OSD is full.</summary>
    /// <returns>The bytes that were written.</returns>
    public Task<long> FillAsync(long pool, long bytes) => CallAsync(() => Model.Fill(pool, bytes, Now));

    /// <summary>Bytes per second for each OSD.</summary>
    public Task<double> GetBackfillSpeedAsync() => CallAsync(() => Model.BackfillSpeed);

    public Task SetBackfillSpeedAsync(double bytesPerSecond) => CallAsync(() =>
    {
        ScheduleSave();
        return Model.BackfillSpeed = bytesPerSecond;
    });

    /// <summary>Saves the model and closes all connections. The OSDs stay up in the map for the next run.</summary>
    public async ValueTask DisposeAsync()
    {
        _wakes.Writer.TryComplete();
        await Running.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await _saving;
        if (_saveAt != TimeSpan.MaxValue && Running.IsCompletedSuccessfully)
        {
            Save(Model.Save());
        }

        await Task.WhenAll([.. _closing, .. _osds.Values.Select(static osd => osd.CloseAsync().AsTask())]);
        await _context.Monitors.DisposeAsync();
        await _endpoint.DisposeAsync();
        _transport.Dispose();
    }

    private static ClusterModel LoadModel(FleetOptions options)
    {
        var snapshot = options.Snapshot;
        var metadata = snapshot.Metadata;
        var state = StateFile.Read(options.StateFile) ?? new ModelState(snapshot.OsdMap, snapshot.PgMap);
        state = state with { BackfillSpeed = options.BackfillSpeed ?? state.BackfillSpeed };
        return new ClusterModel(state, DeviceSize, UTime.From(options.Time.GetUtcNow()));

        ulong? DeviceSize(int osd) =>
            metadata.GetValueOrDefault($"osd.{osd}")?.GetValueOrDefault("bluestore_bdev_size") is { } text
            && ulong.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var size) && size > 0
                ? size
                : null;
    }

    private void Wake() => _wakes.Writer.TryWrite(true);

    private async Task<T> CallAsync<T>(Func<T> call)
    {
        var result = new TaskCompletionSource<T>(TaskCreationOptions.RunContinuationsAsynchronously);
        var queued = _calls.Writer.WriteAsync(() => result.SetResult(call())).AsTask();
        await Task.WhenAny(queued, _stopped.Task);
        Wake();
        await Task.WhenAny(result.Task, _stopped.Task);
        return result.Task.IsCompleted ? await result.Task : throw new IOException("the simulated OSDs have stopped");
    }

    private async Task RunAsync()
    {
        await using var timer = _context.Time.CreateTimer(_ => RequestTick(), null, TimeSpan.Zero, TickInterval);
        try
        {
            await foreach (var _ in _wakes.Reader.ReadAllAsync())
            {
                Turn();
            }
        }
        finally
        {
            _stopped.SetResult();
        }
    }

    private void RequestTick()
    {
        Volatile.Write(ref _isTickDue, true);
        Wake();
    }

    private void Turn()
    {
        // First, so that the map below is at least as new as the one that a caller has seen.
        while (_calls.Reader.TryRead(out var call))
        {
            call();
        }

        var now = Uptime;
        var maps = _context.Monitors.Maps;
        var isTick = Interlocked.Exchange(ref _isTickDue, false);
        var isNewMap = maps.OsdMap!.Epoch != Model.Map.Epoch;
        if (isTick)
        {
            // Before a new map is applied, so that its PGs are seen waiting for backfill at any speed.
            Model.Advance(now - _lastTick, Now);
            _lastTick = now;
        }

        if (isNewMap)
        {
            Model.Follow(maps.OsdMap, Now);
            _down = Model.DescribeDown();
        }

        RunOsds(maps, now, isTick);
        if (isTick || isNewMap)
        {
            RequestMapChanges();
        }

        if (now >= _saveAt && _saving.IsCompleted)
        {
            _saveAt = TimeSpan.MaxValue;
            var state = Model.Save();
            _saving = Task.Run(() => Save(state));
        }
    }

    private void RunOsds(ClusterMaps maps, TimeSpan now, bool isTick)
    {
        foreach (var id in Model.TakeChangedOsds())
        {
            _osds.GetValueOrDefault(id)?.Reporter.OnChanged(now);
            ScheduleSave();
        }

        var handshakes = MostHandshakes - _osds.Values.Sum(static osd => osd.Link.Handshakes);
        foreach (var osd in _osds.Values)
        {
            osd.Run(maps, now, ref handshakes);
            if (isTick)
            {
                osd.Tick(now);
            }

            if (osd.Completion.IsCompleted)
            {
                _osds.Remove(osd.Id);
                _closing.RemoveAll(static closing => closing.IsCompleted);
                _closing.Add(osd.CloseAsync().AsTask());
            }
        }
    }

    /// <summary>The monitors accept these requests from any OSD that is up, so one sends them for all primaries.</summary>
    private void RequestMapChanges()
    {
        if (_osds.Values.FirstOrDefault(static osd => osd is { IsUp: true, Link.Monitor.IsReady: true }) is not { } sender)
        {
            return;
        }

        var epoch = Model.Map.Epoch;
        if (Model.FindPgTempChanges() is { Count: > 0 } changes)
        {
            sender.Send(new MOSDPGTemp(epoch, epoch, changes, Forced: false));
        }

        foreach (var (id, pool) in Model.Map.Client.Pools.Where(static pool => pool.Value.PgCountPending < pool.Value.PgCount))
        {
            sender.Send(new MOSDPGReadyToMerge(epoch, new PgId(id, pool.PgCount - 1), default, default, epoch, epoch, Ready: true));
        }
    }

    private void ScheduleSave() => _saveAt = _saveAt == TimeSpan.MaxValue ? Uptime + SaveInterval : _saveAt;

    private void Save(ModelState state)
    {
        try
        {
            StateFile.Write(_stateFile, state);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            LogNotSaved(_context.Logger, _stateFile, error.Message);
        }
    }

    [LoggerMessage(EventId = 6303, Level = LogLevel.Error, Message = "Cannot save the replica's state in {Path}: {Reason}")]
    private static partial void LogNotSaved(ILogger logger, string path, string reason);
}
