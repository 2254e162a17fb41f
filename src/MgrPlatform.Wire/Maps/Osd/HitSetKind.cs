namespace MgrPlatform.Wire.Maps.Osd;

/// <summary>How a cache tier's hit set records the objects that were accessed.</summary>
public enum HitSetKind : byte
{
    None = 0,
    ExplicitHash = 1,
    ExplicitObject = 2,
    Bloom = 3,
}
