using MgrPlatform.Wire.Handshake;

namespace MgrPlatform.Messenger.Auth;

/// <summary>The server's next action after a client's authentication message.</summary>
public closed record ServerAuthStep
{
    /// <summary>Send this payload and wait for the client's reply.</summary>
    public sealed record Send(byte[] Payload) : ServerAuthStep;

    /// <param name="Payload">The payload of AUTH_DONE.</param>
    public sealed record Established(AuthResult Result, AuthenticatedPeer Peer, byte[] Payload) : ServerAuthStep;

    /// <summary>
    /// The server cannot verify the client at the moment, so it closes the connection without a reply. A client treats a rejection
    /// as final but retries after a closed socket.
    /// </summary>
    public sealed record NotNow(string Reason) : ServerAuthStep;

    /// <summary>The client is rejected. It may try again on this connection.</summary>
    public sealed record Refused(AuthBadMethod BadMethod, string Reason) : ServerAuthStep;
}
