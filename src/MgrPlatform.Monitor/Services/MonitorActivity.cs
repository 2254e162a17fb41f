using MgrPlatform.Monitor.Sessions;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Services;

/// <summary>Tracks this monitor's commands in flight, its recently completed commands, and its perf counters.</summary>
internal sealed class MonitorActivity
{
    private const int Kept = 20;
    private const int MaxOpen = 10_000;

    // Ceph's mon_op_history_slow_op_threshold.
    private static readonly TimeSpan SlowFrom = TimeSpan.FromSeconds(10);

    private readonly Dictionary<(long Connection, ulong Id), Operation> _open = [];

    public IEnumerable<Operation> Open => _open.Values.OrderBy(static operation => operation.StartedAt.ToTimeSpan());

    public Queue<Operation> Last { get; } = [];

    public Queue<Operation> Slow { get; } = [];

    /// <summary>The perf counters, with Ceph's names.</summary>
    public OrderedDictionary<string, long> Counters { get; } = new()
    {
        ["session_add"] = 0, ["session_rm"] = 0, ["num_elections"] = 0, ["election_win"] = 0, ["election_lose"] = 0,
    };

    /// <param name="prefix">The command's prefix. Its arguments are not recorded, because they may be secrets.</param>
    public void Begin(MonitorOperation operation, string prefix, UTime now)
    {
        if (operation.Session.Connection != 0 && _open.Count < MaxOpen)
        {
            _open.TryAdd((operation.Session.Connection, operation.TransactionId), new Operation(operation.Session.Name, prefix, now));
        }
    }

    public void End(MonitorSession session, ulong transactionId, UTime now)
    {
        if (!_open.Remove((session.Connection, transactionId), out var operation))
        {
            return;
        }

        operation = operation with { Duration = now.ToTimeSpan() - operation.StartedAt.ToTimeSpan() };
        Keep(Last, operation);
        if (operation.Duration >= SlowFrom)
        {
            Keep(Slow, operation);
        }
    }

    public void Leave(MonitorSession session)
    {
        Counters["session_rm"]++;
        foreach (var key in _open.Keys.Where(key => key.Connection == session.Connection))
        {
            _open.Remove(key);
        }
    }

    private static void Keep(Queue<Operation> history, Operation operation)
    {
        history.Enqueue(operation);
        if (history.Count > Kept)
        {
            history.Dequeue();
        }
    }

    internal readonly record struct Operation(EntityName Client, string Prefix, UTime StartedAt, TimeSpan? Duration = null);
}
