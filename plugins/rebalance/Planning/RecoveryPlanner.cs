using MgrPlatform.PluginSdk.Placement;

namespace MgrPlatform.Plugins.Rebalance.Planning;

/// <summary>Gives shards another target if their recovery waits for a full OSD.</summary>
internal static class RecoveryPlanner
{
    /// <param name="fullTargets">By degraded PG, those of its backfill targets that have no space.</param>
    public static List<PgMove> Plan(PlacementModel model, IReadOnlyDictionary<PlacementPg, int[]> fullTargets, PlanOptions options)
    {
        var full = fullTargets.Values.SelectMany(static osds => osds).ToHashSet();
        options = options with { AssumesDeletion = false, Excluded = options.Excluded.Union(full).ToHashSet() };
        var layout = new Layout(model, options, MustLeave);
        var pgs = full.SelectMany(osd => layout[osd].Shards)
            .OrderByDescending(static shard => shard.Bytes)
            .GroupBy(static shard => shard.Pg)
            .ToList();
        foreach (var shards in pgs)
        {
            new ShardPlacer(layout, shards.Key).Place(shards);
        }

        return [.. layout.Moves()];

        bool MustLeave(PlacementPg pg, int osd) => pg.ShardBytes is not null && fullTargets.GetValueOrDefault(pg, []).Contains(osd);
    }
}
