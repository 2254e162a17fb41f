using System.Diagnostics.CodeAnalysis;
using MgrPlatform.Messenger.Connections;
using MgrPlatform.Messenger.Protocol;
using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Handshake;
using MgrPlatform.Wire.Messages;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Messenger;

/// <summary>
/// A session with a peer. A lossy session has one transport connection; a lossless one may have many in sequence. All members are
/// thread-safe.
/// </summary>
[SuppressMessage(
    "Design", "CA1001", Justification = "A source of cancellation without a timer has nothing to dispose of, and it is used to the last.")]
public sealed partial class PeerConnection
{
    private readonly LinkContext _context;
    private readonly Queue<Unencoded> _beforeReady = [];
    private readonly CancellationTokenSource _closed = new();
    private Session _session;
    private Connector? _connector;
    private Link? _link;
    private Task? _notifying;
    private long _heldBytes;
    private CloseReason? _closing;
    private PeerEntity? _peer;
    private long _interruptedAt;
    private bool _wasReady;
    private int _isEnded;

    internal PeerConnection(LinkContext context, Session session, EntityAddressVector target, IPeerHandler handler)
    {
        _context = context;
        _session = session;
        _interruptedAt = context.Time.GetTimestamp();
        Target = target;
        Handler = handler;
    }

    /// <summary>Arbitrary state that the owner attaches to the connection.</summary>
    public object? Tag { get; set; }

    /// <summary>The peer's identity, or null before the first <see cref="IPeerHandler.OnReadyAsync"/>.</summary>
    public PeerEntity? Peer => Volatile.Read(ref _peer);

    /// <summary>The address that was dialed or, for an incoming connection, the address that the peer reported.</summary>
    public EntityAddressVector Target { get; }

    /// <summary>
    /// Whether messages can be exchanged now. A lossless session also queues messages while it is not ready, and sends them later.
    /// </summary>
    public bool IsReady => Volatile.Read(ref _link) is { WasReady: true, Reason: null };

    public bool IsLossy => _session.IsLossy;

    /// <summary>
    /// When data last arrived from the peer, as a timestamp of the endpoint's <see cref="TimeProvider"/>. Null while not connected.
    /// </summary>
    public long? LastSeen => Volatile.Read(ref _link)?.LastSeen;

    /// <summary>The number of messages that are queued or, in a lossless session, not yet acknowledged.</summary>
    public int Held
    {
        get
        {
            lock (Gate)
            {
                return _session.Held + _beforeReady.Count;
            }
        }
    }

    /// <summary>Bytes that are queued for the peer or being written to it. Zero once the connection has ended.</summary>
    public long UnsentBytes
    {
        get
        {
            lock (Gate)
            {
                return _link is { Reason: null } link ? _session.HeldBytes + link.Flushing : 0;
            }
        }
    }

    /// <summary>
    /// Bytes that are queued for the peer or partly received from it. Bytes above the queue's limit are not counted, because the
    /// owner bounds those; otherwise one large reply would get its connection closed.
    /// </summary>
    internal long HeldBytes => Math.Min(_session.HeldBytes, _context.Options.Outbox.Bytes) + (Current?.Unread ?? 0);

    internal Lock Gate { get; } = new();

    internal IPeerHandler Handler { get; }

    internal Session Session => _session;

    internal CloseReason? Closing => Volatile.Read(ref _closing);

    internal bool IsClosing => Closing is not null;

    /// <summary>Whether this side is responsible for connecting and reconnecting.</summary>
    internal bool IsOurs => _connector is not null;

    internal CancellationToken Closed => _closed.Token;

    internal Link? Current => Volatile.Read(ref _link);

    /// <summary>
    /// Lets this peer's messages wait up to 100 ms, so that they are read together with those of other peers, which costs less CPU time.
    /// Call it from the handler. It lasts until the socket is closed, and needs <see cref="Transport.SocketTransport.CanBatchReads"/>.
    /// </summary>
    public void ReadInBatches() => Current?.SocketReader?.IsBatched = true;

    /// <summary>
    /// Queues a message, encoded for the peer's features, and never blocks. Returns false if the connection is closed or its queue
    /// is full. A full queue means that the peer is too slow, and the caller decides what to drop.
    /// </summary>
    public bool Send(Message message, ulong transactionId = 0, ushort priority = MessageHeader.DefaultPriority)
    {
        var isQueued = Queue(message, transactionId, priority);
        Current?.Wake();
        return isQueued;
    }

