using MgrPlatform.Wire.Cephx;
using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Handshake;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Messenger.Auth;

/// <summary>Accepts the identity that any client claims, for clusters without authentication. Only crc mode is available.</summary>
/// <param name="newGlobalId">Called for a client that has no global id yet.</param>
public sealed class NoneServerAuthenticator(Func<EntityName, ulong> newGlobalId) : IServerAuthenticator
{
    private readonly ModeChoice _choice = new(AuthMethod.None, [ConnectionMode.Crc]);

    public ServerAuthStep Begin(AuthRequest request)
    {
        if (_choice.Refuse(request, out var mode) is { } refused)
        {
            return refused;
        }

        var (name, known) = Read(request.Payload);
        var globalId = known != 0 ? known : newGlobalId(name);
        return new ServerAuthStep.Established(
            new AuthResult(globalId, mode, null, ConnectionSecret.None),
            new AuthenticatedPeer(name, globalId, AllowAll: true, Caps: ""),
            []);
    }

    public ServerAuthStep Continue(byte[] payload) => _choice.Deny("unexpected authentication data for the auth method none");

    /// <summary>Decodes either payload format: the one for monitors or the one for other daemons.</summary>
    private static (EntityName Name, ulong GlobalId) Read(byte[] payload)
    {
        var reader = new WireReader(payload);
        if (payload is [NoneAuthorizer.Version, ..])
        {
            var authorizer = reader.Read<NoneAuthorizer>();
            return (authorizer.Name, authorizer.GlobalId);
        }

        var login = reader.Read<MonitorLogin>();
        return (login.Name, login.GlobalId);
    }
}
