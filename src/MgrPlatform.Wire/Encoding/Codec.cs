namespace MgrPlatform.Wire.Encoding;

/// <summary>The functions that read and write an element of a list or map, and the element's minimum encoded size.</summary>
public sealed record Codec<T>(WireRead<T> Read, WireWrite<T> Write, int MinimumSize);
