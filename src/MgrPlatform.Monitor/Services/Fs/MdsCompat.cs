using System.Globalization;
using MgrPlatform.Wire.Maps;

namespace MgrPlatform.Monitor.Services.Fs;

/// <summary>
/// The MDS compat sets, which list on-disk features: Pacific's defaults for a new file system, the check whether an MDS may write
/// to a file system, and their text forms.
/// </summary>
internal static class MdsCompat
{
    private static readonly (ulong Number, string Name)[] Names =
    [
        (1, "base v0.20"), (2, "client writeable ranges"), (3, "default file layouts on dirs"), (4, "dir inode in separate object"),
        (5, "mds uses versioned encoding"), (6, "dirfrag is stored in omap"), (8, "no anchor table"), (9, "file layout v2"),
        (10, "snaprealm v2"),
    ];

    // Every MDS supports this feature, but some do not report it, so CanWrite ignores it.
    private static readonly (ulong Number, string Name) InlineData = (7, "mds uses inline data");

    private const ulong Always = 1; // Bit 0 is always set and is not a feature.

    public static readonly CompatSet Default = Of(Names);

    /// <summary>The features of a new file system. They are also assumed for an MDS that is too old to report its own.</summary>
    public static readonly CompatSet NewFilesystem = Of([.. Names, InlineData]);

    /// <summary>
    /// Whether an MDS with <paramref name="features"/> may write to a file system with <paramref name="stored"/>. It must support
    /// all of its incompat and ro-compat features.
    /// </summary>
    public static bool CanWrite(CompatSet features, CompatSet stored)
    {
        var has = Known(features);
        var needs = Known(stored);
        return (needs.Incompatible.Mask & ~(has.Incompatible.Mask | Always | 1UL << (int)InlineData.Number)) == 0
            && (needs.ReadOnlyCompatible.Mask & ~(has.ReadOnlyCompatible.Mask | Always)) == 0;
    }

    /// <summary>Returns the union of two sets.</summary>
    public static CompatSet Merge(CompatSet left, CompatSet right) => new(
        Merge(left.Compatible, right.Compatible),
        Merge(left.ReadOnlyCompatible, right.ReadOnlyCompatible),
        Merge(left.Incompatible, right.Incompatible));

    /// <summary>Formats a set as <c>compat={},rocompat={},incompat={1=base v0.20,…}</c>.</summary>
    public static string Text(CompatSet set) =>
        $"compat={Text(set.Compatible)},rocompat={Text(set.ReadOnlyCompatible)},incompat={Text(set.Incompatible)}";

    /// <summary>Formats a set as <c>{c=[1],r=[1],i=[7ff]}</c>. Bit 0 is always set.</summary>
    public static string Masks(CompatSet set) =>
        $"{{c=[{set.Compatible.Mask | 1:x}],r=[{set.ReadOnlyCompatible.Mask | 1:x}],i=[{set.Incompatible.Mask | 1:x}]}}";

    /// <summary>
    /// Replaces an empty set with the default one, because MDS daemons of 16.2.4 and older report an empty set at startup.
    /// </summary>
    public static CompatSet Known(CompatSet set) => set == CompatSet.Empty ? NewFilesystem : set;

    private static CompatSet Of(IReadOnlyList<(ulong Number, string Name)> features) => new(
        CompatFeatures.Empty,
        CompatFeatures.Empty,
        new CompatFeatures(
            features.Aggregate(0UL, static (mask, feature) => mask | 1UL << (int)feature.Number),
            new SortedDictionary<ulong, string>(features.ToDictionary(static feature => feature.Number, static feature => feature.Name))));

    private static CompatFeatures Merge(CompatFeatures left, CompatFeatures right)
    {
        if ((right.Mask & ~left.Mask) == 0)
        {
            return left;
        }

        var names = new SortedDictionary<ulong, string>(left.Names.ToDictionary());
        foreach (var (number, name) in right.Names)
        {
            names.TryAdd(number, name);
        }

        return new CompatFeatures(left.Mask | right.Mask, names);
    }

    private static string Text(CompatFeatures features) => "{" + string.Join(
        ',', features.Names.Select(static pair => string.Create(CultureInfo.InvariantCulture, $"{pair.Key}={pair.Value}"))) + "}";
}
