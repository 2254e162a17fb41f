namespace MgrPlatform.Messenger.Protocol;

/// <summary>Why a handshake failed although both sides followed the protocol.</summary>
public enum RefusalKind
{
    /// <summary>
    /// The key is wrong, the entity is unknown, or the auth method or key type is not allowed. A retry with the same key would fail
    /// again.
    /// </summary>
    Authentication,

    /// <summary>Server only: the client cannot be verified at the moment. No reply was sent.</summary>
    NotNow,

    /// <summary>One side lacks features that the other requires.</summary>
    Features,

    /// <summary>The peer is a different type of daemon than expected, or a different instance of it.</summary>
    WrongPeer,

    /// <summary>Another connection with the same peer takes precedence over this one.</summary>
    Stale,

    /// <summary>Server only: the limit on clients was reached. No reply was sent.</summary>
    Crowded,
}
