namespace MgrPlatform.Wire.Cephx;

/// <summary>
/// The purpose of an encryption. <see cref="KeyType.Aes256k"/> derives separate keys for each purpose; <see cref="KeyType.Aes"/>
/// ignores it.
/// </summary>
public enum KeyUsage : uint
{
    Default = 0,

    /// <summary>The connection secret in a monitor's AUTH_DONE.</summary>
    ConnectionSecret = 0x03,

    /// <summary>A ticket's session key, encrypted for the ticket's holder.</summary>
    Grant = 0x04,

    /// <summary>A ticket blob for a client that presented an old ticket, encrypted with the old session key.</summary>
    TicketBlob = 0x05,

    /// <summary>The secret part of an authorizer.</summary>
    Authorizer = 0x10,

    /// <summary>A service's challenge.</summary>
    AuthorizerChallenge = 0x11,

    /// <summary>A service's final authentication reply.</summary>
    AuthorizerReply = 0x12,

    /// <summary>Rotating keys, encrypted with the daemon's secret key.</summary>
    RotatingKeys = 0x20,

    /// <summary>The service's part of a ticket, encrypted with a rotating key.</summary>
    TicketInfo = 0x30,
}
