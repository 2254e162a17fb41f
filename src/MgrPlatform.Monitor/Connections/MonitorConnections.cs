using System.Collections.Concurrent;
using System.Security.Cryptography;
using System.Threading.Channels;
using MgrPlatform.Messenger;
using MgrPlatform.Messenger.Protocol;
using MgrPlatform.Monitor.Configuration;
using MgrPlatform.Monitor.Events;
using MgrPlatform.Wire.Messages;
using MgrPlatform.Wire.Messages.Quorum;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Connections;

/// <summary>
/// A monitor's connections to clients and to other monitors. Each incoming message becomes an input of the loop, and those from
/// monitors have priority. A connection is not read while its input queue is full. A client that stops reading its messages is
/// disconnected.
/// </summary>
internal sealed class MonitorConnections(
    ChannelWriter<MonitorInput> inputs, ClientInbox inbox, PeerKeys peers, Func<UTime> now) : IPeerHandler
{
    private const ushort HighPriority = 196;
    private const long MaxUnsentToManager = 1024L * 1024 * 1024;
    private const long CongestedAt = 1024 * 1024;
    private static readonly EntityName Monitors = new(EntityType.Monitor, "");

    private readonly ConcurrentDictionary<long, PeerConnection> _clients = [];
    private readonly ConcurrentDictionary<string, PeerConnection> _monitors = [];
    private readonly HashSet<PeerConnection> _queued = [];
    private readonly FullMapCache _fullMaps = new();
    private readonly Dictionary<string, RequestLane> _lanes = [];
    private MessengerEndpoint? _endpoint;
    private long _last;

    /// <summary>
    /// True if messages are waiting for space on a connection to another monitor. <see cref="Flush"/> must then be called again
    /// soon.
    /// </summary>
    public bool HasUnsent => _lanes.Count > 0;

    /// <summary>Sets the endpoint. Must be called before any connection is opened or accepted.</summary>
    public void Use(MessengerEndpoint endpoint) => _endpoint = endpoint;

    public bool IsCongested(long client) => _clients.TryGetValue(client, out var connection) && connection.UnsentBytes >= CongestedAt;

    public void Send(MonitorEffect.Send effect)
    {
        if (!_clients.TryGetValue(effect.Connection, out var connection) || connection.Tag is not ClientLane lane)
        {
            return;
        }

        var unsent = connection.UnsentBytes;
        if (!Queue(connection, effect.Message, effect.TransactionId)
            && !(unsent < Allowance(connection, lane) && connection.SendOverByteLimit(effect.Message, effect.TransactionId)))
        {
            connection.CutOff("the peer is not reading its messages");
        }
        else if (unsent < CongestedAt)
        {
            lane.AdmittedBytes = connection.UnsentBytes;
        }
    }

    public void Send(MonitorEffect.SendToMonitor effect)
    {
        if (effect.Message is MForward or MRoute)
        {
            if (!_lanes.TryGetValue(effect.Address, out var lane))
            {
                _lanes[effect.Address] = lane = new RequestLane();
            }

            lane.Add(effect.Message);
        }
        else if (FindMonitor(effect.Address) is { } connection)
        {
            Queue(connection, effect.Message, 0);
        }
    }

    /// <summary>
    /// Sends to a monitor that is already connected. Unlike the other send methods, this may be called from any thread.
    /// </summary>
    public void SendIfConnected(string monitor, Message message)
    {
        if (_monitors.TryGetValue(monitor, out var connection) && connection.IsReady)
        {
            connection.Queue(message, 0, HighPriority);
            connection.Flush();
        }
    }

    /// <summary>Discards the unsent forwarded requests and replies after an election. Peons resend their requests then.</summary>
    public void DiscardUnsent() => _lanes.Clear();

    /// <summary>Sends the messages that were queued since the last call.</summary>
    public void Flush()
    {
        foreach (var (address, lane) in _lanes)
        {
            var peer = FindMonitor(address);
            if (peer is not null)
            {
                lane.Drain(peer.Held, message => Queue(peer, message, 0));
            }

            if (peer is null || lane.IsEmpty)
            {
                _lanes.Remove(address);
            }
        }

        foreach (var connection in _queued)
        {
            connection.Flush();
        }

        _queued.Clear();
    }

    public void Close(long client, string reason)
    {
        if (_clients.TryGetValue(client, out var connection))
        {
            connection.Close(reason);
        }
    }

    /// <summary>This may be called from any thread.</summary>
    public void CloseClients(string reason)
    {
        foreach (var connection in _clients.Values)
        {
            connection.Abort(reason);
        }
    }

    public void DropMonitors()
    {
        foreach (var (address, connection) in _monitors)
        {
            _monitors.TryRemove(new(address, connection));
            connection.Abort("this monitor's rank changed");
        }
    }

    /// <summary>Queues an input that has priority over client messages. The input is discarded if the loop has stopped.</summary>
    public async ValueTask PostAsync(MonitorInput input)
    {
        while (await inputs.WaitToWriteAsync())
        {
            if (inputs.TryWrite(input))
            {
                return;
            }
        }
    }

    public ValueTask OnReadyAsync(PeerConnection connection)
    {
        var peer = connection.Peer!;
        if (connection.Tag is string)
        {
            return ValueTask.CompletedTask;
        }

        // Deployment tools run a CLI with the monitors' key ('ceph -n mon.'). It connects as a client and gets a client's session.
        if (peer.Type == EntityType.Monitor && peer.Identity is { } identity && identity.Name == Monitors)
        {
            var address = peer.Addresses.ToString();
            connection.Tag = address;
            Register(address, connection);
            return ValueTask.CompletedTask;
        }

        var lane = new ClientLane(Interlocked.Increment(ref _last));
        connection.Tag = lane;
        _clients[lane.Id] = connection;
        inbox.Post(lane, new MonitorInput.ClientReady(lane.Id, peer, peer.SocketAddress));
        return ValueTask.CompletedTask;
    }

    public ValueTask OnMessageAsync(PeerConnection connection, IncomingMessage message)
    {
        var decoded = MessageCodec.Decode(message.Header, message.Front, message.Middle, message.Data);
        var size = message.Front.Length + message.Middle.Length + message.Data.Length;
        return connection.Tag switch
        {
            string address => PostAsync(new MonitorInput.MonitorMessage(address, decoded)),
            ClientLane lane => inbox.PostAsync(
                lane, new MonitorInput.ClientMessage(lane.Id, decoded, message.Header.TransactionId) { Size = size }, size),
            _ => ValueTask.CompletedTask,
        };
    }

    public void OnBatchDelivered() => inbox.Wake();

    /// <summary>
    /// A refused connection is the quickest sign that a monitor's process has exited. A monitor that loses a connection therefore
    /// reconnects, even if the peer had opened it.
    /// </summary>
    public ValueTask OnInterruptedAsync(PeerConnection connection, CloseReason reason)
    {
        if (reason.Kind == CloseKind.ConnectionRefused)
        {
            return LostAsync(connection);
        }

        try
        {
            if (connection.Tag is string address)
            {
                Connect(address);
            }
        }
        catch (ObjectDisposedException)
        {
            // The monitor is stopping and needs no new connections.
        }

        return ValueTask.CompletedTask;
    }

    public ValueTask OnSessionLostAsync(PeerConnection connection) => LostAsync(connection);

    public async ValueTask OnClosedAsync(PeerConnection connection, CloseReason reason)
    {
        switch (connection.Tag)
        {
            case string address:
                _monitors.TryRemove(new(address, connection));
                await PostAsync(new MonitorInput.MonitorLost(address));
                break;
            case ClientLane lane when _clients.TryRemove(lane.Id, out _):
                inbox.Post(lane, new MonitorInput.ClientClosed(lane.Id));
                break;
        }
    }

    private PeerConnection? FindMonitor(string address) => _monitors.GetValueOrDefault(address) ?? Connect(address);

    /// <summary>
    /// Connects to a monitor, or takes over a connection that the peer opened, so that this side reconnects it from now on. Returns
    /// null if the address is not a valid v2 address.
    /// </summary>
    private PeerConnection? Connect(string address)
    {
        if (!EntityAddressParser.TryParse(address, EntityAddressType.Msgr2, out EntityAddressVector? target) || target.Msgr2 is null)
        {
            return null;
        }

        var connection = _endpoint!.Connect(
            target,
            new ConnectOptions(
                EntityType.Monitor, PeerPolicy.Lossless, () => peers.Authenticator(now(), RandomNumberGenerator.Fill), this)
            {
                PeerName = Monitors,
                Tag = address,
            });
        connection.Tag ??= address;
        Register(address, connection);
        return connection;
    }

    /// <summary>
    /// Registers the connection, and closes any other one to the same v2 port. Two sessions whose addresses differ only in the v1
    /// part would otherwise replace each other indefinitely.
    /// </summary>
    private void Register(string address, PeerConnection connection)
    {
        _monitors[address] = connection;
        foreach (var other in _monitors.Where(other => other.Value != connection && MonitorAddresses.HaveSameEndpoint(other.Key, address)))
        {
            _monitors.TryRemove(other);
            other.Value.Abort("the peer monitor's addresses changed");
        }
    }

    /// <summary>
    /// Below this many unsent bytes, a client may exceed the outbox's limit. A client that keeps up gets one message of any size, such
    /// as all keys of a prefix, which the protocol cannot split. A manager gets several, because its updates are never deferred.
    /// </summary>
    private static long Allowance(PeerConnection connection, ClientLane lane) =>
        connection.Peer?.Identity?.Name.Type == EntityType.Manager ? MaxUnsentToManager : lane.AdmittedBytes + CongestedAt;

    private bool Queue(PeerConnection connection, Message message, ulong transactionId)
    {
        _queued.Add(connection);
        if (connection.Peer is { } peer && _fullMaps.Encode(message, peer.Features) is { } front)
        {
            var (type, version, oldestReader) = message.Kind;
            return connection.Send(
                new OutgoingMessage((ushort)type, version, oldestReader, front, default, default, transactionId, HighPriority));
        }

        return connection.Queue(message, transactionId, HighPriority);
    }

    private ValueTask LostAsync(PeerConnection connection) =>
        connection.Tag is string address ? PostAsync(new MonitorInput.MonitorLost(address)) : ValueTask.CompletedTask;
}
