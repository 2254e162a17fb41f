using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Maps.Pg;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Snapshots.Reports;

/// <summary>A PG of a report, while its state and size are being estimated.</summary>
internal sealed class EstimatedPg
{
    public required PgId Id { get; init; }

    public required PgPlacement Placement { get; set; }

    public required PgState State { get; set; }

    /// <summary>The OSDs whose usage includes this PG: its acting set, and those that are down but still in.</summary>
    public required int[] Holders { get; init; }

    /// <summary>Computes each PG's placement, and the state that follows from it.</summary>
    public static List<EstimatedPg> PlaceAll(OsdMap map)
    {
        var mapper = new PgMapper(map);
        mapper.ComputeAll();
        List<EstimatedPg> pgs = [];
        foreach (var (id, pool) in map.Client.Pools)
        {
            var cursor = mapper.OpenPool(id);
            for (var seed = 0u; seed < cursor.Count; seed++)
            {
                cursor.MoveTo(seed);
                var placement = cursor.ToPlacement();
                var down = cursor.Upmapped.ToArray().Where(osd => !map.IsUp(osd));
                pgs.Add(new EstimatedPg
                {
                    Id = new PgId(id, seed),
                    Placement = placement,
                    State = StateOf(placement, pool, map),
                    Holders = [.. placement.Acting.Concat(down).Where(map.Exists)],
                });
            }
        }

        return pgs;
    }

    private static PgState StateOf(PgPlacement placement, PgPool pool, OsdMap map)
    {
        var present = placement.Acting.Count(map.IsUp);
        if (present < PgEstimates.DataShardsOf(map, pool))
        {
            return present == 0 ? PgState.Stale | PgState.Down : PgState.Down;
        }

        var needsBackfill = pool.Type == PoolType.Erasure
            ? placement.Up.Zip(placement.Acting).Any(shard => map.IsUp(shard.First) && shard.First != shard.Second)
            : placement.Up.Any(osd => !placement.Acting.Contains(osd));
        var state = present >= pool.MinSize ? PgState.Active : PgState.Peered;
        state |= present < pool.Size ? PgState.Undersized | PgState.Degraded : 0;
        state |= placement.Up.SequenceEqual(placement.Acting) ? 0 : PgState.Remapped;
        state |= needsBackfill ? PgState.BackfillWait : 0;
        state |= present >= pool.Size && !needsBackfill ? PgState.Clean : 0;
        return state;
    }
}
