namespace MgrPlatform.Wire.Maps.Osd;

/// <summary>How a pool keeps its objects safe; the type of its CRUSH rule, too.</summary>
public static class PoolType
{
    public const byte Replicated = 1;
    public const byte Erasure = 3;
}
