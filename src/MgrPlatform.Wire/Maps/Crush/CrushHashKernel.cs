namespace MgrPlatform.Wire.Maps.Crush;

/// <summary>Writes <see cref="CrushHash.Of(uint, uint, uint)"/> of the input, each ID and the attempt.</summary>
/// <param name="ids">Padded to a whole number of the kernel's vectors.</param>
internal delegate void CrushHashKernel(uint input, ReadOnlySpan<uint> ids, uint attempt, Span<uint> hashes);
