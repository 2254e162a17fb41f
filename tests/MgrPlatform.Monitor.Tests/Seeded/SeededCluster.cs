using System.Net;
using System.Text;
using MgrPlatform.Messenger.Auth;
using MgrPlatform.Messenger.Protocol;
using MgrPlatform.Monitor.Configuration;
using MgrPlatform.Monitor.Events;
using MgrPlatform.Monitor.Mkfs;
using MgrPlatform.Monitor.Store;
using MgrPlatform.Monitor.Tests.Harness;
using MgrPlatform.Simulation.Clients;
using MgrPlatform.Wire.Cephx;
using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Handshake;
using MgrPlatform.Wire.Messages;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Tests.Seeded;

/// <summary>
/// Whole cores of monitors and their clients in virtual time, from a seed: messages take their time, in order on each connection and
/// in any order between them; connections break and each end hears of it when it does; members are killed, stand still and are cut off. A
/// member that is killed keeps what it wrote, as a process does (what a power failure loses, the simulator of the quorum shows).
/// </summary>
internal sealed class SeededCluster
{
    private readonly Dictionary<(string From, string To), Way> _ways = [];
    private readonly MonitorOptions _options;
    private long _connections;
    private ulong _globalIds = 6000;

    public SeededCluster(int seed, MonitorOptions options, int members = 3)
    {
        Random = new Random(seed);
        _options = options;
        var map = MonitorMkfs.NewMap(TestQuorum.Fsid, KeyType.Aes256k, Wall);
        for (var i = 0; i < members; i++)
        {
            map = MonitorMkfs.Add(map, ((char)('a' + i)).ToString(), TestQuorum.Address(i), Wall);
        }

        var keyring = MonitorMkfs.NewKeyring(KeyType.Aes256k, Wall, Fill);
        foreach (var name in map.Ranks)
        {
            var store = new MemoryMonitorStore();
            store.Apply(new MonitorTransaction()
                .Put(MonitorSeed.Prefix, MonitorSeed.MonMapKey, WireWriter.Encode(map))
                .Put(MonitorSeed.Prefix, MonitorSeed.KeyringKey, Encoding.UTF8.GetBytes(keyring)));
            var monitor = new SeededMonitor(name, map.Monitors[name].Addresses, store);
            Monitors.Add(monitor);
        }

        Monitors.ForEach(Start);
    }

    /// <summary>Starts new monitors on copies of another cluster's stores, at that cluster's time.</summary>
    public SeededCluster(int seed, MonitorOptions options, SeededCluster original)
    {
        Random = new Random(seed);
        _options = options;
        _globalIds = original._globalIds;
        Events.Next(original.Events.Now);
        Monitors.AddRange(original.Monitors.Select(static monitor => monitor.Copy()));
        Monitors.ForEach(Start);
    }

    public EventLine Events { get; } = new();

    /// <summary>Called with the leader's store after each step of a leader.</summary>
    public Action<IMonitorStore>? AfterLeaderStep { get; set; }

    public Random Random { get; }

    public List<SeededMonitor> Monitors { get; } = [];

    public List<HistoryEntry> History { get; } = [];

    /// <summary>What no client may see.</summary>
    public List<string> Errors { get; } = [];

    public SeededMonitor? Leader => Monitors.FirstOrDefault(static monitor => monitor.Life?.Context.IsLeader == true);

    private UTime Wall => UTime.From(new DateTimeOffset(2026, 11, 25, 12, 0, 0, TimeSpan.Zero) + Events.Now);

    private sealed class Way
    {
        public int Blocks { get; set; }

        public int Generation { get; set; }

        public bool HasLost { get; set; }

        public TimeSpan LastArrival { get; set; }
    }

    public long NewConnection() => ++_connections;

    public ulong NewGlobalId() => ++_globalIds;

    public T Pick<T>(IReadOnlyList<T> items) => items[Random.Next(items.Count)];

    public TimeSpan Between(double min, double max) => TimeSpan.FromMilliseconds(min + (Random.NextDouble() * (max - min)));

    public bool Chance(double chance) => Random.NextDouble() < chance;

