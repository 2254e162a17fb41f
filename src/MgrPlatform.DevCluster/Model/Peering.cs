using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Maps.Pg;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.DevCluster.Model;

/// <summary>Derives a PG's acting set, state and object counts from its up set and its copies.</summary>
internal static class Peering
{
    public const PgState BackfillStates = PgState.BackfillWait | PgState.Backfilling | PgState.BackfillTooFull;
    public const PgState RecoveryStates = PgState.RecoveryWait | PgState.Recovering | PgState.RecoveryTooFull;

    private const PgState Unfound = PgState.RecoveryUnfound | PgState.BackfillUnfound;

    /// <summary>Damage that neither peering nor backfill repairs.</summary>
    private const PgState Damage = PgState.Inconsistent | PgState.FailedRepair | PgState.SnapTrimError;

    /// <summary>Updates <see cref="ModelPg.Stat"/>.</summary>
    /// <param name="progress">One of <see cref="BackfillStates"/> or <see cref="RecoveryStates"/>, if the PG needs that work.</param>
    public static void Run(ModelPg pg, OsdMap map, PgState progress, UTime now)
    {
        var targets = pg.FindTargets();
        var isWithheld = targets.Exists(pg.IsAbsentAt);

        // An empty PG needs no backfill, but only the OSDs that had it know that it is empty.
        if (pg.IsEmpty && pg.IsNew && isWithheld)
        {
            pg.Stat = Stamp(pg, PgState.Creating | PgState.Activating, pg.Up, pg.UpPrimary, map.Epoch, now);
            return;
        }

        if (pg.IsEmpty && !isWithheld && (pg.IsNew || pg.ChooseActing(map).Count(map.IsUp) >= pg.Pool.DataShards))
        {
            targets.ForEach(position => pg.SetShare(pg.Up[position], position, 1));
            targets.Clear();
        }

        var acting = pg.ChooseActing(map);
        var present = acting.Count(static osd => osd != ModelPg.NoOsd);
        if (present < pg.Pool.DataShards || !pg.TryShareLog(acting, map))
        {
            pg.Stat = Unreadable(pg, map, now);
            return;
        }

        var settings = pg.Pool.Settings;
        var isRemapped = !acting.AsSpan().SequenceEqual(pg.Up);
        var (degraded, misplaced) = pg.Pool.IsErasure ? CountShards(pg, acting) : CountReplicas(pg, acting, targets);
        var needed = pg.FindNeeded(acting);
        var unfound = pg.LostObjects + pg.CountUnfound(acting, map);
        degraded += needed.Sum(group => group.Objects * group.Lacking.Count(shard => pg.IsIn(acting, shard)));
        degraded = Math.Max(degraded, unfound);
        var hasWork = needed.Count > 0 || targets.Count > 0;
        var state = LastingDamage(pg);
        state |= isWithheld ? PgState.Activating : Availability(pg, present);
        state |= present < settings.Size ? PgState.Undersized : 0;
        state |= degraded > 0 ? PgState.Degraded : 0;
        state |= isRemapped ? PgState.Remapped : 0;
        state |= hasWork && !isWithheld ? WorkState(pg, map, needed, progress) : 0;
        state |= present >= settings.Size && !hasWork && unfound == 0 ? PgState.Clean : 0;

        var primary = isRemapped ? settings.ToPgTemp(acting).First(static osd => osd != ModelPg.NoOsd) : pg.UpPrimary;
        var missingOnPrimary = pg.Copies.Where(copy => copy.Osd == primary && pg.IsIn(acting, copy)).Sum(pg.CountMissing);
        var hasLocations = (isRemapped || !state.HasFlag(PgState.Clean)) && pg.LostObjects == 0 && (LastingDamage(pg) & Unfound) == 0;
        pg.Stat = Stamp(pg, state, isRemapped ? acting : pg.Up, primary, map.Epoch, now) with
        {
            Stats = Recount(pg, degraded, misplaced, missingOnPrimary, unfound),
            AvailableNoMissing = hasLocations ? ListWithoutMissing(pg, map, primary) : [],
            ObjectLocations = hasLocations ? Locate(pg, map, acting, needed) : [],
            BlockedBy = [],
        };
    }

