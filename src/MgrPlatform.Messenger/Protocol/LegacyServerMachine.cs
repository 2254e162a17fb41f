using System.Buffers;
using System.Net;
using MgrPlatform.Messenger.Auth;
using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Frames;
using MgrPlatform.Wire.Handshake;
using MgrPlatform.Wire.Legacy;
using MgrPlatform.Wire.Messages;
using MgrPlatform.Wire.Messages.Auth;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Messenger.Protocol;

/// <summary>
/// The monitor's side of msgr v1, for clients only. In v1, authentication uses ordinary messages. This machine handles them itself,
/// so that the owner sees only authenticated clients, as with v2. It performs no I/O.
/// </summary>
internal sealed class LegacyServerMachine(LocalEntity self, EntityAddress ours, EntityAddress seen, IServerAuthenticator authenticator)
    : IServerMachine
{
    private const int MaxEffectsPerCall = 256;
    private const int ItemsBeforeReady = 32;
    private const int AccessDenied = -13;

    // Older userspace clients would misread pool options. Kernel clients skip them, so older kernels are also accepted.
    private const Features Required = Features.MessageAddress2 | Features.ServerNautilus | Features.MessageAuthentication;

    private ConnectionPhase _phase = ConnectionPhase.Banner;
    private LegacyGreeting? _greeting;
    private MAuthReply? _authReply;
    private int _items;
    private ulong _sent;
    private ulong _received;
    private ulong _acknowledged;

    public Session? Session { get; private set; }

    public AuthenticatedPeer? Client { get; private set; }

    public PeerPolicy Policy => PeerPolicy.Lossy;

    private EntityAddressVector Addresses =>
        new([new EntityAddress(EntityAddressType.Any, _greeting!.Nonce, new IPEndPoint(seen.EndPoint!.Address, 0))]);

    public void Start(IBufferWriter<byte> output) => LegacyGreeting.WriteServerGreeting(output, ours.EndPoint!, seen.EndPoint!);

    public bool Receive(ref ReadOnlySequence<byte> input, IBufferWriter<byte> output, ICollection<ConnectionEffect> effects)
    {
        if (_phase == ConnectionPhase.Banner)
        {
            ReadGreeting(ref input, output, effects);
        }

        for (var taken = 0; taken < MaxEffectsPerCall; taken++)
        {
            if (_phase is not (ConnectionPhase.Authentication or ConnectionPhase.Ready) || !TryRead(ref input, output, effects))
            {
                return false;
            }

            if (Session is null && ++_items > ItemsBeforeReady)
            {
                throw new WireFormatException($"handshake not completed after {ItemsBeforeReady} messages", 0);
            }
        }

        return true;
    }

    public void ApplyDecision(SessionDecision decision, IBufferWriter<byte> output, ICollection<ConnectionEffect> effects)
    {
        if (decision is not SessionDecision.Open { Session: var session })
        {
            Refuse(RefusalKind.Crowded, (decision as SessionDecision.Crowded)?.Reason ?? "the client already has a session", effects);
            return;
        }

        session.Resume(receivedByPeer: 0);
        session.Peer = new PeerEntity(
            _greeting!.Type, Addresses, _greeting.Features & (self.Supported | Features.SincePacific), (long)Client!.GlobalId,
            ConnectionMode.Crc, Client);
        Session = session;
        _phase = ConnectionPhase.Ready;
        Write(output, _authReply!);
        effects.Add(new ConnectionEffect.Ready(session.Peer));
    }

    public bool Send(IBufferWriter<byte> output, int budget)
    {
        while (_phase == ConnectionPhase.Ready && budget > 0 && Session!.TryTake(out var frame))
        {
            Write(output, frame);
            budget -= frame.Head.Length + frame.Front.Length + frame.Middle.Length + frame.Data.Length;
        }

        return _phase == ConnectionPhase.Ready && Session!.HasWaiting;
    }

    /// <summary>The kernel client keeps sent messages until they are acknowledged, even in a lossy session.</summary>
    public bool WriteOwedAcknowledgement(IBufferWriter<byte> output)
    {
        if (_phase != ConnectionPhase.Ready || _acknowledged == _received)
        {
            return false;
        }

        var writer = new WireWriter();
        writer.WriteByte((byte)LegacyTag.Ack);
        writer.WriteUInt64(_received);
        _acknowledged = _received;
        output.Write(writer.Written);
        return true;
    }

    public void SendKeepalive(UTime now, IBufferWriter<byte> output)
    {
        // The kernel client treats a keepalive from the server as a protocol error. Clients send their own every ten seconds.
    }

    public void Dispose() => _phase = ConnectionPhase.Closed;

    private void ReadGreeting(ref ReadOnlySequence<byte> input, IBufferWriter<byte> output, ICollection<ConnectionEffect> effects)
    {
        _greeting = LegacyGreeting.Read(input.Slice(0, Math.Min(input.Length, LegacyGreeting.Size)).ToArray());
        if (_greeting is null)
        {
            return;
        }

        input = input.Slice(LegacyGreeting.Size);
        var verdict = Check(_greeting);
        _greeting.WriteReply(output, verdict, verdict == LegacyTag.Ready ? self.Supported : _greeting.Features | Required);
        _phase = ConnectionPhase.Authentication;
        if (verdict != LegacyTag.Ready)
        {
            Deny("the client is too old; Ceph 14.2 or Linux 4.13 is required", effects);
        }
    }

    private static LegacyTag Check(LegacyGreeting greeting)
    {
        if (greeting.ProtocolVersion != LegacyGreeting.MonitorProtocol)
        {
            return LegacyTag.BadProtocolVersion;
        }

        var isSupported = greeting.Features.HasFlag(Required) || greeting.Features.IsOldKernel();
        return isSupported ? LegacyTag.Ready : LegacyTag.MissingFeatures;
    }

    private bool TryRead(ref ReadOnlySequence<byte> input, IBufferWriter<byte> output, ICollection<ConnectionEffect> effects)
    {
        if (!new SequenceReader<byte>(input).TryPeek(out var first))
        {
            return false;
        }

        switch ((LegacyTag)first)
        {
            case LegacyTag.Keepalive or LegacyTag.Close: // After Close, the client closes the socket itself.
                input = input.Slice(1);
                return true;
            case LegacyTag.Ack or LegacyTag.Keepalive2 when input.Length < 9:
                return false;
            case LegacyTag.Keepalive2:
                output.Write([(byte)LegacyTag.Keepalive2Ack, .. input.Slice(1, 8).ToArray()]);
                goto case LegacyTag.Ack;
            case LegacyTag.Ack:
                input = input.Slice(9);
                return true;
            case LegacyTag.Message when LegacyMessage.Read(
                ref input, Session is null ? FrameLimits.Handshake : FrameLimits.Session) is { } read:
                OnMessage(new IncomingMessage(read.Header, read.Front, read.Middle, read.Data), output, effects);
                return true;
            case LegacyTag.Message:
                return false;
            default:
                throw new WireFormatException($"unexpected msgr v1 tag {first}", 0);
        }
    }

    private void OnMessage(IncomingMessage message, IBufferWriter<byte> output, ICollection<ConnectionEffect> effects)
    {
        _received = message.Header.Sequence;
        if (Session is not null)
        {
            effects.Add(new ConnectionEffect.Delivered(message));
        }
        else if (message.Header.Type == (ushort)MessageType.Auth && message.Decode() is MAuth request)
        {
            var step = request.Protocol == 0 ? Begin(LegacyLogin.Read(request.Payload)) : authenticator.Continue(request.Payload);
            OnAuthStep(step, output, effects);
        }
    }

    private ServerAuthStep Begin(LegacyLogin offer) => authenticator.Begin(new AuthRequest(
        offer.Methods.Contains((uint)AuthMethod.Cephx) ? AuthMethod.Cephx : AuthMethod.None,
        [(uint)ConnectionMode.Crc],
        WireWriter.Encode(offer.Login)));

    private void OnAuthStep(ServerAuthStep step, IBufferWriter<byte> output, ICollection<ConnectionEffect> effects)
    {
        static MAuthReply Reply(int result, ulong id, byte[] payload) => new((uint)AuthMethod.Cephx, result, id, payload, "");
        switch (step)
        {
            case ServerAuthStep.Send send:
                Write(output, Reply(0, authenticator.ReserveGlobalId(), send.Payload));
                break;
            case ServerAuthStep.Established { Peer.Name.Type: not (EntityType.Monitor or EntityType.Osd or EntityType.Mds) } done:
                Client = done.Peer;
                _authReply = Reply(0, done.Peer.GlobalId, done.Payload);
                _phase = ConnectionPhase.Deciding;
                effects.Add(new ConnectionEffect.SessionWanted(new SessionRequest.Open(
                    new ClientIdent(Addresses, ours, (long)Client.GlobalId, 0, _greeting!.Features, Features.None, IdentFlags.Lossy, 0))));
                break;
            case ServerAuthStep.NotNow notNow:
                Refuse(RefusalKind.NotNow, notNow.Reason, effects);
                break;
            default:
                Write(output, Reply(AccessDenied, 0, []));
                Deny((step as ServerAuthStep.Refused)?.Reason ?? "daemons must use msgr v2: put the v2 address in mon_host", effects);
                break;
        }
    }

    private void Write(IBufferWriter<byte> output, MAuthReply reply) => Write(
        output, new OutgoingMessage((ushort)reply.Kind.Type, reply.Kind.Version, 1, MessageCodec.EncodeFront(reply)).ToFrame(0, 0));

    /// <summary>
    /// Writes a message with this machine's own sequence number, because the session does not count the authentication messages.
    /// </summary>
    private void Write(IBufferWriter<byte> output, Frame frame)
    {
        var header = new WireReader(frame.Head.Span).Read<MessageHeader>() with { Sequence = ++_sent };
        new LegacyMessage(header, frame.Front, frame.Middle, frame.Data).Write(output, new EntityInstance(self.Type, self.Number ?? 0));
    }

    private void Deny(string reason, ICollection<ConnectionEffect> effects)
    {
        effects.Add(new ConnectionEffect.Denied(reason));
        Refuse(RefusalKind.Authentication, reason, effects);
    }

    private void Refuse(RefusalKind kind, string reason, ICollection<ConnectionEffect> effects)
    {
        _phase = ConnectionPhase.Closed;
        effects.Add(new ConnectionEffect.Refused(kind, reason));
    }
}
