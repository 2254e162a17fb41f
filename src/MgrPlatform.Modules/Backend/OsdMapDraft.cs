using System.Collections.ObjectModel;

namespace MgrPlatform.Modules.Backend;

/// <summary>What a module would change in the OSD map, to see what comes of it.</summary>
public sealed record OsdMapDraft
{
    public static readonly OsdMapDraft Empty = new();

    /// <summary>Of the map that the module holds; 0 for the newest.</summary>
    public long Epoch { get; init; }

    /// <summary>By OSD its reweight, 0 to 1.</summary>
    public IReadOnlyDictionary<int, double> Weights { get; init; } = ReadOnlyDictionary<int, double>.Empty;

    /// <summary>By OSD its weight in the weight set that holds for all pools (<c>osd crush weight-set reweight-compat</c>).</summary>
    public IReadOnlyDictionary<int, double> CompatWeights { get; init; } = ReadOnlyDictionary<int, double>.Empty;

    /// <inheritdoc cref="UpmapPlan.Items"/>
    public IReadOnlyDictionary<string, IReadOnlyList<(int From, int To)>> UpmapItems { get; init; } =
        ReadOnlyDictionary<string, IReadOnlyList<(int From, int To)>>.Empty;
}
