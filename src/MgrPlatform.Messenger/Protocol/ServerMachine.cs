using System.Buffers;
using MgrPlatform.Messenger.Auth;
using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Frames;
using MgrPlatform.Wire.Handshake;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Messenger.Protocol;

/// <summary>The accepting side of msgr v2. After authenticating the client, it asks its driver to decide on the session.</summary>
/// <param name="clientAddress">The client's address as the server sees it, which the hello frame reports to the client.</param>
/// <param name="policyFor">Returns the policy for a client's entity type.</param>
public sealed class ServerMachine(
    LocalEntity self,
    EntityAddress clientAddress,
    IServerAuthenticator authenticator,
    Func<EntityType, PeerPolicy> policyFor,
    GlobalSequence connections)
    : ConnectionMachine(self), IServerMachine
{
    private EntityType _clientType;
    private AuthResult? _auth;
    private SessionRequest? _request;

    /// <summary>The client's identity, or null until it has authenticated.</summary>
    public AuthenticatedPeer? Client { get; private set; }

    /// <summary>
    /// The policy for this client. If its declared entity type differs from the authenticated one, it gets the policy of ordinary
    /// clients.
    /// </summary>
    public PeerPolicy Policy => policyFor(Client is null || Client.Name.Type == _clientType ? _clientType : EntityType.Client);

    /// <summary>
    /// Delivers the decision for <see cref="ConnectionEffect.SessionWanted"/>. Afterwards, call <c>Receive</c> again with the
    /// remaining input.
    /// </summary>
    public void ApplyDecision(SessionDecision decision, IBufferWriter<byte> output, ICollection<ConnectionEffect> effects)
    {
        Phase = ConnectionPhase.Ident; // Unless it is accepted or closed below, the client may send another request.
        switch (decision, _request)
        {
            case (SessionDecision.Open open, SessionRequest.Open request):
                Open(open.Session, request.Ident, output, effects);
                break;
            case (SessionDecision.Resume resume, SessionRequest.Resume request):
                Resume(resume.Session, request.Reconnect, output, effects);
                break;
            case (SessionDecision.Reset reset, SessionRequest.Resume):
                Channel.Write(output, new SessionReset(reset.Full));
                break;
            case (SessionDecision.Retry retry, SessionRequest.Resume):
                Channel.Write(output, new SessionRetry(retry.ConnectSequence));
                break;
            case (SessionDecision.RetryGlobal retry, SessionRequest.Resume):
                Channel.Write(output, new SessionRetryGlobal(retry.GlobalSequence));
                break;
            case (SessionDecision.Wait, _):
                Channel.Write(output, new Wait());
                Refuse(RefusalKind.Stale, "connection race: the outgoing connection wins", effects);
                break;
            case (SessionDecision.Crowded crowded, _):
                Refuse(RefusalKind.Crowded, crowded.Reason, effects);
                break;
            case (SessionDecision.Drop, _):
                Refuse(RefusalKind.Stale, "a newer connection from this client already exists", effects);
                break;
            default:
                throw new InvalidOperationException($"{decision} does not answer {_request}");
        }
    }

    private protected override void OnBanner(IBufferWriter<byte> output) => Channel.Write(output, new Hello(Self.Type, clientAddress));

    private protected override void OnFrame(in Frame frame, IBufferWriter<byte> output, ICollection<ConnectionEffect> effects)
    {
        switch (Phase, frame.Tag)
        {
            case (ConnectionPhase.Hello, FrameTag.Hello):
                _clientType = frame.Payload<Hello>().EntityType;
                Phase = ConnectionPhase.Authentication;
                break;
            case (ConnectionPhase.Authentication, FrameTag.AuthRequest):
                OnAuthStep(authenticator.Begin(frame.Payload<AuthRequest>()), output, effects);
                break;
            case (ConnectionPhase.Authentication, FrameTag.AuthRequestMore):
                OnAuthStep(authenticator.Continue(frame.Payload<AuthRequestMore>().Payload), output, effects);
                break;
            case (ConnectionPhase.Signature, FrameTag.AuthSignature):
                OnSignature(frame.Payload<AuthSignature>(), effects);
                break;
            case (ConnectionPhase.Ident, FrameTag.ClientIdent):
                OnClientIdent(frame.Payload<ClientIdent>(), output, effects);
                break;
            case (ConnectionPhase.Ident, FrameTag.SessionReconnect):
                RequestDecision(new SessionRequest.Resume(frame.Payload<SessionReconnect>()), effects);
                break;
            default:
                throw Unexpected(frame);
        }
    }

    private void OnAuthStep(ServerAuthStep step, IBufferWriter<byte> output, ICollection<ConnectionEffect> effects)
    {
        switch (step)
        {
            case ServerAuthStep.Send send:
                Channel.Write(output, new AuthReplyMore(send.Payload));
                break;
            case ServerAuthStep.Established established:
                _auth = established.Result;
                Client = established.Peer;
                Channel.Write(output, new AuthDone(_auth.GlobalId, _auth.Mode, established.Payload));
                Phase = ConnectionPhase.Signature;
                Channel.Protect(output, _auth, isServer: true);
                break;
            case ServerAuthStep.NotNow notNow:
                Refuse(RefusalKind.NotNow, notNow.Reason, effects);
                break;
            case ServerAuthStep.Refused refused:
                Channel.Write(output, refused.BadMethod);
                effects.Add(new ConnectionEffect.Denied(refused.Reason));
                break;
        }
    }

    private void OnSignature(AuthSignature signature, ICollection<ConnectionEffect> effects)
    {
        if (Channel.Verify(signature))
        {
            Phase = ConnectionPhase.Ident;
        }
        else
        {
            Refuse(RefusalKind.Authentication, "the client's signature is invalid: the handshake was tampered with", effects);
        }
    }

    private void OnClientIdent(ClientIdent ident, IBufferWriter<byte> output, ICollection<ConnectionEffect> effects)
    {
        var missingOnPeer = Policy.Required & ~ident.Supported;
        if (missingOnPeer != Features.None)
        {
            Channel.Write(output, new IdentMissingFeatures(missingOnPeer));
            Refuse(RefusalKind.Features, $"the client lacks required features: {missingOnPeer}", effects);
        }
        else if (ident.Addresses.Addresses.Count == 0 || !IsOurs(ident.Target))
        {
            Refuse(RefusalKind.WrongPeer, $"the client expected {ident.Target}, but this daemon is {Self.Addresses}", effects);
        }
        else
        {
            RequestDecision(new SessionRequest.Open(ident), effects);
        }
    }

    /// <summary>
    /// Whether the target is one of this daemon's addresses. The nonce must match too, so that a client of an earlier instance
    /// learns that it is gone.
    /// </summary>
    private bool IsOurs(EntityAddress target) =>
        Self.Addresses.Addresses.Any(ours => ours.Nonce == target.Nonce && Equals(ours.EndPoint, target.EndPoint));

    private void RequestDecision(SessionRequest request, ICollection<ConnectionEffect> effects)
    {
        _request = request;
        Phase = ConnectionPhase.Deciding;
        effects.Add(new ConnectionEffect.SessionWanted(request));
    }

    private void Open(Session session, ClientIdent ident, IBufferWriter<byte> output, ICollection<ConnectionEffect> effects)
    {
        Channel.Write(
            output,
            new ServerIdent(
                Self.Addresses,
                Self.Number ?? 0,
                connections.Next(),
                Self.Supported,
                Policy.Required,
                session.IsLossy ? IdentFlags.Lossy : IdentFlags.None,
                session.ServerCookie));
        session.Resume(receivedByPeer: 0);
        session.PeerKeeps = !session.IsLossy;
        BecomeReady(
            session,
            new PeerEntity(
                _clientType, ident.Addresses, ident.Supported & (Self.Supported | Features.SincePacific), ident.GlobalId, _auth!.Mode,
                Client)
            {
                SourceIp = clientAddress.EndPoint?.Address,
            },
            effects);
    }

    private void Resume(Session session, SessionReconnect reconnect, IBufferWriter<byte> output, ICollection<ConnectionEffect> effects)
    {
        session.Resume(reconnect.MessageSequence);
        Channel.Write(output, new SessionReconnectOk(session.Received));
        BecomeReady(session, session.Peer! with { Mode = _auth!.Mode, Identity = Client }, effects);
    }
}
