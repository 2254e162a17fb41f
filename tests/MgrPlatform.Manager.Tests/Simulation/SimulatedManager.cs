using System.Net;
using System.Text.Json.Nodes;
using MgrPlatform.Client.Monitors;
using MgrPlatform.Manager.Hosting;
using MgrPlatform.Manager.Role;
using MgrPlatform.Manager.Term;
using MgrPlatform.Manager.Tests.Role;
using MgrPlatform.Monitor.Tests.Harness;
using MgrPlatform.Wire.Maps.Mgr;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Manager.Tests.Simulation;

/// <summary>One manager process. It drives a <see cref="RoleMachine"/> in place of <see cref="ManagerDaemon"/>.</summary>
internal sealed class SimulatedManager
{
    private static readonly TimeSpan TickInterval = TimeSpan.FromMilliseconds(250);

    private readonly TermSimulation _world;
    private readonly RoleMachine _role;
    private readonly ulong _firstGid;
    private MgrMap _map = new();
    private int _commandVersion;

    public SimulatedManager(TermSimulation world, string name, ulong gid)
    {
        (_world, Name, Gid) = (world, name, gid);
        _firstGid = gid;
        _role = new RoleMachine(new RoleOptions(), name, TestQuorum.Fsid);
        Client = new SimulatedClient(world, name, gid, Follow);
        Term = new SimulatedTerm(world, this);
        Post(new RoleInput.Described(new Dictionary<string, string> { ["hostname"] = name }));
        Post(new RoleInput.MonitorsKnown(TakeTables: true));
        Post(new RoleInput.CommandsChanged([Command]));
        Thread.Start(TickAsync);
        Thread.Start(CheckTableAsync);
    }

    public string Name { get; }

    public ulong Gid { get; private set; }

    public SimulatedThread Thread { get; } = new();

    public SimulatedClient Client { get; }

    public SimulatedTerm Term { get; private set; }

    public TimeSpan PausedUntil { get; set; }

    /// <summary>The module's only command, which differs on each manager and after each change.</summary>
    public MonCommand Command => RoleScene.Command($"module {Name}{_firstGid} v{_commandVersion}");

    public bool HasPublished => _role.HasPublished([Command]);

    /// <summary>After a pause, the modules continue before the manager has read its socket.</summary>
    public void Step()
    {
        if (_world.Now >= PausedUntil)
        {
            Thread.Run(static () => { });
            Client.Step(Thread);
        }
    }

    public void ChangeCommand() => Thread.Start(async () =>
    {
        await _world.DelayAsync(1);
        _commandVersion++;
        Post(new RoleInput.CommandsChanged([Command]));
    });

    public async Task<MgrMap> ReadMapAsync()
    {
        var reply = await Client.CommandAsync("""{"prefix":"mgr stat","format":"json"}""");
        var epoch = JsonNode.Parse(reply.Output.Span)!["epoch"]!.GetValue<uint>();
        while (_map.Epoch < epoch)
        {
            await _world.DelayAsync(0.02);
        }

        return _map;
    }

    private void Follow(MonitorEvent happened)
    {
        Term.Follow(happened);
        if (happened is MonitorEvent.MgrMapChanged changed)
        {
            _map = changed.Map;
            Post(new RoleInput.MapChanged(_map));
        }
        else if (happened is MonitorEvent.SessionOpened opened)
        {
            Post(new RoleInput.Identified(opened.GlobalId));
        }
    }

    private void Post(RoleInput input) => Thread.Run(() =>
    {
        List<RoleEffect> effects = [];
        _role.Step(input, _world.Now, effects);
        effects.ForEach(effect => Thread.Start(() => ExecuteAsync(effect)));
    });

    private async Task ExecuteAsync(RoleEffect effect)
    {
        switch (effect)
        {
            case RoleEffect.Send send:
                Client.Post(new MonitorClientInput.MessageGiven(send.Beacon, ReplacesEarlier: true));
                break;
            case RoleEffect.Start start:
                if (await Term.StartAsync(start.Map))
                {
                    // Each term listens with a new nonce.
                    var address = new EntityAddress(EntityAddressType.Msgr2, start.Map.Epoch, new IPEndPoint(IPAddress.Loopback, 6800));
                    Post(new RoleInput.Started(new EntityAddressVector([address])));
                    Post(new RoleInput.Settled());
                }

                break;
            case RoleEffect.Stop:
                await Term.StopAsync();
                Term = new SimulatedTerm(_world, this);
                Post(new RoleInput.Stopped());
                break;
            case RoleEffect.RenewGlobalId:
                Gid = _world.NewGid();
                Client.RenewGlobalId(Gid);
                break;
            default:
                break;
        }
    }

    private async Task TickAsync()
    {
        while (true)
        {
            await Task.Delay(TickInterval, _world.Time, CancellationToken.None);
            Post(new RoleInput.Tick());
        }
    }

    private async Task CheckTableAsync()
    {
        while (true)
        {
            await Task.Delay(TickInterval, _world.Time, CancellationToken.None);
            if (_role.HasUnconfirmedTable)
            {
                var epoch = _role.MapEpoch;
                var reply = await Client.CommandAsync(MetadataQuery.Command("mgr", Name).ToJsonString());
                foreach (var (_, metadata) in MetadataQuery.Read("mgr", Name, reply.Output))
                {
                    Post(new RoleInput.MetadataStored(metadata, epoch));
                }
            }
        }
    }
}
