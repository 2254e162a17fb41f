namespace MgrPlatform.Messenger;

/// <summary>The category of a connection's close reason.</summary>
public enum CloseKind
{
    /// <summary>The owner closed the connection, or the endpoint is shutting down.</summary>
    ClosedByUs,

    /// <summary>
    /// The key is wrong, the entity is unknown, or the auth method is not allowed. A retry with the same key would fail again.
    /// </summary>
    AuthenticationRefused,

    /// <summary>No credentials are available for this peer at the moment. Nothing was sent.</summary>
    NoCredentials,

    /// <summary>The address belongs to a different type of daemon, or to a different instance of it.</summary>
    WrongPeer,

    /// <summary>One side lacks features that the other requires.</summary>
    MissingFeatures,

    /// <summary>Nothing listens at the address, or it is unreachable.</summary>
    ConnectionRefused,

    /// <summary>An established connection failed, or the peer closed it.</summary>
    Reset,

    /// <summary>The handshake, a keepalive, a write or a reconnect timed out.</summary>
    TimedOut,

    /// <summary>The peer sent malformed data.</summary>
    WireError,

    /// <summary>A newer connection from the same peer replaced this one.</summary>
    Replaced,

    /// <summary>A connection limit was reached: for unauthenticated connections, for all clients, or for one entity.</summary>
    TooMany,

    /// <summary>The owner's handler threw; the log has the exception.</summary>
    HandlerFailed,

    /// <summary>The peer announced a message that is too large to accept. A repeated request would fail the same way.</summary>
    Oversized,
}
