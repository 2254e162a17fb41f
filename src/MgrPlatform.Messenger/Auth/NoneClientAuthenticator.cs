using MgrPlatform.Wire.Cephx;
using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Handshake;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Messenger.Auth;

/// <summary>Sends the entity name without any proof, for clusters with <c>auth_cluster_required = none</c>.</summary>
/// <param name="isMonitor">Whether the peer is a monitor, which expects a different payload than other daemons.</param>
public sealed class NoneClientAuthenticator(EntityName name, ulong globalId, bool isMonitor = true) : IClientAuthenticator
{
    public AuthMethod Method => AuthMethod.None;

    public byte[] Begin() => isMonitor
        ? WireWriter.Encode(new MonitorLogin(name, globalId))
        : WireWriter.Encode(new NoneAuthorizer(name, globalId));

    public ClientAuthStep Continue(byte[] payload) =>
        new ClientAuthStep.Failed("the server sent a challenge, although the auth method is none");

    public ClientAuthStep Finish(AuthDone done) => done.Mode == ConnectionMode.Secure
        ? new ClientAuthStep.Failed("the server chose secure mode, which needs cephx")
        : new ClientAuthStep.Established(new AuthResult(done.GlobalId, done.Mode, null, ConnectionSecret.None));
}
