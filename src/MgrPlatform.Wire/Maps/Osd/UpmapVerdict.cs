namespace MgrPlatform.Wire.Maps.Osd;

/// <summary>The result of checking one PG's upmaps. The default value means that they stay unchanged.</summary>
/// <param name="Fault">The reason why the upmaps must be removed, as a clause for an error message; null if they are valid.</param>
/// <param name="UsefulItems">The pairs to keep, if some of them no longer have an effect.</param>
public readonly record struct UpmapVerdict(string? Fault, (int From, int To)[]? UsefulItems = null);
