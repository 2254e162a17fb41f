using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Frames;

namespace MgrPlatform.Messenger.Protocol;

/// <summary>
/// One side of a session: the send queue, the unacknowledged messages and the sequence numbers. A lossless session outlives its
/// connections: messages that the peer missed are resent, and duplicates are dropped. <see cref="SessionTable"/> creates lossless
/// sessions and assigns their cookies. It is not thread-safe.
/// </summary>
public sealed class Session(bool isLossy, SessionLimits limits)
{
    private readonly Queue<OutgoingMessage> _waiting = [];
    private readonly Queue<Sent> _sent = [];
    private long _bytes;

    public bool IsLossy { get; private set; } = isLossy;

    /// <summary>Identifies the client's side of the session. Zero if the session is lossy.</summary>
    public ulong ClientCookie { get; internal set; }

    /// <summary>Identifies the server's side of the session. Zero until the server has replied, and if the session is lossy.</summary>
    public ulong ServerCookie { get; internal set; }

    /// <summary>Counts the attempts to resume the session.</summary>
    public ulong ConnectSequence { get; internal set; }

    /// <summary>The global sequence of the peer's latest connection. A connection with a lower one is stale and is rejected.</summary>
    public ulong PeerGlobalSequence { get; internal set; }

    /// <summary>Whether the peer keeps its sent messages until they are acknowledged.</summary>
    public bool PeerKeeps { get; internal set; }

    /// <summary>The peer as described by its ident frame, which a reconnect does not repeat.</summary>
    public PeerEntity? Peer { get; internal set; }

    /// <summary>The sequence number of the last message received.</summary>
    public ulong Received { get; private set; }

    /// <summary>The sequence number of the last message sent.</summary>
    public ulong LastSent { get; private set; }

    /// <summary>The sequence number of the last message that the peer has acknowledged.</summary>
    public ulong Acknowledged { get; private set; }

    /// <summary>The number of messages that are queued or unacknowledged.</summary>
    public int Held => _waiting.Count + _sent.Count;

    public bool HasWaiting => _waiting.Count > 0;

    /// <summary>The number of queued messages, which have no sequence number yet.</summary>
    internal int Waiting => _waiting.Count;

    /// <summary>The size of the queued messages, without framing overhead.</summary>
    internal long WaitingBytes { get; private set; }

    /// <summary>The size in bytes of the queued and unacknowledged messages. It can be read from any thread.</summary>
    internal long HeldBytes => Volatile.Read(ref _bytes);

    /// <summary>
    /// The next message's data if it can be framed in place, or null. A lossless session never frames in place, because it may have
    /// to resend the message.
    /// </summary>
    internal SingleUseData? NextSingleUse => IsLossy && _waiting.TryPeek(out var next) ? SingleUseData.Of(next) : null;

    /// <summary>Queues a message. Returns false if the queue is full.</summary>
    public bool TryEnqueue(OutgoingMessage message)
    {
        if (Held > 0 && (Held >= limits.Messages || _bytes + message.Length > limits.Bytes))
        {
            return false;
        }

        Enqueue(message);
        return true;
    }

    /// <summary>Queues a message regardless of the limits. The caller has already checked its own.</summary>
    internal void Enqueue(OutgoingMessage message)
    {
        _waiting.Enqueue(message);
        _bytes += message.Length;
        WaitingBytes += message.Length;
    }

    /// <summary>Takes the next message to send. Its header acknowledges all messages received so far.</summary>
    internal bool TryTake(out Frame frame)
    {
        if (!_waiting.TryDequeue(out var message))
        {
            frame = default;
            return false;
        }

        LastSent++;
        WaitingBytes -= message.Length;
        if (IsLossy)
        {
            _bytes -= message.Length;
        }
        else
        {
            _sent.Enqueue(new Sent(LastSent, message));
        }

        frame = message.ToFrame(LastSent, Received);
        return true;
    }

    /// <summary>Records a received sequence number. Returns true if the message is new, or false if it is a duplicate.</summary>
    /// <exception cref="WireFormatException">An earlier message is missing.</exception>
    internal bool Receive(ulong sequence)
    {
        // A peer continues its numbering after a session reset, so the first message may have any number.
        if (Received != 0 && sequence > Received + 1)
        {
            throw new WireFormatException($"message {sequence} arrived after {Received}: a message was lost", 0);
        }

        if (sequence <= Received)
        {
            return false;
        }

        Received = sequence;
        return true;
    }

    /// <summary>Releases the sent messages up to and including this sequence number.</summary>
    internal void Acknowledge(ulong sequence)
    {
        Acknowledged = Math.Max(Acknowledged, Math.Min(sequence, LastSent));
        while (_sent.TryPeek(out var sent) && sent.Sequence <= sequence)
        {
            _sent.Dequeue();
            _bytes -= sent.Message.Length;
        }
    }

    /// <summary>
    /// Resumes the session on a new connection. Messages that the peer has not received are resent first, with their original
    /// sequence numbers.
    /// </summary>
    /// <exception cref="WireFormatException">
    /// The peer claims to have a message that was never sent, or to lack one that it has acknowledged.
    /// </exception>
    internal void Resume(ulong receivedByPeer)
    {
        if (receivedByPeer > LastSent || receivedByPeer < Acknowledged)
        {
            throw new WireFormatException(
                $"the peer claims to have message {receivedByPeer}; last sent: {LastSent}, last acknowledged: {Acknowledged}", 0);
        }

        Acknowledge(receivedByPeer);
        LastSent = receivedByPeer;
        Requeue();
    }

    /// <summary>
    /// Resets the session after the peer has lost it. If <paramref name="full"/> is true, all queued and unacknowledged messages
    /// are dropped, because resending could apply one twice. Otherwise they are sent again.
    /// </summary>
    internal void Reset(bool full)
    {
        ServerCookie = 0;
        ConnectSequence = 0;
        Received = 0;
        LastSent = 0;
        Acknowledged = 0;
        if (full)
        {
            _sent.Clear();
            _waiting.Clear();
            _bytes = 0;
            WaitingBytes = 0;
        }
        else
        {
            Requeue();
        }
    }

    /// <summary>Switches to lossy mode at the server's request. No messages are kept for a later connection.</summary>
    internal void BecomeLossy()
    {
        IsLossy = true;
        PeerKeeps = false;
        ClientCookie = 0;
        ServerCookie = 0;
    }

    private void Requeue()
    {
        if (_sent.Count == 0)
        {
            return;
        }

        var unsent = _waiting.ToArray();
        _waiting.Clear();
        foreach (var sent in _sent)
        {
            _waiting.Enqueue(sent.Message);
            WaitingBytes += sent.Message.Length;
        }

        foreach (var message in unsent)
        {
            _waiting.Enqueue(message);
        }

        _sent.Clear();
    }

    private readonly record struct Sent(ulong Sequence, OutgoingMessage Message);
}
