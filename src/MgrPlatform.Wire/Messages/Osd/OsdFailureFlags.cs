namespace MgrPlatform.Wire.Messages.Osd;

/// <summary>The flags of an OSD failure report.</summary>
[Flags]
public enum OsdFailureFlags : byte
{
    /// <summary>The target is responding again, so the report is withdrawn.</summary>
    None = 0,
    Failed = 1,

    /// <summary>The target refused the connection, so it can be marked down without a grace period.</summary>
    Immediate = 2,
}
