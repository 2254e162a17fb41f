namespace MgrPlatform.Wire.Maps.Osd;

/// <summary>Ceph's names for the cache modes and hit set types.</summary>
public static class TierNames
{
    public static string ToName(this CacheMode mode) => Enum.IsDefined(mode) ? mode.ToString().ToLowerInvariant() : "unknown";

    public static string ToName(this HitSetKind kind) => kind switch
    {
        HitSetKind.ExplicitHash => "explicit_hash",
        HitSetKind.ExplicitObject => "explicit_object",
        HitSetKind.Bloom => "bloom",
        _ => "none",
    };
}
