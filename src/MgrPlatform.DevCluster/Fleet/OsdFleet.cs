using System.Threading.Channels;
using MgrPlatform.Client.Monitors;
using MgrPlatform.DevCluster.Daemons;
using MgrPlatform.DevCluster.Model;
using MgrPlatform.Messenger;
using MgrPlatform.Messenger.Protocol;
using MgrPlatform.Messenger.Transport;
using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Maps.Pg;
using MgrPlatform.Wire.Messages;
using MgrPlatform.Wire.Messages.Mgr;
using MgrPlatform.Wire.Messages.Osd;
using MgrPlatform.Wire.Primitives;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.DevCluster.Fleet;

/// <summary>
/// The OSD simulator. Each OSD has its own key, listening socket and sessions, but they share one copy of the maps, so that a process can
/// run thousands. A subclass supplies their data. One loop owns all state; the public members are safe from any thread.
/// </summary>
public abstract class OsdFleet : IAsyncDisposable
{
    /// <summary>A listening socket, and both ends of two connections.</summary>
    public const int FilesPerOsd = 5;

    // All simulated OSDs share one address, and a monitor with a low open-file limit accepts few handshakes from each.
    private const int MaxHandshakes = 64;
    private const int MaxCalls = 256;

    private static readonly TimeSpan TickInterval = TimeSpan.FromSeconds(1);

    private readonly Channel<bool> _wakes = Channel.CreateBounded<bool>(1);
    private readonly Channel<Action> _calls = Channel.CreateBounded<Action>(MaxCalls);
    private readonly TaskCompletionSource _stopped = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly Dictionary<int, FleetOsd> _osds = [];
    private readonly List<Task> _closing = [];
    private readonly PgTempRequests _pgTemps = new();
    private readonly SocketTransport _transport = new();
    private readonly ILogger<MessengerEndpoint> _endpointLogger;
    private readonly MessengerEndpoint _endpoint;
    private readonly long _started;
    private uint _epoch;
    private bool _isTickDue;

    private protected OsdFleet(RecordedDaemonOptions options, MonitorClientOptions client, ILoggerFactory loggers)
    {
        Options = options;
        Logger = loggers.CreateLogger<OsdFleet>();
        _endpointLogger = loggers.CreateLogger<MessengerEndpoint>();
        var entity = new LocalEntity(EntityType.Osd, EntityAddressVector.Empty, MessengerEndpoint.NewNonce(), Supported: Features.Client);
        _endpoint = CreateEndpoint(entity, MessengerOptions.Default);
        client = client with { Subscriptions = ["osdmap", "mgrmap"] };
        Monitors = new MonitorClient(client, _endpoint, options.Time, loggers.CreateLogger<MonitorClient>());
        _started = options.Time.GetTimestamp();
    }

    /// <summary>The loop. It ends before the fleet is disposed only if it fails.</summary>
    public Task Running { get; private set; } = Task.CompletedTask;

    public OsdMap Map => Monitors.Maps.OsdMap!;

    internal RecordedDaemonOptions Options { get; }

    /// <summary>Provides the maps, and the keys that verify the OSDs' clients.</summary>
    internal MonitorClient Monitors { get; }

    internal ILogger Logger { get; }

    /// <summary>Completes when the loop has ended.</summary>
    internal Task Stopped => _stopped.Task;

    /// <summary>The map that the data has been updated to. It does not change while the loop runs the OSDs.</summary>
    internal abstract OsdMap AppliedMap { get; }

    private protected TimeSpan Uptime => Options.Time.GetElapsedTime(_started);

    /// <summary>Closes all connections. OSDs that still run stay up in the map.</summary>
    public virtual async ValueTask DisposeAsync()
    {
        _wakes.Writer.TryComplete();
        await Running.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await Task.WhenAll([.. _closing, .. _osds.Values.Select(static osd => osd.CloseAsync().AsTask())]);
        await Monitors.DisposeAsync();
        await _endpoint.DisposeAsync();
        _transport.Dispose();
        GC.SuppressFinalize(this);
    }

