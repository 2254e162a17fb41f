using MgrPlatform.Wire.Cephx;
using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Handshake;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Messenger.Auth;

/// <summary>
/// A service's side of cephx: verifies clients' tickets with the service's rotating keys. As in Ceph, a ticket is valid as long as
/// its key is, so a daemon with a wrong clock keeps serving.
/// </summary>
/// <param name="service">This daemon's entity type. Tickets for other services are rejected.</param>
/// <param name="findKey">Returns the rotating key with the given ID, or null if it is not available.</param>
public sealed class CephxServiceVerifier(
    EntityType service, Func<ulong, CephxKey?> findKey, IReadOnlyList<ConnectionMode> modes, FillRandom random)
    : IServerAuthenticator
{
    private readonly ModeChoice _choice = new(AuthMethod.Cephx, modes);
    private ConnectionMode _mode;
    private Challenge? _challenge;

    public ServerAuthStep Begin(AuthRequest request)
    {
        _challenge = null;
        return _choice.Refuse(request, out _mode) ?? Verify(request.Payload);
    }

    public ServerAuthStep Continue(byte[] payload) =>
        _challenge is null ? _choice.Deny("unexpected challenge response") : Verify(payload);

    private ServerAuthStep Verify(byte[] payload)
    {
        var reader = new WireReader(payload);
        var authorizer = reader.Read<Authorizer>();
        if (authorizer.Service != service)
        {
            return _choice.Deny($"the ticket is for {authorizer.Service.ToName()}");
        }

        if (findKey(authorizer.Ticket.KeyId) is not { } rotatingKey
            || !Envelope.TryOpen<TicketInfo>(rotatingKey, KeyUsage.TicketInfo, authorizer.Ticket.Sealed, out var info))
        {
            return _choice.Deny($"cannot decrypt the ticket with rotating key {authorizer.Ticket.KeyId}; the keys may be outdated");
        }

        if (info.Ticket.GlobalId != authorizer.GlobalId)
        {
            return _choice.Deny("the ticket belongs to another client");
        }

        if (!Envelope.TryOpen<AuthorizerProof>(info.SessionKey, KeyUsage.Authorizer, authorizer.SealedProof, out var proof))
        {
            return _choice.Deny("the client does not have the ticket's session key");
        }

        if (_challenge is null)
        {
            // A fresh challenge prevents the replay of a recorded authorizer.
            _challenge = Challenge.Create(random);
            return new ServerAuthStep.Send(Envelope.Seal(info.SessionKey, KeyUsage.AuthorizerChallenge, _challenge, random));
        }

        return proof.ChallengeResponse == unchecked(_challenge.Value + 1)
            ? Accept(info, proof)
            : _choice.Deny("wrong challenge response");
    }

    private ServerAuthStep.Established Accept(TicketInfo info, AuthorizerProof proof)
    {
        var secret = _mode == ConnectionMode.Secure ? ConnectionSecret.Create(random) : null;
        var reply = new AuthorizerReply(unchecked(proof.Nonce + 1), secret);
        var writer = new WireWriter();
        writer.WriteBlob(Envelope.Seal(info.SessionKey, KeyUsage.AuthorizerReply, reply, random));
        return new ServerAuthStep.Established(
            new AuthResult(info.Ticket.GlobalId, _mode, info.SessionKey, secret ?? ConnectionSecret.None),
            new AuthenticatedPeer(info.Ticket.Name, info.Ticket.GlobalId, info.Ticket.AllowAll, info.Ticket.CapsText),
            writer.ToArray());
    }
}