    /// <summary>
    /// Queues a reply even if that exceeds the queue's limit in bytes, so the caller must bound these. The limit on the number of
    /// messages still applies.
    /// </summary>
    public bool SendOverByteLimit(Message message, ulong transactionId)
    {
        var peer = Peer ?? throw new InvalidOperationException("the connection is not ready");
        var encoded = Encode(message, transactionId, MessageHeader.DefaultPriority, peer.Features);
        lock (Gate)
        {
            if (_closing is not null || _session.Held >= _context.Options.Outbox.Messages)
            {
                return false;
            }

            _session.Enqueue(encoded);
        }

        Current?.Wake();
        return true;
    }

    /// <summary>Sends an already encoded message. Its memory must not be modified afterwards.</summary>
    public bool Send(OutgoingMessage message)
    {
        var isQueued = Queue(message);
        Current?.Wake();
        return isQueued;
    }

    /// <summary>
    /// Like <see cref="Send(Message, ulong, ushort)"/>, but does not wake the writer. Call <see cref="Flush"/> after queuing a
    /// batch.
    /// </summary>
    public bool Queue(Message message, ulong transactionId = 0, ushort priority = MessageHeader.DefaultPriority)
    {
        if (Peer is { } peer)
        {
            return Queue(Encode(message, transactionId, priority, peer.Features));
        }

        lock (Gate)
        {
            if (_peer is null)
            {
                return TryHold(new Unencoded(message, null, transactionId, priority));
            }
        }

        return Queue(message, transactionId, priority);
    }

    /// <summary>
    /// Passes the queued messages to the transport and never blocks. A small batch is written on the calling thread, which saves
    /// the latency of a thread switch.
    /// </summary>
    public void Flush() => Current?.Write();

    /// <summary>
    /// Closes the connection gracefully. No more messages are accepted or delivered, but queued ones are still sent within
    /// <see cref="MessengerOptions.CloseTimeout"/>. Returns immediately; <see cref="IPeerHandler.OnClosedAsync"/> reports completion.
    /// The peer of a lossless session learns of the close when it reconnects.
    /// </summary>
    public void Close(string reason) => End(new CloseReason(CloseKind.ClosedByUs, reason), isGraceful: true);

    /// <summary>Closes the connection without sending the queued messages.</summary>
    public void Abort(string reason) => End(new CloseReason(CloseKind.ClosedByUs, reason), isGraceful: false);

    /// <summary>Aborts the connection of a peer that uses too many resources, and logs a rate-limited message.</summary>
    public void CutOff(string reason)
    {
        Current?.CutOff(new CloseReason(CloseKind.ClosedByUs, reason));
        Abort(reason);
    }

    /// <summary>
    /// Makes the link this session's current one and stops the previous link. Called under the lock. The returned task must
    /// complete before the link uses the session.
    /// </summary>
    internal Task? Carry(Link link, Session? instead = null)
    {
        var before = _link;
        _link = link;
        _session = instead ?? _session;
        link.Adopt(this);
        Hurry();
        before?.Stop(new CloseReason(CloseKind.Replaced, "replaced by a newer connection from the same peer"));
        return before?.Ended ?? _notifying;
    }

    /// <summary>
    /// Ends any reconnect backoff, because the peer has just connected and is therefore reachable. Either the peer is waiting for
    /// this side's attempt, or its own connection must be watched until it closes. Called under the lock.
    /// </summary>
    internal void Hurry() => _connector?.Hurry();

    /// <summary>
    /// Stops the current connection attempt, which the peer has already given up on. If the peer's reply is still in flight, it
    /// must not open the session, or every message would be received twice. Called under the lock.
    /// </summary>
    internal void AbandonAttempt() =>
        _link?.Stop(new CloseReason(CloseKind.Replaced, "the peer is reconnecting"));

    /// <summary>Makes an outgoing link the current one. Returns false if the session already has a link or is closing.</summary>
    internal bool TryCarry(Link link)
    {
        lock (Gate)
        {
            if (_link is not null || _closing is not null)
            {
                return false;
            }

            _link = link;
            return true;
        }
    }

    /// <summary>Makes this side responsible for reconnecting. Does nothing if it already is.</summary>
    internal void ConnectBy(Connector connector)
    {
        lock (Gate)
        {
            if (_connector is not null)
            {
                return;
            }

            _connector = connector;
        }

        _context.Tasks.Run(connector.RunAsync);
    }

    internal void BecomeReady(PeerEntity peer)
    {
        if (_session.IsLossy)
        {
            _context.Registry.Forget(this);
        }

        lock (Gate)
        {
            Volatile.Write(ref _peer, peer);
            _wasReady = true;
            _heldBytes = 0;
            while (_beforeReady.TryDequeue(out var held))
            {
                _session.Enqueue(held.Encoded ?? Encode(held.Message!, held.TransactionId, held.Priority, peer.Features));
            }
        }
    }

