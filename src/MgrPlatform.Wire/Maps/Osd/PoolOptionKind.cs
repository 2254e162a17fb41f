namespace MgrPlatform.Wire.Maps.Osd;

/// <summary>The type of a pool option's value.</summary>
public enum PoolOptionKind
{
    Text = 0,
    Integer = 1,
    Real = 2,
}