    public static PgShard[] Shards(ModelPg pg, IReadOnlyList<int> acting) =>
        [.. acting.Select((osd, at) => new PgShard(osd, pg.Pool.ShardAt(at))).Where(static shard => shard.Osd != ModelPg.NoOsd)];

    /// <summary>An unfound state lasts if the objects' locations are unknown. In a report, their number can be unknown too.</summary>
    private static PgState LastingDamage(ModelPg pg)
    {
        var isLost = pg.LostObjects > 0 || (pg.Stat.Stats[ObjectStat.ObjectsUnfound] == 0 && pg.Stat.ObjectLocations.Count == 0);
        return pg.Stat.State & (isLost ? Damage | Unfound : Damage);
    }

    private static PgState WorkState(ModelPg pg, OsdMap map, List<MissingObjects> needed, PgState progress)
    {
        if (needed.Count == 0)
        {
            return (progress & BackfillStates) != 0 ? progress : PgState.BackfillWait;
        }

        if (!needed.Exists(group => pg.IsFound(group, map)))
        {
            return PgState.RecoveryUnfound;
        }

        return (progress & RecoveryStates) != 0 ? progress : PgState.RecoveryWait;
    }

    private static PgState Availability(ModelPg pg, int present)
    {
        if (pg.Pool.IsMerging(pg))
        {
            return PgState.Premerge | PgState.Peered;
        }

        return present >= pg.Pool.Settings.MinSize ? PgState.Active : PgState.Peered;
    }

    private static PgStat Unreadable(ModelPg pg, OsdMap map, UTime now)
    {
        if (pg.UpPrimary < 0 || (pg.Stat.State == PgState.Unknown && !pg.IsNew))
        {
            // No OSD reports this PG, so its last report remains.
            var isMarked = pg.Stat.State == PgState.Unknown || pg.Stat.State.HasFlag(PgState.Stale);
            return isMarked ? pg.Stat : pg.Stat with { State = pg.Stat.State | PgState.Stale, LastUnstale = now };
        }

        int[] awaited = [.. pg.Copies.Where(copy => copy.IsCurrent && !map.IsUp(copy.Osd)).Select(static copy => copy.Osd).Distinct()];
        var state = LastingDamage(pg) | (awaited.Length > 0 ? PgState.Down : PgState.Incomplete);
        state |= pg.IsNew ? PgState.Creating : 0;
        return Stamp(pg, state, pg.Up, pg.UpPrimary, map.Epoch, now) with
        {
            Stats = Recount(pg, 0, 0, 0, pg.LostObjects),
            AvailableNoMissing = [],
            BlockedBy = awaited,
        };
    }

    /// <summary>Backfill first replaces the copies that are missing, then those on OSDs that have left the up set.</summary>
    private static (long Degraded, long Misplaced) CountReplicas(ModelPg pg, int[] acting, List<int> targets)
    {
        var missing = Math.Max(0, pg.Pool.Settings.Size - acting.Length);
        var leaving = acting.Count(osd => !pg.Up.Contains(osd));
        return (Enumerable.Range(0, missing).Sum(Left), Enumerable.Range(missing, leaving).Sum(Left));

        long Left(int target) => target < targets.Count ? ObjectsLeft(pg, targets[target]) : pg.Objects;
    }

    private static (long Degraded, long Misplaced) CountShards(ModelPg pg, int[] acting)
    {
        long degraded = 0, misplaced = 0;
        for (var position = 0; position < acting.Length; position++)
        {
            if (acting[position] == ModelPg.NoOsd)
            {
                degraded += ObjectsLeft(pg, position);
            }
            else
            {
                misplaced += ObjectsLeft(pg, position);
            }
        }

        return (degraded, misplaced);
    }

