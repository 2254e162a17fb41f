using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Maps.Pg;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.DevCluster.Model;

/// <summary>Derives a PG's acting set, state and object counts from its up set and its copies.</summary>
internal static class Peering
{
    public const PgState BackfillStates = PgState.BackfillWait | PgState.Backfilling | PgState.BackfillTooFull;

    /// <summary>Damage that neither peering nor backfill repairs.</summary>
    private const PgState Damage =
        PgState.Inconsistent | PgState.FailedRepair | PgState.SnapTrimError | PgState.RecoveryUnfound | PgState.BackfillUnfound;

    /// <summary>Updates <see cref="ModelPg.Stat"/>.</summary>
    /// <param name="backfill">One of <see cref="BackfillStates"/>, for the case that the PG needs backfill.</param>
    public static void Run(ModelPg pg, OsdMap map, PgState backfill, UTime now)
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
        if (present < pg.Pool.DataShards)
        {
            pg.Stat = Unreadable(pg, map, now);
            return;
        }

        var settings = pg.Pool.Settings;
        var isRemapped = !acting.AsSpan().SequenceEqual(pg.Up);
        var (degraded, misplaced) = pg.Pool.IsErasure ? CountShards(pg, acting) : CountReplicas(pg, acting, targets);
        var unfound = pg.Stat.Stats[ObjectStat.ObjectsUnfound];
        degraded = Math.Max(degraded, unfound);
        var state = pg.Stat.State & Damage;
        state |= isWithheld ? PgState.Activating : Availability(pg, present);
        state |= present < settings.Size ? PgState.Undersized : 0;
        state |= degraded > 0 ? PgState.Degraded : 0;
        state |= isRemapped ? PgState.Remapped : 0;
        state |= targets.Count > 0 && !isWithheld ? backfill : 0;
        state |= present >= settings.Size && targets.Count == 0 && unfound == 0 ? PgState.Clean : 0;

        var primary = isRemapped ? settings.ToPgTemp(acting).First(static osd => osd != ModelPg.NoOsd) : pg.UpPrimary;
        pg.Stat = Stamp(pg, state, isRemapped ? acting : pg.Up, primary, map.Epoch, now) with
        {
            Stats = Recount(pg, degraded, misplaced),
            AvailableNoMissing = degraded > 0 && unfound == 0 ? Shards(pg, acting) : [],
            BlockedBy = [],
        };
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

        int[] awaited = [.. pg.Copies.Where(copy => copy.IsComplete && !map.IsUp(copy.Osd)).Select(static copy => copy.Osd).Distinct()];
        var state = (pg.Stat.State & Damage) | (awaited.Length > 0 ? PgState.Down : PgState.Incomplete);
        state |= pg.IsNew ? PgState.Creating : 0;
        return Stamp(pg, state, pg.Up, pg.UpPrimary, map.Epoch, now) with
        {
            Stats = Recount(pg, 0, 0),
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

    private static ObjectStatSum Recount(ModelPg pg, long degraded, long misplaced)
    {
        Span<long> counts = stackalloc long[ObjectStatSum.Count];
        pg.Stat.Stats.AddTo(counts);
        counts[(int)ObjectStat.ObjectCopies] = pg.Objects * pg.Pool.Settings.Size;
        counts[(int)ObjectStat.ObjectsDegraded] = degraded;
        counts[(int)ObjectStat.ObjectsMisplaced] = misplaced;
        counts[(int)ObjectStat.ObjectsMissing] = 0;
        counts[(int)ObjectStat.ObjectsMissingOnPrimary] = 0;
        return ObjectStatSum.From(counts);
    }

    private static PgShard[] Shards(ModelPg pg, int[] acting) =>
        [.. acting.Select((osd, at) => new PgShard(osd, pg.Pool.ShardAt(at))).Where(static shard => shard.Osd != ModelPg.NoOsd)];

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
