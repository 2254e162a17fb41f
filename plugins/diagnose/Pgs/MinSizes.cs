using MgrPlatform.PluginSdk.Placement;

namespace MgrPlatform.Plugins.Diagnose.Pgs;

/// <summary>Pools that block I/O only because their <c>min_size</c> is above Ceph's default.</summary>
internal static class MinSizes
{
    /// <param name="blocked">The PGs that lack shards because OSDs are down.</param>
    public static void Find(PgSurvey survey, IEnumerable<TroubledPg> blocked)
    {
        var needless = blocked.Where(
            static pg => pg.Available < pg.Pool.MinSize && pg.Available >= SafeMinSize(pg.Pool) && !pg.BlockedBy.Any());
        foreach (var pgs in needless.GroupBy(static pg => pg.Pool))
        {
            var pool = pgs.Key;
            var cause = $"Pool {pool.Name} has min_size {pool.MinSize}, although {SafeMinSize(pool)} of its {pool.Size} shards are enough.";
            survey.Add(Impact.Blocking(pgs).ToFinding("POOL_MIN_SIZE", pool.Name, cause) with
            {
                Advice = "Lower min_size. Each write is then still stored redundantly.",
                Fix = Wording.Ceph("osd pool set", pool.Name, "min_size", SafeMinSize(pool)),
            });
        }
    }

    /// <summary>A write must survive the loss of one more OSD.</summary>
    private static int SafeMinSize(PlacementPool pool) => pool.IsErasure ? pool.DataShards + 1 : Math.Max(2, pool.Size - (pool.Size / 2));
}
