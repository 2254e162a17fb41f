using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Maps.Pg;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.DevCluster.Model;

/// <summary>Builds a pool from statistics: which OSDs store each PG, and how much space a copy takes.</summary>
internal static class PoolLoader
{
    /// <param name="outdated">Receives the PGs whose statistics do not match the OSD map.</param>
    public static ModelPool Load(long id, ModelState state, PgMapper mapper, List<ModelPg> outdated)
    {
        var pool = new ModelPool(id, state.Map);
        var cursor = mapper.OpenPool(id);
        for (var seed = 0u; seed < cursor.Count; seed++)
        {
            cursor.MoveTo(seed);
            var stat = state.Statistics.Pgs.GetValueOrDefault(new PgId(id, seed));
            var pg = new ModelPg(pool, seed, stat is null or { State: PgState.Unknown } ? NewStat(state.Map) : stat)
            {
                Up = cursor.Up.ToArray(),
                UpPrimary = cursor.UpPrimary,
            };
            if (state.Copies?.GetValueOrDefault(pg.Id) is { } saved)
            {
                pg.Copies.AddRange(saved);
            }
            else
            {
                InferCopies(pg, cursor.Upmapped, state.Map);
            }

            pg.Copies.RemoveAll(copy => !state.Map.Exists(copy.Osd));
            pool.Pgs.Add(pg);
            var isCurrent = pg.Stat.Up.SequenceEqual(pg.Up) && pg.Stat.Acting.SequenceEqual(cursor.Acting.ToArray());
            if (!isCurrent || pg.Stat.State == PgState.Unknown || !state.Map.IsUp(pg.Stat.ActingPrimary))
            {
                outdated.Add(pg);
            }
        }

        EstimateFootprints(pool, state.Statistics);
        return pool;
    }

    /// <summary>For a PG that no OSD has reported yet.</summary>
    public static PgStat NewStat(OsdMap map) => new()
    {
        UpPrimary = -1,
        ActingPrimary = -1,
        Created = map.Epoch,
        LastScrubStamp = map.Client.Modified,
        LastDeepScrubStamp = map.Client.Modified,
        LastCleanScrubStamp = map.Client.Modified,
    };

    private static void InferCopies(ModelPg pg, ReadOnlySpan<int> mapped, OsdMap map)
    {
        // The acting set of a PG that cannot peer says nothing about where its data is.
        var stat = pg.Stat;
        var isBlocked = (stat.State & (PgState.Down | PgState.Incomplete)) != 0;
        for (var position = 0; position < stat.Acting.Count && !isBlocked; position++)
        {
            pg.SetShare(stat.Acting[position], position, 1);
        }

        // An OSD that is down but still in has kept its copy.
        for (var position = 0; position < mapped.Length; position++)
        {
            if (!map.IsUp(mapped[position]) || (isBlocked && pg.Pool.IsErasure))
            {
                pg.SetShare(mapped[position], position, 1);
            }
        }

        var targets = pg.FindTargets();
        var left = stat.Stats[ObjectStat.ObjectsMisplaced] + stat.Stats[ObjectStat.ObjectsDegraded];
        if (stat.State.HasFlag(PgState.Backfilling) && pg.Objects > 0 && targets.Count > 0)
        {
            var share = Math.Clamp(1 - ((double)left / pg.Objects / targets.Count), 0, PgCopy.AlmostComplete);
            targets.ForEach(position => pg.SetShare(pg.Up[position], position, share));
        }
    }

    /// <summary>Divides what the OSDs report for the pool among its PGs, so that compression and allocation overhead move too.</summary>
    private static void EstimateFootprints(ModelPool pool, PgMapImage statistics)
    {
        // Omap sizes are known only after a deep scrub.
        var knowsOmap = pool.Pgs.Exists(static pg => pg.Stat.Stats[ObjectStat.OmapBytes] > 0);
        var omapStat = knowsOmap ? ObjectStat.OmapBytes : ObjectStat.Objects;
        var reported = default(Footprint);
        HashSet<int> counted = [];
        double bytes = 0, omap = 0;
        foreach (var pg in pool.Pgs)
        {
            foreach (var copy in pg.Copies)
            {
                if (statistics.PoolStatfs.TryGetValue((pool.Id, copy.Osd), out var statfs))
                {
                    reported += counted.Add(copy.Osd) ? Footprint.Of(statfs) : default;
                    bytes += pg.Bytes * copy.Share;
                    omap += pg.Stat.Stats[omapStat] * copy.Share;
                }
            }
        }

        foreach (var pg in pool.Pgs)
        {
            var data = bytes > 0 && reported.Allocated > 0
                ? reported.Times(pg.Bytes / bytes, 0)
                : Footprint.Plain(pg.Bytes / pool.DataShards);
            var omapBytes = omap > 0 ? (long)(reported.Omap * (pg.Stat.Stats[omapStat] / omap)) : pg.Stat.Stats[ObjectStat.OmapBytes];
            pg.Footprint = data with { Omap = omapBytes };
        }
    }
}
