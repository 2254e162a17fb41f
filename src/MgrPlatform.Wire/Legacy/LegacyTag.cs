namespace MgrPlatform.Wire.Legacy;

/// <summary>The tag byte that starts each item after the greeting in msgr v1. Only the tags that a monitor needs are listed.</summary>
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
