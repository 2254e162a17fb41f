using System.Buffers;
using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Frames;
using MgrPlatform.Wire.Handshake;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Messenger.Protocol;

/// <summary>
/// The msgr v2 state machine of one connection. It consumes received bytes and produces bytes to send and effects, without a
/// socket, clock or task. It is not thread-safe.
/// <para>
/// Malformed input throws <see cref="WireFormatException"/>. A peer that follows the protocol but is rejected produces
/// <see cref="ConnectionEffect.Refused"/>.
/// </para>
/// </summary>
public abstract class ConnectionMachine : ILinkMachine
{
    // Limits the effects of one Receive call, so that a flood of small messages cannot exhaust memory.
    private const int MaxEffectsPerCall = 256;

    // A handshake takes at most eight frames. This leaves a rejected client a limited number of retries.
    private const int FramesBeforeReady = 32;

    // A separate ack frame is sent once this many messages or bytes are unacknowledged. That is less than one of the peer's
    // batches.
    private const int OwedMessages = 32;
    private const int OwedBytes = 64 * 1024;

    private int _framesBeforeReady;
    private ulong _acknowledged;
    private long _owedBytes;

    private protected ConnectionMachine(LocalEntity self)
    {
        Self = self;
    }

    public ConnectionPhase Phase { get; private protected set; } = ConnectionPhase.Banner;

    /// <summary>The minimum number of input bytes that <see cref="Receive"/> needs to make progress. It may then need more.</summary>
    public int Needed => Phase == ConnectionPhase.Banner ? Banner.Size : Channel.Needed;

    /// <summary>Null until the connection is ready.</summary>
    public Session? Session { get; private protected set; }

    private protected LocalEntity Self { get; }

    private protected FrameChannel Channel { get; } = new();

    private protected virtual FrameLimits MessageLimits => FrameLimits.Session;

    /// <summary>Writes the banner. Both sides send it without waiting for each other.</summary>
    public void Start(IBufferWriter<byte> output) => Channel.WriteBanner(output);

    /// <summary>
    /// Consumes the complete frames at the start of <paramref name="input"/>. Returns true if it stopped early because of the limit
    /// on effects; handle them and call it again.
    /// </summary>
    /// <exception cref="WireFormatException">The input is malformed. The caller must close the connection.</exception>
    public bool Receive(ref ReadOnlySequence<byte> input, IBufferWriter<byte> output, ICollection<ConnectionEffect> effects)
    {
        var isMore = false;
        while (Phase is not (ConnectionPhase.Deciding or ConnectionPhase.Closed) && !isMore && TryReadOne(ref input, output, effects))
        {
            isMore = effects.Count >= MaxEffectsPerCall;
        }

        WriteAcknowledgement(output);
        return isMore;
    }

    /// <summary>
    /// Writes queued messages until about <paramref name="budget"/> bytes are written. Returns true if more are queued.
    /// </summary>
    public bool Send(IBufferWriter<byte> output, int budget)
    {
        if (Phase != ConnectionPhase.Ready)
        {
            return false;
        }

        while (budget > 0 && Session!.TryTake(out var frame))
        {
            Channel.Write(output, frame);
            _acknowledged = Session.Received;
            _owedBytes = 0;
            budget -= FramePreamble.Size + frame.Head.Length + frame.Front.Length + frame.Middle.Length + frame.Data.Length;
            if (Session.NextSingleUse is not null)
            {
                break; // The next message is framed in place, so it needs its own batch.
            }
        }

        return Session!.HasWaiting;
    }

    /// <summary>Acknowledges what no outgoing message has acknowledged yet. Returns false when nothing is pending.</summary>
    public bool WriteOwedAcknowledgement(IBufferWriter<byte> output)
    {
        if (Phase != ConnectionPhase.Ready || !Session!.PeerKeeps || Session.Received == _acknowledged)
        {
            return false;
        }

        _acknowledged = Session.Received;
        _owedBytes = 0;
        Channel.Write(output, new Ack(_acknowledged));
        return true;
    }

    /// <summary>Sends a keepalive. The peer's reply produces <see cref="ConnectionEffect.KeepaliveAcknowledged"/>.</summary>
    public void SendKeepalive(UTime now, IBufferWriter<byte> output)
    {
        // The kernel client treats a keepalive from the server as a protocol error. It sends its own every ten seconds.
        if (Phase == ConnectionPhase.Ready && Session?.Peer?.Features.IsKernel() != true)
        {
            Channel.Write(output, new Keepalive2(now));
        }
    }

