using System.Collections.Immutable;

namespace MgrPlatform.Modules.Data.Catalog;

/// <summary>The value from which the console marks the cells of some columns.</summary>
/// <param name="Level"><c>warning</c> or <c>critical</c>.</param>
/// <param name="Value">Null if <paramref name="Ratio"/> is set.</param>
/// <param name="Ratio">The name of one of the OSD map's ratios, or empty.</param>
public sealed record PageThreshold(ImmutableArray<string> Columns, string Level, double? Value, string Ratio);
