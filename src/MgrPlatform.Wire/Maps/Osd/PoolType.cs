namespace MgrPlatform.Wire.Maps.Osd;

/// <summary>How a pool protects its objects. A CRUSH rule that is not an MSR rule has the same number as its type.</summary>
public enum PoolType : byte
{
    Replicated = 1,
    Erasure = 3,
}
