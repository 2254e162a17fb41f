using MgrPlatform.Monitor.Services;
using MgrPlatform.Monitor.Sessions;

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

    private Queue<Entry> _blocked = [];
    private Queue<Entry> _ready = [];
    private long _size;

    public int Count => _blocked.Count + _ready.Count;

    public bool HasReady => _ready.Count > 0;

    /// <param name="busyService">The service whose commit the request waits for, if known.</param>
    public void Block(MonitorOperation operation, PaxosService? busyService = null) => Add(_blocked, new Entry(operation, busyService));

    public void Defer(MonitorOperation operation) => Add(_ready, new Entry(operation, null));

    /// <summary>
    /// Makes all blocked requests ready. They go to the front, because a client's blocked requests are older than its ready ones.
    /// </summary>
    public void Unblock()
    {
        if (_blocked.Count == 0)
        {
            return;
        }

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
            if (!hasRoom || (monitor.IsLeader && entry.BusyService is { IsWriteable: false }))
            {
                _blocked.Enqueue(entry);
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

        _blocked = new(_blocked.Where(entry => !ReferenceEquals(entry.Operation.Session, session)));
        _ready = new(_ready.Where(entry => !ReferenceEquals(entry.Operation.Session, session)));
        _size = _blocked.Concat(_ready).Sum(static entry => (long)entry.Operation.Size);
        session.Waiting = 0;
    }

    private void Add(Queue<Entry> queue, Entry entry)
    {
        var operation = entry.Operation;
        if (operation.Route is null && (Count >= Limit || _size >= SizeLimit || operation.Session.Waiting >= SessionLimit))
        {
            monitor.Close(operation.Session, "too many requests are waiting for a quorum");
            return;
        }

        _size += operation.Size;
        operation.Session.Waiting++;
        queue.Enqueue(entry);
    }

    private readonly record struct Entry(MonitorOperation Operation, PaxosService? BusyService);
}