    public void Dispose()
    {
        Phase = ConnectionPhase.Closed;
        Channel.Dispose();
        GC.SuppressFinalize(this);
    }

    private protected abstract void OnBanner(IBufferWriter<byte> output);

    /// <summary>Handles a handshake frame.</summary>
    private protected abstract void OnFrame(in Frame frame, IBufferWriter<byte> output, ICollection<ConnectionEffect> effects);

    private protected void BecomeReady(Session session, PeerEntity peer, ICollection<ConnectionEffect> effects)
    {
        session.Peer = peer;
        Session = session;
        _acknowledged = session.Received;
        Phase = ConnectionPhase.Ready;
        Channel.AllowMessages(MessageLimits);
        effects.Add(new ConnectionEffect.Ready(peer));
    }

    private protected void Refuse(
        RefusalKind kind, string reason, ICollection<ConnectionEffect> effects, AuthBadMethod? badMethod = null)
    {
        Phase = ConnectionPhase.Closed;
        effects.Add(new ConnectionEffect.Refused(kind, reason, badMethod));
    }

    private protected WireFormatException Unexpected(in Frame frame) =>
        new($"unexpected {frame.Tag} frame in phase {Phase}", 0);

    private bool TryReadOne(ref ReadOnlySequence<byte> input, IBufferWriter<byte> output, ICollection<ConnectionEffect> effects)
    {
        if (Phase == ConnectionPhase.Banner)
        {
            return TryReadBanner(ref input, output);
        }

        if (!Channel.TryRead(ref input, out var frame))
        {
            return false;
        }

        if (Phase == ConnectionPhase.Ready)
        {
            OnSessionFrame(frame, output, effects);
            return true;
        }

        if (++_framesBeforeReady > FramesBeforeReady)
        {
            throw new WireFormatException($"handshake not completed after {FramesBeforeReady} frames", 0);
        }

        OnFrame(frame, output, effects);
        return true;
    }

    private bool TryReadBanner(ref ReadOnlySequence<byte> input, IBufferWriter<byte> output)
    {
        if (!Channel.TryReadBanner(ref input, out var banner))
        {
            return false;
        }

        if (!banner!.Supported.HasFlag(ProtocolFeatures.Revision1) || (banner.Required & ~Banner.Ours.Supported) != 0)
        {
            throw new WireFormatException(
                $"the peer's protocol supports {banner.Supported} and requires {banner.Required}; mgrp has {Banner.Ours.Supported}", 0);
        }

        Phase = ConnectionPhase.Hello;
        OnBanner(output);
        return true;
    }

    private void OnSessionFrame(in Frame frame, IBufferWriter<byte> output, ICollection<ConnectionEffect> effects)
    {
        switch (frame.Tag)
        {
            case FrameTag.Message:
                OnMessage(frame, effects);
                break;
            case FrameTag.Ack:
                Session!.Acknowledge(frame.Payload<Ack>().Sequence);
                break;
            case FrameTag.Keepalive2:
                Channel.Write(output, new Keepalive2Ack(frame.Payload<Keepalive2>().Stamp));
                break;
            case FrameTag.Keepalive2Ack:
                effects.Add(new ConnectionEffect.KeepaliveAcknowledged(frame.Payload<Keepalive2Ack>().Stamp));
                break;
            default:
                throw Unexpected(frame);
        }
    }

    private void OnMessage(in Frame frame, ICollection<ConnectionEffect> effects)
    {
        var reader = new WireReader(frame.Head.Span);
        var header = reader.Read<MessageHeader>();
        Session!.Acknowledge(header.Acknowledged);
        if (Session.Receive(header.Sequence))
        {
            _owedBytes += frame.Front.Length + frame.Middle.Length + frame.Data.Length;
            effects.Add(new ConnectionEffect.Delivered(new IncomingMessage(header, frame.Front, frame.Middle, frame.Data)));
        }
    }

    /// <summary>
    /// Sends a separate ack frame if much is unacknowledged. Otherwise the next outgoing message carries the acknowledgement, or
    /// the driver calls <see cref="WriteOwedAcknowledgement"/> later.
    /// </summary>
    private void WriteAcknowledgement(IBufferWriter<byte> output)
    {
        if (_owedBytes >= OwedBytes || Session?.Received - _acknowledged >= OwedMessages)
        {
            WriteOwedAcknowledgement(output);
        }
    }
}
