using System.Collections.Concurrent;
using System.Net;
using System.Security.Cryptography;
using MgrPlatform.DevCluster.Daemons;
using MgrPlatform.Messenger;
using MgrPlatform.Messenger.Auth;
using MgrPlatform.Messenger.Protocol;
using MgrPlatform.Messenger.Transport;
using MgrPlatform.Wire.Cephx;
using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Maps.Pg;
using MgrPlatform.Wire.Messages;
using MgrPlatform.Wire.Messages.Commands;
using MgrPlatform.Wire.Messages.Mgr;
using MgrPlatform.Wire.Messages.Mon;
using MgrPlatform.Wire.Messages.Osd;
using MgrPlatform.Wire.Primitives;
using Microsoft.Extensions.Logging.Abstractions;

namespace MgrPlatform.Benchmarks.Scale;

/// <summary>
/// An OSD that keeps an encrypted session with one monitor and one with the manager. It does not decode maps, so that one process can
/// run ten thousand. It does not reconnect either: a dropped session is a result.
/// </summary>
internal sealed class SimulatedOsd : IAsyncDisposable
{
    private const int SilentSeconds = 25; // More than osd_heartbeat_grace.
    private static readonly TimeSpan ReplyTimeout = TimeSpan.FromMinutes(3);
    private static readonly IReadOnlyDictionary<string, string> Metadata = RecordedMetadata.OfOsd(0, "", "/var/lib/ceph/osd");

    // Rare timers and keepalives leave the two cores to the daemons that are measured.
    private static readonly MessengerOptions Options = MessengerOptions.Default with
    {
        Tick = TimeSpan.FromSeconds(20),
        HandshakeTimeout = ReplyTimeout,
        KeepaliveInterval = TimeSpan.FromMinutes(2),
        KeepaliveTimeout = TimeSpan.FromMinutes(10),
    };

    private readonly Guid _fsid;
    private readonly MessengerEndpoint _endpoint;
    private readonly CephxMonitorAuthenticator _login;
    private readonly OsdConnection _monitorEvents;
    private readonly ConcurrentDictionary<ulong, TaskCompletionSource<MMonCommandAck>> _commands = [];
    private readonly HashSet<PgId> _created = [];
    private volatile TaskCompletionSource? _nextMap;
    private PeerConnection? _monitor;
    private PeerConnection? _manager;
    private OsdConnection? _managerEvents;
    private ulong _lastCommand;

    /// <param name="address">Where the OSD claims to listen.</param>
    public SimulatedOsd(int id, Guid fsid, CephxKey key, IPEndPoint address, SocketTransport transport)
    {
        Id = id;
        _fsid = fsid;
        var nonce = (uint)id + 1;
        Addresses = new EntityAddressVector([new EntityAddress(EntityAddressType.Msgr2, nonce, address)]);
        var entity = new LocalEntity(EntityType.Osd, Addresses, nonce, id);
        _endpoint = new MessengerEndpoint(entity, Options, transport, TimeProvider.System, NullLogger<MessengerEndpoint>.Instance);
        var services = EntityType.Monitor | EntityType.Osd | EntityType.Manager;
        _login = new CephxMonitorAuthenticator(new EntityName(EntityType.Osd, $"{id}"), key, services, null, RandomNumberGenerator.Fill);
        _monitorEvents = new OsdConnection(OnMonitorMessage);
    }

    public int Id { get; }

    public EntityAddressVector Addresses { get; }

    public bool HasMonitor => _monitor is not null;

    public bool WasDropped => (HasMonitor && _monitorEvents.IsClosed) || _managerEvents is { IsClosed: true };

    public static Guid UuidOf(int id) => new(id + 1, 0, 0x4000, 0x80, 0, 0, 0, 0, 0, 0, 1);

    public async Task ConnectToMonitorAsync(EntityAddress monitor)
    {
        var options = new ConnectOptions(EntityType.Monitor, PeerPolicy.Lossy, () => _login, _monitorEvents);
        _monitor = _endpoint.Connect(new EntityAddressVector([monitor]), options);
        await _monitorEvents.Ready.WaitAsync(ReplyTimeout);
        string[] names = ["config", "monmap", "osd_pg_creates"];
        _monitor.Send(new MMonSubscribe(names.ToDictionary(static name => name, static _ => new Subscription(0)), ClusterSize.HostOf(Id)));
    }

    public void LeaveMonitor()
    {
        _monitor?.Close("the load generator needs the file descriptor");
        _monitor = null;
    }

    /// <summary>Before it boots, <c>ceph-osd</c> sets its device class and CRUSH location. Neither changes the map here.</summary>
    public async Task ConfirmLocationAsync()
    {
        var host = ClusterSize.HostOf(Id);
        await CommandAsync($$"""{"prefix": "osd crush set-device-class", "class": "hdd", "ids": ["{{Id}}"]}""");
        await CommandAsync(FormattableString.Invariant(
            $$"""{"prefix": "osd crush create-or-move", "id": {{Id}}, "weight": {{ClusterSize.OsdWeight}}, "args": ["host={{host}}"]}"""));
    }

