using System.Globalization;
using MgrPlatform.Wire.Maps.Crush;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Placement.Assessments;

/// <summary>Phrases for the reasons of an assessment.</summary>
internal static class Wording
{
    private const int MaxNames = 6;

    public static string Percent(double? share) => share?.ToString("0.0%", CultureInfo.InvariantCulture) ?? "unknown";

    public static string Count(long count, string noun) => count == 1 ? $"1 {noun}" : $"{count} {noun}s";

    public static string AndMore(int count, string noun) => count > 1 ? $" (and {Count(count - 1, $"other {noun}")})" : "";

    /// <summary>Such as "12 PGs of pool 'rbd'" or "12 PGs in 3 pools (such as 'rbd')", with the pool that has most of them.</summary>
    public static string NamePgs(IReadOnlyCollection<PgId> pgs, Outlook outlook)
    {
        var pools = pgs.CountBy(static pg => pg.Pool).ToList();
        var name = outlook.NameOf(pools.MaxBy(static pool => pool.Value).Key);
        return $"{Count(pgs.Count, "PG")} {(pools.Count > 1 ? $"in {pools.Count} pools (such as '{name}')" : $"of pool '{name}'")}";
    }

    /// <summary>Such as "host node-1 and osd.7". A bucket stands for its OSDs if all of them are included.</summary>
    public static string NameOsds(IEnumerable<int> osds, OsdMap map)
    {
        var tree = CrushIndex.Of(map.Client.Crush);
        var names = osds.Order().GroupBy(osd => tree.ParentOf(osd)?.Id).SelectMany(NameGroup).ToList();
        return Join(names.Count > MaxNames ? [.. names.Take(MaxNames), $"{names.Count - MaxNames} more"] : names);

        IEnumerable<string> NameGroup(IGrouping<int?, int> group) =>
            group.Key is { } bucket && group.Count() > 1 && group.Count() == tree.BucketOf(bucket)!.Items.Count
                ? [$"{tree.TypeOf(bucket)} {tree.NameOf(bucket)}"]
                : group.Select(static osd => $"osd.{osd}");
    }

    public static string Join(IReadOnlyList<string> names) =>
        names.Count > 1 ? $"{string.Join(", ", names.SkipLast(1))} and {names[^1]}" : string.Concat(names);
}
