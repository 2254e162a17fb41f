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

    private readonly SortedDictionary<ulong, Kept> _inFlight = [];
    private readonly Queue<Kept> _line = [];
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
        var kept = new Kept(operation, request);
        if (!kept.Counts)
        {
            Send(kept);
            return;
        }

        if (session.Forwarded >= WaitingRequests.SessionLimit)
        {
            monitor.Close(session, "too many requests are waiting for the leader");
            return;
        }

        session.Forwarded++;
        _line.Enqueue(kept);
        SendNext();
    }

    /// <returns>The operation if this monitor must still send OSD maps to its client; otherwise null.</returns>
    public MonitorOperation? OnRoute(MRoute route)
    {
        if (!_inFlight.Remove(route.ForwardId, out var kept))
        {
            return null; // The request already has its reply, or an election took it back to be sent again.
        }

        if (kept.Counts)
        {
            _countInFlight--;
            _bytesInFlight -= kept.Request.Size;
            kept.Operation.Session.Forwarded--;
            SendNext();
        }

        if (route.SendOsdMapFrom > 0)
        {
            kept.Operation.MapsOwedFrom = route.SendOsdMapFrom;
            return kept.Operation;
        }

        if (route.Reply is null)
        {
            kept.Operation.HasReply = true;
            return null;
        }

        try
        {
            monitor.Reply(kept.Operation, route.Reply.Open());
        }
        catch (WireFormatException error)
        {
            monitor.Close(kept.Operation.Session, $"cannot decode the leader's reply: {error.Message}");
        }

        return null;
    }

    /// <summary>
    /// Removes all pending requests. Returns those whose clients are still connected, so that they can be dispatched again.
    /// </summary>
    public IReadOnlyList<MonitorOperation> TakeAll()
    {
        var all = _inFlight.Values.Concat(_line).Select(static kept => kept.Operation).ToList();
        _inFlight.Clear();
        _line.Clear();
        (_countInFlight, _bytesInFlight) = (0, 0);
        foreach (var operation in all)
        {
            operation.Session.Forwarded = 0;
        }

        return [.. all.Where(IsWanted)];
    }

    private bool IsWanted(MonitorOperation operation) =>
        operation.Session.Connection == 0 || monitor.Find(operation.Session.Connection) is not null;

    private void SendNext()
    {
        while (monitor.LeaderName is not null
            && _countInFlight < MaxInFlight
            && (_countInFlight == 0 || _bytesInFlight < MaxBytesInFlight)
            && _line.TryDequeue(out var next))
        {
            if (IsWanted(next.Operation))
            {
                _countInFlight++;
                _bytesInFlight += next.Request.Size;
                Send(next);
            }
        }
    }

    private void Send(Kept kept)
    {
        var id = ++_lastId | ForwardRoute.SendsOwnMapsBit;
        var session = kept.Operation.Session;
        _inFlight[id] = kept;
        monitor.SendToMonitor(monitor.LeaderName!, new MForward(
            id, session.Type, session.Addresses, session.Socket, session.Caps.Text, kept.Request, session.Features, session.Name));
    }

    private sealed record Kept(MonitorOperation Operation, EnclosedMessage Request)
    {
        /// <summary>
        /// Whether the request counts against the limits. An OSD failure report does not, because the leader may reply to it much
        /// later or never.
        /// </summary>
        public bool Counts => Operation.Message is not MOSDFailure;
    }
}
