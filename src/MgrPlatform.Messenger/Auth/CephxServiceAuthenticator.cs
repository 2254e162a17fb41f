using MgrPlatform.Wire.Cephx;
using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Handshake;

namespace MgrPlatform.Messenger.Auth;

/// <summary>Authenticates to a service with a ticket, and verifies that the service can decrypt it.</summary>
public sealed class CephxServiceAuthenticator(ulong globalId, ServiceTicket ticket, FillRandom random) : IClientAuthenticator
{
    private readonly ulong _nonce = Challenge.Create(random).Value;

    public AuthMethod Method => AuthMethod.Cephx;

    private CephxKey SessionKey => ticket.Grant.SessionKey;

    public byte[] Begin() => Authorize(response: null);

    public ClientAuthStep Continue(byte[] payload) =>
        Envelope.TryOpen<Challenge>(SessionKey, KeyUsage.AuthorizerChallenge, payload, out var challenge)
            ? new ClientAuthStep.Send(Authorize(unchecked(challenge.Value + 1)))
            : new ClientAuthStep.Failed("cannot decrypt the daemon's challenge with the session key");

    public ClientAuthStep Finish(AuthDone done)
    {
        var reader = new WireReader(done.Payload);
        if (!Envelope.TryOpen<AuthorizerReply>(SessionKey, KeyUsage.AuthorizerReply, reader.ReadBlobSpan(), out var reply)
            || reply.NoncePlusOne != unchecked(_nonce + 1))
        {
            return new ClientAuthStep.Failed("the daemon failed to prove its identity: it could not decrypt the ticket");
        }

        return new ClientAuthStep.Established(new AuthResult(globalId, done.Mode, SessionKey, reply.Secret ?? ConnectionSecret.None));
    }

    private byte[] Authorize(ulong? response) =>
        WireWriter.Encode(Authorizer.Create(globalId, ticket, new AuthorizerProof(_nonce, response), random));
}