    public void Run(TimeSpan time)
    {
        var end = Events.Now + time;
        while (Events.Next(end))
        {
        }
    }

    /// <exception cref="ViolationException">The condition is still false after two virtual minutes.</exception>
    public void RunUntil(Func<bool> condition, string expected)
    {
        var end = Events.Now + TimeSpan.FromMinutes(2);
        while (!condition())
        {
            if (!Events.Next(end))
            {
                throw new ViolationException($"timed out waiting for {expected}");
            }
        }
    }

    public void RunUntilFullQuorum() => RunUntil(
        () => Monitors.TrueForAll(monitor => monitor.StillUntil <= Events.Now
            && monitor.Life?.Context is { IsReadable: true, MonMap.Epoch: > 0 } context
            && context.Quorum.Count == Monitors.Count),
        "a quorum of all monitors");

    /// <summary>Runs an action again and again, after a random number of milliseconds.</summary>
    public void Repeat(double min, double max, Action action) => Events.After(Between(min, max), () =>
    {
        action();
        Repeat(min, max, action);
    });

    public void Start(SeededMonitor monitor)
    {
        if (monitor.Life is null)
        {
            monitor.Wake = null;
            monitor.Life = new TestMonitor(monitor.Name, monitor.Addresses, monitor.Store, _options, Fill);
            Give(monitor, new MonitorInput.Started([]));
        }
    }

    /// <summary>SIGKILL.</summary>
    public void Kill(SeededMonitor monitor)
    {
        if (monitor.Life is null)
        {
            return;
        }

        monitor.Life = null;
        monitor.StillUntil = TimeSpan.Zero;
        foreach (var (id, client) in monitor.Clients.ToList())
        {
            Events.After(Between(0.1, 3), () => client.Lost(id));
        }

        monitor.Clients.Clear();
        foreach (var other in Monitors.Where(other => other != monitor))
        {
            Break(monitor, other);
        }
    }

    public void StandStill(SeededMonitor monitor, TimeSpan time)
    {
        // Moving the end of a pause would reorder the messages that wait for it.
        if (monitor.StillUntil < Events.Now)
        {
            monitor.StillUntil = Events.Now + time;
        }
    }

    public void Block(SeededMonitor from, SeededMonitor to) => WayOf(from, to).Blocks++;

    public void Unblock(SeededMonitor from, SeededMonitor to)
    {
        var way = WayOf(from, to);
        way.Blocks--;
        if (way is { Blocks: 0, HasLost: true })
        {
            way.HasLost = false;
            Break(from, to); // Both must learn that something is missing.
        }
    }

    /// <summary>The session of two monitors is over, with all that is on its way.</summary>
    public void Break(SeededMonitor one, SeededMonitor other)
    {
        foreach (var (who, peer) in ((SeededMonitor, SeededMonitor)[])[(one, other), (other, one)])
        {
            WayOf(who, peer).Generation++;
            var life = who.Life;
            Events.After(Between(0.1, Chance(0.1) ? 2000 : 3), () => Give(who, new MonitorInput.MonitorLost(peer.Address), life));
        }
    }

    /// <summary>Gives something to this life of a monitor, when it does not stand still.</summary>
    public void Give(SeededMonitor monitor, MonitorInput input, TestMonitor? life = null)
    {
        life ??= monitor.Life;
        if (life is null || monitor.Life != life)
        {
            return;
        }

        if (monitor.StillUntil > Events.Now)
        {
            Events.At(monitor.StillUntil, () => Give(monitor, input, life));
            return;
        }

        foreach (var effect in life.Step(input, Wall, Events.Now))
        {
            Execute(monitor, life, effect);
        }

        if (life.Context.IsLeader)
        {
            AfterLeaderStep?.Invoke(monitor.Store);
        }

        PlanWake(monitor, life);
    }

    public static EntityAddressVector AddressOf(ulong globalId) =>
        new([new EntityAddress(EntityAddressType.Msgr2, (uint)globalId, new IPEndPoint(IPAddress.Loopback, 6800))]);

