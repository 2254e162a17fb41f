namespace MgrPlatform.Wire.Encoding;

/// <summary>The version and the end of a versioned structure that is being read.</summary>
public readonly struct StructScope
{
    internal StructScope(byte version, int end, int outerLimit)
    {
        Version = version;
        End = end;
        OuterLimit = outerLimit;
    }

    public byte Version { get; }

    internal int End { get; }

    internal int OuterLimit { get; }
}
