namespace MgrPlatform.Messenger.Protocol;

/// <summary>The stage of a connection's handshake.</summary>
public enum ConnectionPhase
{
    Banner,
    Hello,
    Authentication,
    Signature,
    Ident,

    /// <summary>Server only: waiting for the driver's decision on the session request.</summary>
    Deciding,
    Ready,

    /// <summary>No more input is read.</summary>
    Closed,
}
