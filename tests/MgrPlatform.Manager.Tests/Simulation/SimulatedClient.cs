using MgrPlatform.Client.Monitors;
using MgrPlatform.Commands;
using MgrPlatform.Messenger;
using MgrPlatform.Wire.Handshake;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Manager.Tests.Simulation;

/// <summary>Drives a <see cref="MonitorClientMachine"/> over simulated links, in place of <see cref="MonitorClient"/>.</summary>
internal sealed class SimulatedClient
{
    private readonly TermSimulation _world;
    private readonly EntityName _name;
    private readonly Action<MonitorEvent> _listener;
    private readonly MonitorClientMachine _machine;
    private readonly Queue<MonitorClientInput> _inputs = [];
    private readonly Dictionary<ulong, TaskCompletionSource<CommandResult>> _replies = [];
    private ulong _gid;
    private ulong _nextGid;
    private ulong _lastId;

    public SimulatedClient(TermSimulation world, string name, ulong gid, Action<MonitorEvent> listener)
    {
        (_world, _name, _gid, _listener) = (world, new EntityName(EntityType.Manager, name), gid, listener);
        var options = new MonitorClientOptions
        {
            Name = _name,
            Seeds = [.. world.Cluster.Monitors.Values.Select(static monitor => monitor.Addresses.Addresses[0])],
            Methods = [AuthMethod.None],
            Subscriptions = ["mgrmap"],
            HuntParallel = 1,
        };
        _machine = new MonitorClientMachine(options, EntityAddressVector.Empty, world.Random.NextBytes);
        Post(new MonitorClientInput.Started());
    }

    public SimulatedLink? Link { get; private set; }

    public void Post(MonitorClientInput input) => _inputs.Enqueue(input);

    public void RenewGlobalId(ulong gid)
    {
        _nextGid = gid;
        Post(new MonitorClientInput.NewGlobalIdWanted());
    }

    public Task<CommandResult> CommandAsync(string command)
    {
        var reply = _replies[++_lastId] = new TaskCompletionSource<CommandResult>();
        Post(new MonitorClientInput.CommandGiven(_lastId, command, default, TimeSpan.MaxValue));
        return reply.Task;
    }

    public void Disconnect()
    {
        if (Link is { } link)
        {
            (link.IsAbandoned, Link) = (true, null);
            Post(new MonitorClientInput.ConnectionClosed(link.Number, new CloseReason(CloseKind.Reset, "connection reset")));
        }
    }

    public void Step(SimulatedThread thread)
    {
        if (Link is { Session.IsOpen: false })
        {
            Disconnect();
        }

        if (_machine.NextWake <= _world.Now)
        {
            Post(new MonitorClientInput.TimePassed());
        }

        while ((_inputs.TryDequeue(out var posted) ? posted : Link?.TakeForManager()) is { } input)
        {
            if (input is MonitorClientInput.NewGlobalIdWanted)
            {
                _gid = _nextGid;
            }

            List<MonitorClientEffect> effects = [];
            _machine.Step(new Moment(_world.Now, _world.Cluster.Wall), input, effects);
            thread.Run(() => effects.ForEach(Execute));
        }
    }

    private void Execute(MonitorClientEffect effect)
    {
        switch (effect)
        {
            case MonitorClientEffect.Open open:
                Link = _world.Connect(open, _name, _gid);
                Post(Link is null
                    ? new MonitorClientInput.ConnectionClosed(open.Connection, new CloseReason(CloseKind.ConnectionRefused, "no quorum"))
                    : new MonitorClientInput.ConnectionOpened(open.Connection, _gid, null));
                break;
            case MonitorClientEffect.Close close when close.Connection == Link?.Number:
                Disconnect();
                break;
            case MonitorClientEffect.Send send when send.Connection == Link?.Number:
                Link.SendToMonitor(send);
                break;
            case MonitorClientEffect.Replied replied when _replies.Remove(replied.Id, out var reply):
                reply.SetResult(replied.Result);
                break;
            case MonitorClientEffect.Happened happened:
                _listener(happened.Event);
                break;
            default:
                break;
        }
    }
}