    private static long ObjectsLeft(ModelPg pg, int position) =>
        position < pg.Up.Length ? (long)Math.Ceiling(pg.Objects * (1 - pg.ShareOf(pg.Up[position], position))) : pg.Objects;

    private static ObjectStatSum Recount(ModelPg pg, long degraded, long misplaced, long missingOnPrimary, long unfound)
    {
        Span<long> counts = stackalloc long[ObjectStatSum.Count];
        pg.Stat.Stats.AddTo(counts);
        counts[(int)ObjectStat.ObjectCopies] = pg.Objects * pg.Pool.Settings.Size;
        counts[(int)ObjectStat.ObjectsDegraded] = degraded;
        counts[(int)ObjectStat.ObjectsMisplaced] = misplaced;
        counts[(int)ObjectStat.ObjectsMissing] = missingOnPrimary;
        counts[(int)ObjectStat.ObjectsMissingOnPrimary] = missingOnPrimary;
        counts[(int)ObjectStat.ObjectsUnfound] = unfound;
        return ObjectStatSum.From(counts);
    }

    /// <summary>Ceph lists the primary first, and includes OSDs outside the acting set.</summary>
    private static PgShard[] ListWithoutMissing(ModelPg pg, OsdMap map, int primary)
    {
        var copies = pg.Copies.Where(copy => copy.IsComplete && map.IsUp(copy.Osd) && pg.CountMissing(copy) == 0);
        return [.. Sort(copies.Select(static copy => copy.Id)).OrderBy(shard => shard.Osd != primary)];
    }

    /// <summary>Ceph counts each object that needs recovery at its holders, and all others at the acting set.</summary>
    private static PgLocation[] Locate(ModelPg pg, OsdMap map, int[] acting, List<MissingObjects> needed)
    {
        List<PgLocation> locations = [];
        needed.ForEach(group => Add(Sort(pg.FindHolders(group, map)), group.Objects));
        Add(Sort(Shards(pg, acting)), pg.Objects - needed.Sum(static group => group.Objects));
        return [.. locations];

        void Add(PgShard[] shards, long objects)
        {
            if (locations.FindIndex(location => location.Shards.SequenceEqual(shards)) is >= 0 and var at)
            {
                locations[at] = new PgLocation(shards, int.CreateSaturating(locations[at].Objects + objects));
            }
            else if (objects > 0)
            {
                locations.Add(new PgLocation(shards, int.CreateSaturating(objects)));
            }
        }
    }

    private static PgShard[] Sort(IEnumerable<PgShard> shards) => [.. shards.OrderBy(static shard => (shard.Osd, shard.Shard))];

    private static PgStat Stamp(ModelPg pg, PgState state, int[] acting, int primary, uint epoch, UTime now)
    {
        var old = pg.Stat;
        var hasMoved = !old.Up.SequenceEqual(pg.Up) || !old.Acting.SequenceEqual(acting);

        // A condition that held until this change was last seen now.
        var either = old.State | state;
        var both = old.State & state;
        return old with
        {
            State = state,
            Up = pg.Up,
            UpPrimary = pg.UpPrimary,
            Acting = acting,
            ActingPrimary = primary,
            ObjectLocations = [],
            ReportedEpoch = Math.Max(old.ReportedEpoch, epoch),
            ReportedSequence = old.ReportedSequence + 1,
            MappingEpoch = hasMoved ? epoch : old.MappingEpoch,
            LastEpochClean = state.HasFlag(PgState.Clean) ? epoch : old.LastEpochClean,
            LastFresh = now,
            LastUnstale = now,
            LastChange = state != old.State ? now : old.LastChange,
            LastActive = either.HasFlag(PgState.Active) ? now : old.LastActive,
            LastPeered = (either & (PgState.Active | PgState.Peered)) != 0 ? now : old.LastPeered,
            LastClean = either.HasFlag(PgState.Clean) ? now : old.LastClean,
            LastFullsized = both.HasFlag(PgState.Undersized) ? old.LastFullsized : now,
            LastUndegraded = both.HasFlag(PgState.Degraded) ? old.LastUndegraded : now,
        };
    }
}