    /// <summary>A client or daemon has authenticated.</summary>
    public void Accept(SeededMonitor monitor, long id, ISeededPeer client)
    {
        monitor.Clients[id] = client;
        var address = AddressOf(client.GlobalId);
        var identity = new AuthenticatedPeer(client.Name, client.GlobalId, AllowAll: false, "allow *");
        var peer = new PeerEntity(client.Name.Type, address, Features.Default, -1, ConnectionMode.Secure, identity);
        Give(monitor, new MonitorInput.ClientReady(id, peer, address.Legacy));
    }

    /// <summary>A client closes its connection. The monitor may notice that late.</summary>
    public void Disconnect(SeededMonitor monitor, long id)
    {
        var life = monitor.Life;
        Events.After(Between(0.1, Chance(0.2) ? 3000 : 3), () =>
        {
            if (monitor.Life == life && monitor.Clients.Remove(id))
            {
                Give(monitor, new MonitorInput.ClientClosed(id), life);
            }
        });
    }

    private static Message Copy(Message message, Features features) => MessageCodec.Decode(
        message.Kind.Type, message.Kind.Version, message.Kind.OldestReader, MessageCodec.EncodeFront(message, features), default,
        message.EncodeData(features));

    private void Execute(SeededMonitor monitor, TestMonitor life, MonitorEffect effect)
    {
        switch (effect)
        {
            case MonitorEffect.Send send when monitor.Clients.TryGetValue(send.Connection, out var client):
                client.Expect(send.Connection, Copy(send.Message, send.Features), send.TransactionId);
                break;
            case MonitorEffect.SendToMonitor send:
                Send(monitor, Monitors.First(other => other.Address == send.Address), send.Message);
                break;
            case MonitorEffect.Close close when monitor.Clients.Remove(close.Connection, out var closed):
                Events.After(Between(0.1, 3), () => closed.Lost(close.Connection));
                Events.After(Between(0.1, 3), () => Give(monitor, new MonitorInput.ClientClosed(close.Connection), life));
                break;
            case MonitorEffect.Sync sync:
                Events.After(Between(0.2, Chance(0.02) ? 300 : 4), () => Give(monitor, new MonitorInput.Stored(sync.Number), life));
                break;
            case MonitorEffect.Exit exit:
                Errors.Add($"mon.{monitor.Name} left: {exit.Reason}");
                Kill(monitor);
                break;
            default:
                life.Keep(effect);
                break;
        }
    }

    private void Send(SeededMonitor from, SeededMonitor to, Message message)
    {
        var way = WayOf(from, to);
        if (way.Blocks > 0)
        {
            way.HasLost = true;
            return;
        }

        var copy = Copy(message, Features.Default);
        var generation = way.Generation;
        way.LastArrival = Later(way.LastArrival, Events.Now + Between(0.1, Chance(0.02) ? 100 : 5));
        Events.At(way.LastArrival, () =>
        {
            if (way.Generation == generation)
            {
                Give(to, new MonitorInput.MonitorMessage(from.Address, copy));
            }
        });
    }

    private void PlanWake(SeededMonitor monitor, TestMonitor life)
    {
        if (monitor.Life != life || life.Timers.Next is not { } next || (monitor.Wake is { } planned && planned <= next))
        {
            return;
        }

        monitor.Wake = next;
        Events.At(next, () => OnWake(monitor, life));
    }

    private void OnWake(SeededMonitor monitor, TestMonitor life)
    {
        if (monitor.Life != life)
        {
            return;
        }

        if (monitor.StillUntil > Events.Now)
        {
            Events.At(monitor.StillUntil, () => OnWake(monitor, life));
            return;
        }

        monitor.Wake = null;
        while (monitor.Life == life && life.Timers.Take(Events.Now) is { } due)
        {
            Give(monitor, due, life);
        }

        PlanWake(monitor, life);
    }

    private static TimeSpan Later(TimeSpan last, TimeSpan wanted) => wanted > last ? wanted : last + TimeSpan.FromTicks(1);

    private Way WayOf(SeededMonitor from, SeededMonitor to)
    {
        if (!_ways.TryGetValue((from.Name, to.Name), out var way))
        {
            _ways[(from.Name, to.Name)] = way = new Way();
        }

        return way;
    }

    private void Fill(Span<byte> bytes) => Random.NextBytes(bytes);
}
