using MgrPlatform.Wire.Handshake;

namespace MgrPlatform.Messenger.Auth;

/// <summary>The client's side of one authentication. Created for every connection.</summary>
public interface IClientAuthenticator
{
    AuthMethod Method { get; }

    /// <summary>Returns the payload of AUTH_REQUEST.</summary>
    byte[] Begin();

    /// <summary>Handles the payload of AUTH_REPLY_MORE, such as a challenge.</summary>
    ClientAuthStep Continue(byte[] payload);

    /// <summary>Handles AUTH_DONE. The server has accepted the client, and the client now verifies the server's reply.</summary>
    ClientAuthStep Finish(AuthDone done);
}
