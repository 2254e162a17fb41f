using MgrPlatform.Client.Monitors;
using MgrPlatform.Monitor.Events;
using MgrPlatform.Monitor.Services.Mgr;
using MgrPlatform.Monitor.Tests.Harness;
using MgrPlatform.TestKit;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Manager.Tests.Simulation;

/// <summary>
/// Two managers and real monitor cores (three for an even seed, otherwise one) under random faults. Everything runs on one thread and a
/// simulated clock, so a seed always gives the same history. It tests the layer below the module host, which has its own simulation.
/// </summary>
internal sealed class TermSimulation
{
    private static readonly TimeSpan StepTime = TimeSpan.FromMilliseconds(20);
    private static readonly TimeSpan RecoveryTimeout = TimeSpan.FromSeconds(90);

    private readonly List<SimulatedLink> _links = [];
    private readonly SimulatedManager[] _managers;
    private ulong _lastGid = 100_000;

    public TermSimulation(int seed)
    {
        Random = new Random(seed);
        Cluster = new TestQuorum(seed % 2 == 0 ? 3 : 1).Start();
        History = new TermHistory(seed, Cluster);
        Cluster.OnStep = OnMonitorStep;
        _managers = [new SimulatedManager(this, "x", ++_lastGid), new SimulatedManager(this, "y", ++_lastGid)];
    }

    private enum Fault
    {
        Failover,
        Pause,
        Stall,
        Disconnect,
        CommandChange,
        ManagerCrash,
        MonitorCrash,
        Outage,
    }

    /// <summary>An injected bug: changes reach the monitors without their term.</summary>
    public bool OmitsTerms { get; init; }

    public Random Random { get; }

    public TestQuorum Cluster { get; }

    public TermHistory History { get; }

    public ManualTimeProvider Time { get; } = new();

    public TimeSpan Now => Cluster.Elapsed;

    /// <summary>Modules start no more work, so that the copies of the store can be compared.</summary>
    public bool IsWindingDown { get; private set; }

    private SimulatedManager? Active => Array.Find(_managers, manager => manager.Gid == History.Map.ActiveGid);

    public ulong NewGid() => ++_lastGid;

    public TimeSpan UpTo(double seconds) => TimeSpan.FromSeconds(Random.NextDouble() * seconds);

    public Task DelayAsync(double maxSeconds) => Task.Delay(StepTime + UpTo(maxSeconds), Time, CancellationToken.None);

    /// <summary>Each round has three overlapping faults, from which the cluster must recover by itself.</summary>
    public TermHistory Run(int rounds)
    {
        Until(IsTablePublished, "no manager became available");
        for (var round = 0; round < rounds; round++)
        {
            foreach (var fault in Random.GetItems(Enum.GetValues<Fault>(), 3))
            {
                Inject(fault);
                Pass(UpTo(1.2));
            }

            var acknowledged = History.Acknowledgments;
            Until(() => History.Acknowledgments > acknowledged + 5, "writes did not resume");
            Until(IsTablePublished, "the command table did not converge");
        }

        IsWindingDown = true;
        Pass(TimeSpan.FromSeconds(10));
        Until(() => _managers.All(manager => History.IsCurrent(manager.Term.Store)), "the caches did not converge");
        Until(IsTablePublished, "the command table did not converge");
        return History;
    }

    /// <returns>Null if that monitor is not in a quorum.</returns>
    public SimulatedLink? Connect(MonitorClientEffect.Open open, EntityName name, ulong gid)
    {
        var monitor = Cluster.Monitors.Values.Single(one => one.Addresses.Addresses[0].EndPoint!.Equals(open.Address.EndPoint));
        if (!IsServing(monitor))
        {
            return null;
        }

        _links.Add(new SimulatedLink(this, open.Connection, Cluster.Connect(monitor.Name, name.ToString(), "allow profile mgr", gid)));
        return _links[^1];
    }

    private static bool IsServing(TestMonitor monitor) => monitor.IsRunning && monitor.Context.IsInQuorum;

    private bool IsTablePublished() => Active is { HasPublished: true } active
        && Cluster.Monitors.Values.All(monitor => monitor.Service<MgrService>().ManagerCommands.SequenceEqual([active.Command]));

    private void Inject(Fault fault)
    {
        var manager = Active is { } active && Random.Next(4) > 0 ? active : _managers[Random.Next(_managers.Length)];
        History.Note($"{fault} (mgr.{manager.Name})");
        switch (fault)
        {
            case Fault.Failover when Cluster.Monitors.Values.FirstOrDefault(IsServing) is { } monitor:
                Cluster.Connect(monitor.Name).Ask(new { prefix = "mgr fail", who = manager.Name });
                break;
            case Fault.Pause:
                manager.PausedUntil = Now + UpTo(Random.Next(8) == 0 ? 45 : 6);
                break;
            case Fault.Stall when manager.Client.Link is { } link:
                link.StalledUntil = Now + UpTo(8);
                break;
            case Fault.Disconnect:
                manager.Client.Disconnect();
                break;
            case Fault.CommandChange:
                manager.ChangeCommand();
                break;
            case Fault.ManagerCrash:
                Restart(manager);
                break;
            case Fault.MonitorCrash:
                RestartMonitors([Cluster.Monitors.Keys.ElementAt(Random.Next(Cluster.Monitors.Count))], UpTo(3));
                break;
            case Fault.Outage:
                manager.ChangeCommand();
                RestartMonitors([.. Cluster.Monitors.Keys], UpTo(15));
                break;
            default:
                break;
        }
    }

    private void Restart(SimulatedManager manager)
    {
        manager.Client.Disconnect();
        _managers[Array.IndexOf(_managers, manager)] = new SimulatedManager(this, manager.Name, ++_lastGid);
    }

    private void RestartMonitors(List<string> names, TimeSpan downtime)
    {
        _links.FindAll(link => names.Contains(link.Session.Monitor)).ForEach(static link => link.Session.IsOpen = false);
        names.ForEach(Cluster.Kill);
        Pass(downtime);
        names.ForEach(name => Cluster.Restart(name));
    }

    private void OnMonitorStep(TestMonitor monitor, IReadOnlyList<MonitorEffect> effects)
    {
        History.Observe(monitor);
        foreach (var send in effects.OfType<MonitorEffect.Send>())
        {
            var session = monitor.Clients.GetValueOrDefault(send.Connection);
            _links.Find(link => link.Session == session)?.SendToManager(send.Message, send.TransactionId);
        }
    }

    private void Until(Func<bool> condition, string violation)
    {
        var deadline = Now + RecoveryTimeout;
        while (!condition())
        {
            History.Check(Now < deadline, violation);
            Pass(StepTime);
        }
    }

    private void Pass(TimeSpan time)
    {
        for (var end = Now + time; Now < end;)
        {
            _links.RemoveAll(static link => !link.Session.IsOpen);
            _links.ForEach(static link => link.DeliverToMonitor());
            Cluster.Pass(StepTime);
            Time.Advance(StepTime);
            Array.ForEach(_managers, static manager => manager.Step());
        }
    }
}
