using MgrPlatform.PluginSdk.Placement;

namespace MgrPlatform.Plugins.Rebalance.Planning;

/// <summary>The levels of a CRUSH rule that put several shards of a PG in one bucket, such as two in each of four hosts.</summary>
internal static class SharedBuckets
{
    /// <summary>Outermost first.</summary>
    public static IEnumerable<PlacementLimit> Of(PlacementPg pg, int position) => pg.Pool.Limits.Where(limit => IsShared(limit, position));

    /// <summary>The other positions that have to leave a bucket together with this one.</summary>
    public static IEnumerable<int> CompanionsOf(PlacementPg pg, int position, PlacementLimit limit) => PositionsOf(limit, pg.Mapped.Length)
        .Where(other => other != position && pg.Mapped[other] != PlacementModel.NoOsd)
        .Where(other => pg.Pool.IsErasure
            ? GroupOf(limit, other) == GroupOf(limit, position)
            : limit.BucketOf[pg.Mapped[other]] == limit.BucketOf[pg.Mapped[position]]);

    /// <summary>
    /// Whether a move keeps neighboring erasure-coded positions in one bucket, as CRUSH does. The monitors do not check that, but local
    /// repair in an LRC pool depends on it.
    /// </summary>
    public static bool KeepsGroups(PlacementPg pg, int position, int target, ReadOnlySpan<int> mapped)
    {
        var limits = pg.Pool.Limits;
        for (var index = 0; index < limits.Count; index++)
        {
            var limit = limits[index];
            if (IsShared(limit, position) && !JoinsGroup(limit, position, target, mapped) && !StaysScattered(pg, limit, position, target))
            {
                return false;
            }
        }

        return true;
    }

    /// <summary>
    /// Whether the PG uses no more buckets than the host's what-if allows. <see cref="PlacementPg.CanMove"/> lets a shard that is alone in
    /// its bucket open another, which is wrong while its companions are still to be placed.
    /// </summary>
    public static bool FitsBucketCount(PlacementPg pg, int position, int target, int[] mapped) => Of(pg, position).All(limit =>
    {
        var positions = PositionsOf(limit, mapped.Length).ToList();
        var before = CountBuckets(limit, positions.Select(other => pg.Mapped[other]));
        var after = CountBuckets(limit, positions.Select(other => other == position ? target : mapped[other]));
        return after <= Math.Max(limit.MaxBuckets, before);
    });

    private static bool IsShared(PlacementLimit limit, int position) =>
        limit.MaxShards > 1 && position >= limit.First && position < limit.First + limit.Count;

    private static int GroupOf(PlacementLimit limit, int position) => (position - limit.First) / limit.MaxShards;

    private static IEnumerable<int> PositionsOf(PlacementLimit limit, int size) =>
        Enumerable.Range(limit.First, limit.Count).Where(position => position < size);

    private static int CountBuckets(PlacementLimit limit, IEnumerable<int> osds) =>
        osds.Where(static osd => osd != PlacementModel.NoOsd).Select(osd => limit.BucketOf[osd]).Distinct().Count();

    /// <summary>The first shard of a group to be placed needs a bucket that no other group uses.</summary>
    private static bool JoinsGroup(PlacementLimit limit, int position, int target, ReadOnlySpan<int> mapped)
    {
        var isFirst = true;
        var isTaken = false;
        for (var other = limit.First; other < Math.Min(limit.First + limit.Count, mapped.Length); other++)
        {
            if (other == position || mapped[other] == PlacementModel.NoOsd)
            {
                continue;
            }

            var isMember = GroupOf(limit, other) == GroupOf(limit, position);
            var isThere = limit.BucketOf[mapped[other]] == limit.BucketOf[target];
            if (isMember && isThere)
            {
                return true;
            }

            isFirst &= !isMember;
            isTaken |= isThere;
        }

        return isFirst && !isTaken;
    }

    /// <summary>Earlier upmaps may have split a group. Its shards may still move within their buckets.</summary>
    private static bool StaysScattered(PlacementPg pg, PlacementLimit limit, int position, int target) =>
        limit.BucketOf[target] == limit.BucketOf[pg.Mapped[position]] && !JoinsGroup(limit, position, target, pg.Mapped.AsSpan());
}
