namespace MgrPlatform.Wire.Cephx;

/// <summary>The type of a cephx request to a monitor. It is the first two bytes of the request and of its reply.</summary>
public enum RequestType : ushort
{
    /// <summary>Requests an AUTH ticket, and optionally service tickets.</summary>
    Authenticate = 0x0100,

    /// <summary>Requests service tickets, using an AUTH ticket.</summary>
    ServiceTickets = 0x0200,

    /// <summary>Requests the rotating keys of the daemon's own service.</summary>
    RotatingKeys = 0x0400,
}
