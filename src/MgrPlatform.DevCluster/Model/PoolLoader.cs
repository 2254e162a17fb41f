using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Maps.Pg;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.DevCluster.Model;

/// <summary>Builds a pool from statistics: which OSDs store each PG, and how much space a copy takes.</summary>
internal static class PoolLoader
{
    /// <param name="outdated">Receives the PGs whose statistics do not match the OSD map.</param>
    public static ModelPool Load(long id, ModelState state, PgMapper mapper, PgMapper beforeFailures, List<ModelPg> outdated, UTime now)
    {
        var pool = new ModelPool(id, state.Map);
        var cursor = mapper.OpenPool(id);
        for (var seed = 0u; seed < cursor.Count; seed++)
        {
            cursor.MoveTo(seed);
            var stat = state.Statistics.Pgs.GetValueOrDefault(new PgId(id, seed));
            var pg = new ModelPg(pool, seed, stat is null or { State: PgState.Unknown } ? NewStat(state.Map, now) : stat)
            {
                Up = cursor.Up.ToArray(),
                UpPrimary = cursor.UpPrimary,
            };
            if (state.Copies?.GetValueOrDefault(pg.Id) is { } saved)
            {
                pg.Copies.AddRange(saved);
                pg.Missing.AddRange(state.Missing.GetValueOrDefault(pg.Id) ?? []);
            }
            else if (stat is not null && !pg.IsNew && IsBlocked(stat, state.Map))
            {
                InferBlockedCopies(pg, beforeFailures.MapRaw(pg.Id).Upmapped, cursor.Upmapped.ToArray(), state.Map);
            }
            else
            {
                InferCopies(pg, stat?.Acting ?? beforeFailures.MapRaw(pg.Id).Upmapped, cursor.Upmapped, state.Map);
                InferMissing(pg);
            }

            pg.Copies.RemoveAll(copy => !state.Map.Exists(copy.Osd));
            if (pg.Stat.Stats[ObjectStat.ObjectsUnfound] is > 0 and var unfound)
            {
                pg.LostObjects = Math.Max(0, unfound - pg.CountUnfound(pg.Stat.Acting, state.Map));
            }

            pool.Pgs.Add(pg);
            var isCurrent = pg.Stat.Up.SequenceEqual(pg.Up) && pg.Stat.Acting.SequenceEqual(cursor.Acting.ToArray());
            if (!isCurrent || pg.Stat.State == PgState.Unknown || !state.Map.IsUp(pg.Stat.ActingPrimary))
            {
                outdated.Add(pg);
            }
            else if (pg.IsPeered)
            {
                // It could not have peered if its backfill targets had not created it.
                pg.FindTargets().FindAll(pg.IsAbsentAt).ForEach(position => pg.SetShare(pg.Up[position], position, 0));
            }
        }

        return pool;
    }

    /// <summary>For a PG that no OSD has reported yet.</summary>
    public static PgStat NewStat(OsdMap map, UTime now) => new()
    {
        UpPrimary = -1,
        ActingPrimary = -1,
        Created = map.Epoch,
        LastScrubStamp = now,
        LastDeepScrubStamp = now,
        LastCleanScrubStamp = now,
    };

    private static bool IsBlocked(PgStat stat, OsdMap map) => stat.State == PgState.Unknown
        || (stat.State & (PgState.Down | PgState.Incomplete)) != 0
        || (stat.State.HasFlag(PgState.Stale) && !stat.Acting.Any(map.Exists));

    /// <summary>
    /// The OSDs that are mapped to a PG that cannot peer may be empty replacements. Its data is where it was before the failures, and
    /// the OSDs that are up have too little of it, because otherwise the PG would have peered.
    /// </summary>
    private static void InferBlockedCopies(ModelPg pg, IReadOnlyList<int> former, int[] mapped, OsdMap map)
    {
        var survivors = former.Index().Where(copy => map.IsUp(copy.Item)).Take(pg.Pool.DataShards - 1).ToList();
        var awaited = pg.Stat.BlockedBy.Where(osd => !map.IsUp(osd)).ToList();
        var down = former.Index().Concat(mapped.Index()).Where(copy => awaited.Count > 0 ? awaited.Contains(copy.Item) : IsDown(copy.Item));
        var known = survivors.Concat(down).ToList();
        var free = Enumerable.Range(0, pg.Pool.Settings.Size).Except(known.Select(static copy => copy.Index));
        foreach (var (position, osd) in known.Concat(free.Zip(awaited.Except(known.Select(static copy => copy.Item)))))
        {
            pg.SetShare(osd, position, 1);
        }

        bool IsDown(int osd) => map.Exists(osd) && !map.IsUp(osd);
    }

    private static void InferCopies(ModelPg pg, IReadOnlyList<int> acting, ReadOnlySpan<int> mapped, OsdMap map)
    {
        var stat = pg.Stat;
        for (var position = 0; position < acting.Count; position++)
        {
            pg.SetShare(acting[position], position, 1);
        }

        // An OSD that is down but still in has kept its copy.
        for (var position = 0; position < mapped.Length; position++)
        {
            if (!map.IsUp(mapped[position]))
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

    /// <summary>Reads <c>object_location_counts</c>. It does not list OSDs that are down, which are assumed to have all objects.</summary>
    private static void InferMissing(ModelPg pg)
    {
        var stat = pg.Stat;
        if (stat.ObjectLocations.Count == 0)
        {
            return;
        }

        var locations = stat.ObjectLocations.Where(static location => location.Objects > 0).ToList();
        var incomplete = Peering.Shards(pg, stat.Acting).Except(stat.AvailableNoMissing).ToList();
        if (!locations.Exists(location => incomplete.Except(location.Shards).Any()))
        {
            return;
        }

        // Recovery also reads from OSDs that have left the PG.
        var sources = locations.SelectMany(static location => location.Shards).Union(stat.AvailableNoMissing)
            .Where(shard => !pg.IsIn(stat.Acting, shard) && shard.Shard == pg.Pool.ShardAt(shard.Shard)).ToList();
        sources.ForEach(shard => pg.SetShare(shard.Osd, shard.Shard, 1));
        incomplete.AddRange(sources.Except(stat.AvailableNoMissing));
        foreach (var location in locations)
        {
            var bytes = (long)(pg.Bytes * Math.Min(1, (double)location.Objects / Math.Max(1, pg.Objects)));
            pg.Missing.Add(new MissingObjects(location.Objects, bytes, [.. incomplete.Except(location.Shards)]));
        }

        pg.CompactMissing();
    }

    /// <summary>Divides what the OSDs report for the pool among its PGs, so that compression and allocation overhead move too.</summary>
    /// <param name="usage">By OSD, the space of its copies.</param>
    public static void EstimateFootprints(ModelPool pool, Dictionary<int, Footprint> usage)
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
                if (usage.TryGetValue(copy.Osd, out var footprint))
                {
                    reported += counted.Add(copy.Osd) ? footprint : default;
                    bytes += pg.Bytes * pg.StoredShare(copy);
                    omap += pg.Stat.Stats[omapStat] * pg.StoredShare(copy);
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
