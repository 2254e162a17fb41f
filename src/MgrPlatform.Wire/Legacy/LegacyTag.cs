namespace MgrPlatform.Wire.Legacy;

/// <summary>The first byte of all that follows the greeting in messenger v1; those that a monitor meets.</summary>
public enum LegacyTag : byte
{
    None = 0,
    Ready = 1,
    Close = 6,
    Message = 7,
    Ack = 8,
    Keepalive = 9,
    BadProtocolVersion = 10,
    MissingFeatures = 12,
    Keepalive2 = 14,
    Keepalive2Ack = 15,
}
