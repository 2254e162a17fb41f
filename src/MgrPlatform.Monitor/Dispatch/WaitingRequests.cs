using MgrPlatform.Monitor.Services;
using MgrPlatform.Monitor.Sessions;
using MgrPlatform.Wire.Messages.Commands;

namespace MgrPlatform.Monitor.Dispatch;

/// <summary>
/// The requests that could not be served on arrival, in arrival order. A <em>blocked</em> request waits for a quorum change or a
/// commit. A <em>ready</em> request only waits for a step that has time for it.
/// </summary>
internal sealed class WaitingRequests(MonitorContext monitor)
{
    // These limits apply to this monitor's own clients. The forwarding monitor limits forwarded requests.
    private const int Limit = 50_000;
    private const long SizeLimit = 256 * 1024 * 1024;

    /// <summary>A client with more outstanding requests is disconnected, so that it cannot fill the queue for other clients.</summary>
    public const int SessionLimit = 5000;

    private readonly HashSet<(ulong Client, PaxosService Service)> _blockedWriters = [];
    private Queue<Entry> _blocked = [];
    private Queue<Entry> _ready = [];
    private long _size;
    private long _lastBlockedArrival;
    private bool _isOutOfOrder;

    public int Count => _blocked.Count + _ready.Count;

    public bool HasReady => _ready.Count > 0;

    /// <summary>Whether a command of this request's client is blocked on its way to this service.</summary>
    public bool HasBlockedCommand(MonitorOperation operation, PaxosService service) =>
        _blockedWriters.Contains((operation.Session.GlobalId, service));

    /// <param name="service">The service that the request writes to, if any. The request cannot run until that is writeable.</param>
    public void Block(MonitorOperation operation, PaxosService? service = null)
    {
        if (TryAdmit(operation))
        {
            Block(new Entry(operation, service));
        }
    }

    public void Defer(MonitorOperation operation)
    {
        if (TryAdmit(operation))
        {
            _ready.Enqueue(new Entry(operation, null));
        }
    }

    /// <summary>
    /// Makes all blocked requests ready. They go to the front, because a client's blocked requests are older than its ready ones.
    /// </summary>
    public void Unblock()
    {
        if (_blocked.Count == 0)
        {
            return;
        }

        // The requests of a failed proposal, or of a former leader, are blocked after newer ones.
        if (_isOutOfOrder)
        {
            _blocked = new(_blocked.OrderBy(static entry => entry.Operation.Arrival));
        }

        _isOutOfOrder = false;
        _lastBlockedArrival = 0;
        _blockedWriters.Clear();
        while (_ready.TryDequeue(out var entry))
        {
            _blocked.Enqueue(entry);
        }

        (_ready, _blocked) = (_blocked, _ready);
    }

    /// <summary>Returns the next ready request. Requests that still cannot run are blocked again without being parsed.</summary>
    /// <param name="hasRoom">Whether the next proposal can take more changes.</param>
    public MonitorOperation? Take(bool hasRoom)
    {
        while (_ready.TryDequeue(out var entry))
        {
            if (!hasRoom || (monitor.IsLeader && entry.Service is { IsWriteable: false }))
            {
                Block(entry);
                continue;
            }

            _size -= entry.Operation.Size;
            entry.Operation.Session.Waiting--;
            return entry.Operation;
        }

        return null;
    }

    public void Drop(MonitorSession session)
    {
        if (session.Waiting == 0)
        {
            return;
        }

        var others = _blocked.Where(entry => !ReferenceEquals(entry.Operation.Session, session)).ToList();
        _blocked.Clear();
        _blockedWriters.Clear();
        _lastBlockedArrival = 0;
        others.ForEach(Block);
        _ready = new(_ready.Where(entry => !ReferenceEquals(entry.Operation.Session, session)));
        _size = _blocked.Concat(_ready).Sum(static entry => (long)entry.Operation.Size);
        session.Waiting = 0;
    }

    private void Block(Entry entry)
    {
        var operation = entry.Operation;
        _isOutOfOrder |= operation.Arrival < _lastBlockedArrival;
        _lastBlockedArrival = operation.Arrival;
        if (entry.Service is { } service && operation.Message is MMonCommand)
        {
            _blockedWriters.Add((operation.Session.GlobalId, service));
        }

        _blocked.Enqueue(entry);
    }

    private bool TryAdmit(MonitorOperation operation)
    {
        if (operation.Route is null && (Count >= Limit || _size >= SizeLimit || operation.Session.Waiting >= SessionLimit))
        {
            monitor.Close(operation.Session, "too many requests are waiting for a quorum");
            return false;
        }

        _size += operation.Size;
        operation.Session.Waiting++;
        return true;
    }

    private readonly record struct Entry(MonitorOperation Operation, PaxosService? Service);
}
