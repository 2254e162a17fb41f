using MgrPlatform.Client.Monitors;
using MgrPlatform.Monitor.Tests.Harness;
using MgrPlatform.Wire.Messages;
using MgrPlatform.Wire.Messages.Commands;

namespace MgrPlatform.Manager.Tests.Simulation;

/// <summary>
/// A connection to a monitor, with random delays. Messages keep their order, except that the acknowledgment of a write can overtake
/// echoes or fall behind them.
/// </summary>
internal sealed class SimulatedLink(TermSimulation world, int number, TestClient session)
{
    private readonly Queue<(TimeSpan Due, MonitorClientEffect.Send Send)> _toMonitor = [];
    private readonly PriorityQueue<MonitorClientInput.Received, (TimeSpan Due, long Order)> _toManager = new();
    private readonly HashSet<ulong> _writes = [];
    private TimeSpan _lastDue;
    private long _order;

    public int Number => number;

    public TestClient Session => session;

    /// <summary>The manager has lost the connection. What it has already sent still arrives.</summary>
    public bool IsAbandoned { get; set; }

    public TimeSpan StalledUntil { get; set; }

    public void SendToMonitor(MonitorClientEffect.Send send)
    {
        if (send.Message is MMonCommand command && command.Command[0].Contains("config-key set", StringComparison.Ordinal))
        {
            _writes.Add(send.TransactionId);
        }

        _toMonitor.Enqueue((world.Now + Delay(), send));
    }

    public void SendToManager(Message message, ulong transaction)
    {
        var due = world.Now + Delay();
        if (!_writes.Remove(transaction))
        {
            due = _lastDue = due > _lastDue ? due : _lastDue;
        }

        _toManager.Enqueue(new MonitorClientInput.Received(number, transaction, message), (due, _order++));
    }

    public void DeliverToMonitor()
    {
        while (session.IsOpen && world.Now >= StalledUntil && _toMonitor.TryPeek(out var next) && next.Due <= world.Now)
        {
            session.Send(_toMonitor.Dequeue().Send.Message, next.Send.TransactionId);
        }

        if (session.IsOpen && IsAbandoned && _toMonitor.Count == 0)
        {
            session.IsOpen = false;
            session.Close();
        }
    }

    public MonitorClientInput.Received? TakeForManager() =>
        world.Now >= StalledUntil && _toManager.TryPeek(out _, out var next) && next.Due <= world.Now ? _toManager.Dequeue() : null;

    private TimeSpan Delay() => world.UpTo(world.Random.Next(12) == 0 ? 0.6 : 0.04);
}
