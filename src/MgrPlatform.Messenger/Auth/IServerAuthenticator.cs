using MgrPlatform.Wire.Handshake;

namespace MgrPlatform.Messenger.Auth;

/// <summary>The server's side of one authentication. Created for every connection.</summary>
public interface IServerAuthenticator
{
    /// <summary>The client's AUTH_REQUEST; a client that was refused may send another.</summary>
    ServerAuthReply Begin(AuthRequest request);

    /// <summary>The client's answer to what we sent.</summary>
    ServerAuthReply Continue(byte[] payload);

    /// <summary>The id that the client will have once it is accepted. Over messenger v1 it must come with the challenge.</summary>
    ulong ReserveGlobalId() => 0;
}