    public async Task BootAsync(Func<uint> currentEpoch)
    {
        var host = ClusterSize.HostOf(Id);
        var epoch = currentEpoch();
        var superblock = new OsdSuperblock
        {
            ClusterFsid = _fsid,
            OsdFsid = UuidOf(Id),
            WhoAmI = Id,
            CurrentEpoch = epoch,
            OldestMap = 1,
            NewestMap = epoch,
        };
        await SendAndAwaitMapAsync(new MOSDBoot
        {
            PaxosVersion = epoch,
            Superblock = superblock,
            BootEpoch = epoch,
            ClusterAddresses = Addresses,
            HeartbeatBackAddresses = Addresses,
            HeartbeatFrontAddresses = Addresses,
            Metadata = new Dictionary<string, string>(Metadata)
            {
                ["hostname"] = host,
                ["device_ids"] = $"sda=disk_{Id}",

                // Without these, Ceph's exporter logs a line for each OSD in each scrape.
                ["osd_objectstore"] = "bluestore",
                ["bluestore_bdev_dev_node"] = $"/dev/dm-{Id % ClusterSize.OsdsPerHost}",
            },
            Features = Features.Default,
        });
    }

    public Task FetchFullMapAsync()
    {
        var wanted = new Dictionary<string, Subscription> { ["osdmap"] = new(0, SubscriptionFlags.Once) };
        return SendAndAwaitMapAsync(new MMonSubscribe(wanted, ClusterSize.HostOf(Id)));
    }

    public void ReportFailure(SimulatedOsd peer, uint epoch) =>
        _monitor!.Send(new MOSDFailure(epoch, _fsid, peer.Id, peer.Addresses, epoch, OsdFailureFlags.Failed, SilentSeconds));

    /// <returns>What the manager wants reported.</returns>
    public Task<MMgrConfigure> ConnectToManagerAsync(EntityAddressVector manager) =>
        ConnectToManagerAsync(manager, _login.Tickets!.GlobalId, _login.Tickets.Services[EntityType.Manager]);

    /// <summary>Connects with a given ticket, so the OSD needs no monitor.</summary>
    public async Task<MMgrConfigure> ConnectToManagerAsync(EntityAddressVector manager, ulong globalId, ServiceTicket ticket)
    {
        var configured = new TaskCompletionSource<MMgrConfigure>(TaskCreationOptions.RunContinuationsAsynchronously);
        _managerEvents = new OsdConnection(message =>
        {
            if (message.Decode() is MMgrConfigure wanted)
            {
                configured.TrySetResult(wanted);
            }
        });
        var login = new CephxServiceAuthenticator(globalId, ticket, RandomNumberGenerator.Fill);
        _manager = _endpoint.Connect(manager, new ConnectOptions(EntityType.Manager, PeerPolicy.Lossy, () => login, _managerEvents));
        await _managerEvents.Ready.WaitAsync(ReplyTimeout);
        _manager.Send(new MMgrOpen($"{Id}", "", false, null, null, null, null));
        return await configured.Task.WaitAsync(ReplyTimeout);
    }

    public void LeaveManager()
    {
        _manager?.Close("the manager was stopped");
        _manager = null;
        _managerEvents = null;
    }

    public void SendToManager(Message message)
    {
        if (!_manager!.Send(message) && !_managerEvents!.IsClosed)
        {
            _manager.Abort("the manager does not read its reports");
        }
    }

    public ValueTask DisposeAsync() => _endpoint.DisposeAsync();

    private Task SendAndAwaitMapAsync(Message request)
    {
        var map = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        _nextMap = map;
        _monitor!.Send(request);
        return map.Task.WaitAsync(ReplyTimeout);
    }

    private async Task CommandAsync(string command)
    {
        var reply = new TaskCompletionSource<MMonCommandAck>(TaskCreationOptions.RunContinuationsAsynchronously);
        var id = Interlocked.Increment(ref _lastCommand);
        _commands[id] = reply;
        _monitor!.Send(new MMonCommand(0, _fsid, [command]), id);
        var ack = await reply.Task.WaitAsync(ReplyTimeout);
        if (ack.Result != 0)
        {
            throw new InvalidOperationException($"{command} failed with {ack.Result}: {ack.Status}");
        }
    }

    private void OnMonitorMessage(IncomingMessage message)
    {
        switch ((MessageType)message.Header.Type)
        {
            case MessageType.MonCommandAck when _commands.TryRemove(message.Header.TransactionId, out var reply):
                reply.SetResult((MMonCommandAck)message.Decode());
                break;
            case MessageType.OsdMap:
                _nextMap?.TrySetResult();
                break;
            case MessageType.OsdPgCreate2:
                var request = (MOSDPGCreate2)message.Decode();
                _ = AcknowledgeAsync(request.Epoch, [.. request.Pgs.Keys.Select(static id => id.Pg).Where(_created.Add)]);
                break;
        }
    }

    /// <summary>Peering takes 1 to 6 s, so the acknowledgements of a pool do not arrive together.</summary>
    private async Task AcknowledgeAsync(uint epoch, PgId[] pgs)
    {
        await Task.Delay(TimeSpan.FromSeconds(1 + (5 * new Random(Id).NextDouble())));
        foreach (var pg in pgs)
        {
            _monitor?.Send(new MOSDPGCreated(epoch, pg));
        }
    }
}