    /// <summary>Makes the loop take another turn. Safe from any thread.</summary>
    internal void Wake() => _wakes.Writer.TryWrite(true);

    /// <summary>Completes when the loop has carried out the order, or has ended. Safe from any thread.</summary>
    internal async Task ScrubAsync(MOSDScrub2 order)
    {
        Task call = CallAsync(() =>
        {
            foreach (var shard in order.Pgs)
            {
                Scrub(shard.Pg, order.Deep || order.Repair ? ScrubKind.Deep : ScrubKind.Shallow);
            }

            return true;
        });
        await call.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        Options.ScrubOrderHandled?.Invoke();
    }

    internal MessengerEndpoint CreateEndpoint(LocalEntity entity, MessengerOptions options) =>
        new(entity, options, _transport, Options.Time, _endpointLogger);

    /// <summary>The PGs of new pools that this OSD must report to the monitors as created.</summary>
    internal abstract IEnumerable<PgId> FindCreated(int osd);

    /// <param name="withPgs">False if PGs that have not changed may be left out.</param>
    internal abstract MPGStats Report(int osd, bool withPgs);

    /// <summary>Null if the OSD does not report its fullness.</summary>
    internal virtual OsdState? FullnessOf(int osd) => null;

    /// <summary>The value that replaces a recorded counter, or null. Called from any thread.</summary>
    internal virtual ulong? OverrideCounter(string path, OsdStat stat) => null;

    private protected abstract void Scrub(PgId pg, ScrubKind kind);

    /// <summary>Brings the data up to date.</summary>
    /// <returns>The OSDs that should report at once.</returns>
    private protected abstract int[] Update(OsdMap map, TimeSpan now, bool isTick);

    /// <summary>The changes of the OSD map that the primaries need.</summary>
    private protected virtual IEnumerable<(int Primary, Message Request)> FindMapRequests() => [];

    /// <summary>Follows the monitors and starts the loop.</summary>
    private protected async Task ConnectAsync(CancellationToken cancellationToken)
    {
        Monitors.Listen(_ => Wake());
        await Monitors.ConnectAsync(Options.ConnectLimit, cancellationToken);
        await Monitors.WhenAsync(static maps => maps.OsdMap, cancellationToken);
        Running = Task.Run(RunAsync, CancellationToken.None);
    }

    private protected async Task<ISimulatedOsd> AddAsync(OsdIdentity identity, CancellationToken cancellationToken)
    {
        var osd = await FleetOsd.ListenAsync(identity, this, cancellationToken);
        return await CallAsync(() => _osds[osd.Id] = osd);
    }

    private protected async Task<T> CallAsync<T>(Func<T> call)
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
        await using var timer = Options.Time.CreateTimer(_ => RequestTick(), null, TimeSpan.Zero, TickInterval);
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
        var maps = Monitors.Maps;
        var isTick = Interlocked.Exchange(ref _isTickDue, false);
        var isNewMap = maps.OsdMap!.Epoch != _epoch;
        _epoch = maps.OsdMap.Epoch;
        foreach (var id in Update(maps.OsdMap, now, isTick))
        {
            _osds.GetValueOrDefault(id)?.Reporter.OnChanged(now);
        }

        RunOsds(maps, now, isTick);
        if (isTick || isNewMap)
        {
            RequestMapChanges(now);
        }
    }

    private void RunOsds(ClusterMaps maps, TimeSpan now, bool isTick)
    {
        var handshakes = MaxHandshakes - _osds.Values.Sum(static osd => osd.Link.Handshakes);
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

    private void RequestMapChanges(TimeSpan now)
    {
        _pgTemps.BeginPass();
        foreach (var (primary, request) in FindMapRequests())
        {
            if (_osds.GetValueOrDefault(primary) is not { IsUp: true, Link.Monitor: { IsReady: true } session })
            {
                continue;
            }

            if ((request is MOSDPGTemp wanted ? _pgTemps.TakeUnsent(wanted, session, now) : request) is { } unsent)
            {
                session.Send(unsent);
            }
        }
    }
}
