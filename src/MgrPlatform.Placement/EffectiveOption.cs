namespace MgrPlatform.Placement;

/// <summary>The value that an option has in one daemon.</summary>
/// <param name="Value">As Ceph prints it; null if it is unknown.</param>
/// <param name="Source">One of the constants of this type.</param>
/// <param name="Section">For <see cref="Database"/>, the section and mask as <c>ceph config set</c> takes them.</param>
public sealed record EffectiveOption(string? Value, string Source, string? Section = null)
{
    /// <summary>The daemon has reported it from its ceph.conf, its arguments or a runtime override.</summary>
    public const string Local = "local";

    /// <summary>The daemon has not reported its options, and is assumed to have the same ceph.conf as others.</summary>
    public const string Assumed = "assumed";

    public const string Database = "database";
    public const string Default = "default";
    public const string Unknown = "unknown";
}
