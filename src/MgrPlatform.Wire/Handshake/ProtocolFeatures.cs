namespace MgrPlatform.Wire.Handshake;

/// <summary>What the banner negotiates.</summary>
[Flags]
public enum ProtocolFeatures : ulong
{
    None = 0,

    /// <summary>The msgr 2.1 framing, which is the only one that mgrp supports.</summary>
    Revision1 = 1,

    /// <summary>Compressed frames, negotiated before the ident frames if both sides support them. mgrp does not.</summary>
    Compression = 2,
}
