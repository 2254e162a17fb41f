using MgrPlatform.Wire.Handshake;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Messenger.Protocol;

/// <summary>An event that a connection machine reports to its driver, in addition to the bytes that it writes.</summary>
public closed record ConnectionEffect
{
    /// <summary>
    /// Server only: the driver must decide on the client's session request and call <c>ApplyDecision</c>. No input is read until then.
    /// </summary>
    public sealed record SessionWanted(SessionRequest Request) : ConnectionEffect;

    /// <summary>The handshake is complete, and messages can be exchanged.</summary>
    public sealed record Ready(PeerEntity Peer) : ConnectionEffect;

    public sealed record Delivered(IncomingMessage Message) : ConnectionEffect;

    /// <summary>The peer was alive when it sent this; the timestamp is from the local clock.</summary>
    public sealed record KeepaliveAcknowledged(UTime Stamp) : ConnectionEffect;

    /// <summary>
    /// The peer has reset the session. Its queued messages are lost, and messages sent to it may or may not have been processed.
    /// </summary>
    public sealed record SessionLost : ConnectionEffect;

    /// <summary>Both sides are connecting at once, and the peer's attempt wins. Close this connection and wait for the peer's.</summary>
    public sealed record WaitForPeer : ConnectionEffect;

    /// <summary>Server only: the client was sent a rejection and may try again. The reason is for the log.</summary>
    public sealed record Denied(string Reason) : ConnectionEffect;

    /// <summary>Send the pending output, and then close the connection. The reason is for the log.</summary>
    public sealed record Refused(RefusalKind Kind, string Reason, AuthBadMethod? BadMethod = null) : ConnectionEffect;
}