    /// <summary>Handles the end of a link. The handler is notified unless a newer link has taken over the session.</summary>
    internal async Task LinkEndedAsync(Link link)
    {
        bool isOver;
        bool isCurrent;
        lock (Gate)
        {
            isCurrent = _link == link;
            isOver = isCurrent && (_closing is not null || _session.IsLossy || link.Reason!.Kind == CloseKind.HandlerFailed);
        }

        if (isOver)
        {
            End(link.Reason!, isGraceful: false);
        }
        else if (isCurrent)
        {
            await NotifyAsync(() => Handler.OnInterruptedAsync(this, link.Reason!));
        }

        lock (Gate)
        {
            if (_link == link)
            {
                _link = null;
                _interruptedAt = _context.Time.GetTimestamp();
            }
        }

        link.MarkEnded();
        if (isOver && _connector is null)
        {
            await NotifyClosedAsync();
        }
    }

    /// <summary>
    /// Reports a failed connection attempt. The peer may connect at the same moment, so its link waits for this notification to
    /// keep the handler's calls from overlapping.
    /// </summary>
    internal async Task NotifyFailedAsync(CloseReason failure)
    {
        var notified = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        lock (Gate)
        {
            if (_link is not null || _closing is not null)
            {
                return;
            }

            _notifying = notified.Task;
        }

        await NotifyAsync(() => Handler.OnInterruptedAsync(this, failure));
        notified.SetResult();
    }

    internal void EndReplaced() => Finish(new CloseReason(CloseKind.Replaced, "the peer started a new session"), isGraceful: false);

    internal void End(CloseReason reason, bool isGraceful)
    {
        _context.Registry.Forget(this);
        Finish(reason, isGraceful);
    }

    internal void Tick()
    {
        if (Current is { } link)
        {
            link.Tick();
        }
        else if (!IsOurs && !IsClosing && _context.Time.GetElapsedTime(Volatile.Read(ref _interruptedAt)) > _context.Options.SessionTimeout)
        {
            End(new CloseReason(CloseKind.TimedOut, "the peer did not reconnect in time"), isGraceful: false);
        }
    }

    /// <summary>Calls <see cref="IPeerHandler.OnClosedAsync"/> at most once.</summary>
    internal async Task NotifyClosedAsync()
    {
        if (Interlocked.Exchange(ref _isEnded, 1) == 0)
        {
            _context.Registry.Remove(this);
            if (_wasReady || IsOurs)
            {
                await NotifyAsync(() => Handler.OnClosedAsync(this, _closing!));
            }
        }
    }

    private static OutgoingMessage Encode(Message message, ulong transactionId, ushort priority, Features features) => new(
        (ushort)message.Kind.Type,
        message.Kind.Version,
        message.Kind.OldestReader,
        MessageCodec.EncodeFrontToSend(message, features),
        message is UnknownMessage unknown ? unknown.Middle : default,
        message.EncodeData(features),
        transactionId,
        priority);

    /// <summary>Calls the handler and logs any exception, so that a failing handler cannot interrupt the close.</summary>
    private async ValueTask NotifyAsync(Func<ValueTask> call)
    {
        try
        {
            await call();
        }
        catch (Exception error)
        {
            Log.HandlerFailed(_context.Logger, Target, error);
        }
    }

    private bool Queue(OutgoingMessage message)
    {
        lock (Gate)
        {
            return _peer is null
                ? TryHold(new Unencoded(null, message, 0, 0))
                : _closing is null && _session.TryEnqueue(message);
        }
    }

    private bool TryHold(Unencoded message)
    {
        var length = message.Encoded?.Length ?? message.Message!.Data.Length;
        var limits = _context.Options.Outbox;
        if (_closing is not null
            || _beforeReady.Count >= limits.Messages
            || (_beforeReady.Count > 0 && _heldBytes + length > limits.Bytes))
        {
            return false;
        }

        _beforeReady.Enqueue(message);
        _heldBytes += length;
        return true;
    }

    private void Finish(CloseReason reason, bool isGraceful)
    {
        Link? link;
        bool isFirst;
        lock (Gate)
        {
            isFirst = _closing is null;
            _closing ??= reason;
            link = _link;
        }

        if (isGraceful)
        {
            link?.Finish(reason);
        }
        else
        {
            link?.Stop(reason);
        }

        if (isFirst)
        {
            // Not inline: the continuations must not run under the locks of the caller that closes the connection.
            if (IsOurs)
            {
                _context.Tasks.Run(_closed.CancelAsync);
            }
            else if (link is null)
            {
                _context.Tasks.Run(NotifyClosedAsync);
            }
        }
    }

    private readonly record struct Unencoded(Message? Message, OutgoingMessage? Encoded, ulong TransactionId, ushort Priority);
}
