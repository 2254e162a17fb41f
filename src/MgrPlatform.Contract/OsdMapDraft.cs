using System.Collections.ObjectModel;

namespace MgrPlatform.Contract;

/// <summary>Hypothetical changes to the OSD map, whose effect a module wants to simulate.</summary>
public sealed record OsdMapDraft
{
    public static readonly OsdMapDraft Empty = new();

    /// <summary>The epoch of the map that the module holds; 0 for the newest.</summary>
    public long Epoch { get; init; }

    /// <summary>The reweight of each OSD, from 0 to 1.</summary>
    public IReadOnlyDictionary<int, double> Weights { get; init; } = ReadOnlyDictionary<int, double>.Empty;

    /// <summary>Each OSD's weight in the weight set that applies to all pools (<c>osd crush weight-set reweight-compat</c>).</summary>
    public IReadOnlyDictionary<int, double> CompatWeights { get; init; } = ReadOnlyDictionary<int, double>.Empty;

    /// <inheritdoc cref="UpmapPlan.Items"/>
    public IReadOnlyDictionary<string, IReadOnlyList<(int From, int To)>> UpmapItems { get; init; } =
        ReadOnlyDictionary<string, IReadOnlyList<(int From, int To)>>.Empty;
}
