namespace MgrPlatform.Wire.Maps.Osd;

/// <summary>How a pool protects its objects. A CRUSH rule's type uses the same numbers, except in MSR rules.</summary>
public enum PoolType : byte
{
    Replicated = 1,
    Erasure = 3,
}
