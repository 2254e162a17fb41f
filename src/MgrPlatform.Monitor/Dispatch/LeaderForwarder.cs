using MgrPlatform.Monitor.Services;
using MgrPlatform.Monitor.Sessions;
using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Messages.Osd;
using MgrPlatform.Wire.Messages.Quorum;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Dispatch;

/// <summary>
/// Forwards client requests to the leader. Each is kept until its reply arrives. After an election all are resent to the new leader, so
/// clients see only a delay. The number in flight is limited, because the leader keeps them all.
/// </summary>
internal sealed class LeaderForwarder(MonitorContext monitor)
{
    /// <summary>Enough for every OSD of a large cluster to wait for the same epoch without delaying other requests.</summary>
    public const int MaxInFlight = 8192;
    private const long MaxBytesInFlight = 32 * 1024 * 1024;

    private readonly SortedDictionary<ulong, PendingRequest> _inFlight = [];
    private readonly Queue<PendingRequest> _queued = [];
    private int _countInFlight;
    private long _bytesInFlight;
    private ulong _lastId;

    public void Forward(MonitorOperation operation)
    {
        if (monitor.LeaderName is null)
        {
            throw new InvalidOperationException("cannot forward the request: there is no leader");
        }

        var session = operation.Session;
        var source = new EntityInstance(session.Type, (long)session.GlobalId);
        var request = EnclosedMessage.Of(operation.Message, operation.TransactionId, source, Features.Default);
        var pending = new PendingRequest(operation, request);
        if (!pending.CountsTowardLimits)
        {
            Send(pending);
            return;
        }

        if (session.Forwarded >= WaitingRequests.SessionLimit)
        {
            monitor.Close(session, "too many requests are waiting for the leader");
            return;
        }

        session.Forwarded++;
        _queued.Enqueue(pending);
        SendNext();
    }

    /// <returns>The operation if this monitor must still send OSD maps to its client; otherwise null.</returns>
    public MonitorOperation? OnRoute(MRoute route)
    {
        if (!_inFlight.Remove(route.ForwardId, out var pending))
        {
            return null; // The request already has its reply, or an election took it back to be sent again.
        }

        if (pending.CountsTowardLimits)
        {
            _countInFlight--;
            _bytesInFlight -= pending.Request.Size;
            pending.Operation.Session.Forwarded--;
            SendNext();
        }

        if (route.SendOsdMapFrom > 0)
        {
            pending.Operation.MapsOwedFrom = route.SendOsdMapFrom;
            return pending.Operation;
        }

        if (route.Reply is null)
        {
            pending.Operation.HasReply = true;
            return null;
        }

        try
        {
            monitor.Reply(pending.Operation, route.Reply.Open());
        }
        catch (WireFormatException error)
        {
            monitor.Close(pending.Operation.Session, $"cannot decode the leader's reply: {error.Message}");
        }

        return null;
    }

    /// <summary>
    /// Removes all pending requests. Returns those whose clients are still connected, so that they can be dispatched again.
    /// </summary>
    public IReadOnlyList<MonitorOperation> TakeAll()
    {
        var all = _inFlight.Values.Concat(_queued).Select(static pending => pending.Operation).ToList();
        _inFlight.Clear();
        _queued.Clear();
        _countInFlight = 0;
        _bytesInFlight = 0;
        foreach (var operation in all)
        {
            operation.Session.Forwarded = 0;
        }

        return [.. all.Where(IsClientConnected)];
    }

    private bool IsClientConnected(MonitorOperation operation) =>
        operation.Session.Connection == 0 || monitor.Find(operation.Session.Connection) is not null;

    private void SendNext()
    {
        while (monitor.LeaderName is not null
            && _countInFlight < MaxInFlight
            && (_countInFlight == 0 || _bytesInFlight < MaxBytesInFlight)
            && _queued.TryDequeue(out var next))
        {
            if (IsClientConnected(next.Operation))
            {
                _countInFlight++;
                _bytesInFlight += next.Request.Size;
                Send(next);
            }
        }
    }

    private void Send(PendingRequest pending)
    {
        var id = ++_lastId;
        var session = pending.Operation.Session;
        _inFlight[id] = pending;
        monitor.SendToMonitor(monitor.LeaderName!, new MForward(
            id, session.Type, session.Addresses, session.Socket, session.Caps.Text, pending.Request, session.Features, session.Name));
    }

    private sealed record PendingRequest(MonitorOperation Operation, EnclosedMessage Request)
    {
        /// <summary>
        /// Whether the request counts against the limits. An OSD failure report does not, because the leader may reply to it much
        /// later or never.
        /// </summary>
        public bool CountsTowardLimits => Operation.Message is not MOSDFailure;
    }
}
