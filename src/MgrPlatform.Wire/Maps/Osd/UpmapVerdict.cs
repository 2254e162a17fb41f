namespace MgrPlatform.Wire.Maps.Osd;

/// <summary>What is to happen to the upmaps of one PG. The default value keeps them as they are.</summary>
/// <param name="Fault">Why they must go, as the end of a sentence.</param>
/// <param name="UsefulItems">The pairs to keep, if some of them no longer have an effect.</param>
public readonly record struct UpmapVerdict(string? Fault, (int From, int To)[]? UsefulItems = null);
