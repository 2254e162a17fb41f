using MgrPlatform.Wire.Handshake;

namespace MgrPlatform.Messenger.Auth;

/// <summary>The server's side of one authentication. Created for every connection.</summary>
public interface IServerAuthenticator
{
    /// <summary>Handles AUTH_REQUEST. A rejected client may send another on the same connection.</summary>
    ServerAuthStep Begin(AuthRequest request);

    /// <summary>Handles the client's response to a challenge.</summary>
    ServerAuthStep Continue(byte[] payload);

    /// <summary>
    /// Returns the global ID that the client will get if it is accepted. In msgr v1, the ID is sent with the challenge.
    /// </summary>
    ulong ReserveGlobalId() => 0;
}
