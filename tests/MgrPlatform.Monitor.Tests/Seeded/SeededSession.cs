using MgrPlatform.Monitor.Events;
using MgrPlatform.Wire.Messages;
using MgrPlatform.Wire.Messages.Commands;
using MgrPlatform.Wire.Messages.Mon;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Tests.Seeded;

/// <summary>
/// A monitor session with any number of requests in flight. Like Ceph's MonClient, it moves to another monitor when its connection
/// fails or stays silent, and resends the unanswered requests in order.
/// </summary>
internal sealed class SeededSession(SeededCluster cluster, EntityName name, ulong globalId) : ISeededPeer
{
    private static readonly TimeSpan ReplyTimeout = TimeSpan.FromSeconds(5);

    private readonly SortedDictionary<ulong, Message> _unanswered = [];
    private readonly Dictionary<ulong, Message> _replies = [];
    private SeededMonitor? _monitor;
    private long _connection;
    private ulong _lastTransaction;
    private TimeSpan _lastArrival;

    public SeededSession(SeededCluster cluster, EntityType type = EntityType.Client, string id = "admin")
        : this(cluster, new EntityName(type, id), cluster.NewGlobalId())
    {
    }

    public EntityName Name => name;

    public ulong GlobalId => globalId;

    public EntityAddressVector Addresses => SeededCluster.AddressOf(globalId);

    public bool IsIdle => _unanswered.Count == 0;

    /// <summary>Sends a message once. It is lost if the connection fails.</summary>
    public void Send(Message message)
    {
        Connect();
        Transmit(message, 0);
    }

    /// <summary>Sends a request without waiting for its reply, and returns its transaction ID.</summary>
    public ulong Start(string request)
    {
        Connect();
        var message = ClientRequests.Parse(request);
        _unanswered[++_lastTransaction] = message;
        Transmit(message, _lastTransaction);
        return _lastTransaction;
    }

    public void Wait() => cluster.RunUntil(() => IsIdle, "the replies to a client");

    public int ResultOf(ulong transaction) =>
        _replies[transaction] is MPoolOpReply reply ? reply.Result : ((MMonCommandAck)_replies[transaction]).Result;

    /// <summary>Runs a command that must succeed, and returns its output.</summary>
    public ReadOnlyMemory<byte> Run(string command)
    {
        var transaction = Start(command);
        Wait();
        var reply = (MMonCommandAck)_replies[transaction];
        ViolationException.Require(reply.Result == 0, $"'{command}' failed: {reply.Status}");
        return reply.Data;
    }

    public void Expect(long connection, Message message, ulong transaction) => cluster.Events.After(cluster.Between(0.05, 3), () =>
    {
        if (connection == _connection && _unanswered.Remove(transaction))
        {
            _replies[transaction] = message;
        }
    });

    public void Lost(long connection)
    {
        if (connection != _connection)
        {
            return;
        }

        _monitor = null;
        _connection = 0;
        if (!IsIdle)
        {
            cluster.Events.After(cluster.Between(1, 200), Connect);
        }
    }

    public void Break()
    {
        if (_monitor is not null)
        {
            cluster.Disconnect(_monitor, _connection);
            Lost(_connection);
        }
    }

    private void Connect()
    {
        if (_monitor is not null)
        {
            return;
        }

        _monitor = cluster.Pick(cluster.Monitors);
        var connection = _connection = cluster.NewConnection();
        if (_monitor.Life is null)
        {
            cluster.Events.After(cluster.Between(0.1, 3), () => Lost(connection));
            return;
        }

        cluster.Accept(_monitor, connection, this);
        foreach (var (transaction, message) in _unanswered)
        {
            Transmit(message, transaction);
        }
    }

    private void Transmit(Message message, ulong transaction)
    {
        if (_monitor is not { Life: { } life } monitor)
        {
            return;
        }

        var connection = _connection;
        var arrival = cluster.Events.Now + cluster.Between(0.05, 3);
        _lastArrival = arrival > _lastArrival ? arrival : _lastArrival;
        var input = new MonitorInput.ClientMessage(connection, message, transaction);
        cluster.Events.At(_lastArrival, () => cluster.Give(monitor, input, life));
        cluster.Events.After(ReplyTimeout, () =>
        {
            if (connection == _connection && _unanswered.ContainsKey(transaction))
            {
                Break();
            }
        });
    }
}
