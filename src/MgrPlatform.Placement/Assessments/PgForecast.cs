using MgrPlatform.Placement.Copies;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Maps.Pg;
using static MgrPlatform.Placement.Copies.PgCopies;

namespace MgrPlatform.Placement.Assessments;

/// <summary>Predicts what the PGs report after some time under one OSD map.</summary>
internal sealed class PgForecast(ClusterUsage usage, Outlook now)
{
    private const PgState Clean = PgState.Active | PgState.Clean;

    private OsdMapFlags Flags => now.Map.Client.Flags;

    /// <summary>Clients keep writing, so an OSD that is down misses objects. It needs recovery after it has started again.</summary>
    public IPgStatistics AfterWrites() => Predict(Write);

    /// <summary>Also shows the new mappings, as the checks of a script would see them.</summary>
    public IPgStatistics AfterPeering() => Predict(Peer);

    /// <param name="hasAllOsds">Whether every OSD that was down has returned with its data.</param>
    /// <param name="movesMisplaced">Whether backfill also finishes for the PGs that have all their copies.</param>
    /// <param name="osds">Only the PGs of these OSDs recover; null for all PGs.</param>
    public IPgStatistics AfterRecovery(bool hasAllOsds, bool movesMisplaced, IReadOnlySet<int>? osds = null) => Predict(pg =>
    {
        var isAwaited = osds is null || osds.Overlaps(pg.Copies.Osds) || osds.Overlaps(pg.Up);
        return isAwaited && (movesMisplaced || !HasAllCopies(pg)) ? Recover(pg, hasAllOsds) : Write(pg);
    });

    private static PgStat Edit(PgInfo info) => new(info, default);

    private static bool HaveSameOsds(Pg pg, int[] osds) => ShardsOf(osds, pg.Rule).ToHashSet().SetEquals(ShardsOf(pg.Up, pg.Rule));

    private PredictedStatistics Predict(Func<Pg, PgInfo> predict) => new(now.Map, usage.Measured.Statistics, id =>
    {
        var cursor = now.Mapper.OpenPool(id);
        var infos = new PgInfo[cursor.Count];
        for (var seed = 0u; seed < infos.Length; seed++)
        {
            cursor.MoveTo(seed);
            int[] up = [.. cursor.Up];
            var info = usage.Map.Client.Pools.TryGetValue(id, out var pool)
                ? usage.ReportsOf(id).FindInfo(PgMapper.StableModulo(seed, pool.PgCount))
                : new PgStat { State = Clean, Up = up, Acting = up }.Info;
            var outlook = now.Pools[id];
            infos[seed] = info is null
                ? new PgInfo()
                : predict(new Pg(info, usage.CopiesOf(id, seed), outlook.Pgs[seed], outlook.Rule, up));
        }

        return infos;
    });

    private int[] RunningOf(Pg pg) => [.. pg.Info.Acting.Select(osd => now.States.IsUp(osd) ? osd : Shards.NoOsd)];

    private bool HasAllCopies(Pg pg) =>
        pg.Copies is { IsDegraded: false, IsAllFound: true }
        && !pg.Info.State.HasFlag(PgState.Undersized)
        && pg.Info.Acting.Count == pg.Rule.Size
        && pg.Info.Acting.All(now.States.IsUp);

    private PgInfo Write(Pg pg)
    {
        var running = RunningOf(pg);
        var getsWrites = pg.Outlook.Status.ServesIo && !pg.Copies.IsEmpty && !Flags.HasFlag(OsdMapFlags.PauseWrites);
        if (!getsWrites || running.SequenceEqual(pg.Info.Acting))
        {
            return pg.Info;
        }

        var written = ShardsOf(running, pg.Rule);
        var earlier = pg.Copies.Groups.Where(group => !group.SequenceEqual(written));
        var report = Edit(pg.Info) with
        {
            State = (pg.Info.State & ~PgState.Clean) | PgState.Degraded | PgState.RecoveryWait,
            ObjectLocations = [.. earlier.Append(written).Select(static group => new PgLocation(group, Objects: 1))],
            AvailableNoMissing = [.. written.Where(shard => pg.Copies.IsCompleteOn(shard.Osd, shard.Shard, pg.Rule))],
        };
        return report.Info;
    }

    private PgInfo Peer(Pg pg)
    {
        var info = Write(pg);
        var running = RunningOf(pg);
        var added = (HaveSameOsds(pg, running) ? 0 : PgState.Remapped | PgState.BackfillWait)
            | (ShardsOf(running, pg.Rule).Length < pg.Rule.Size ? PgState.Undersized : 0);
        return added == 0 ? info : (Edit(info) with { State = (info.State & ~PgState.Clean) | added, Up = pg.Up }).Info;
    }

    private PgInfo Recover(Pg pg, bool hasAllOsds)
    {
        var running = RunningOf(pg);
        var isReadable = pg.Outlook.Status.Obstacle != PgObstacle.DataUnavailable && pg.Copies.IsAllFound;
        if (!(isReadable || hasAllOsds) || IsHeld(pg, running))
        {
            return Write(pg);
        }

        // Where CRUSH finds too few OSDs, the earlier ones keep their shards.
        int[] acting = pg.Rule.IsErasure
            ? [.. pg.Up.Zip(running, static (mapped, old) => mapped == Shards.NoOsd ? old : mapped)]
            : [.. pg.Up.Union(running).Where(static osd => osd != Shards.NoOsd).Take(pg.Rule.Size)];
        var shards = ShardsOf(acting, pg.Rule);
        var state = pg.Rule.ObstacleOf(shards) == PgObstacle.None ? PgState.Active : PgState.Peered;
        state |= shards.Length >= pg.Rule.Size ? PgState.Clean : PgState.Undersized | PgState.Degraded;
        state |= HaveSameOsds(pg, acting) ? 0 : PgState.Remapped;
        return new PgStat { State = state, Up = pg.Up, Acting = acting, AvailableNoMissing = shards }.Info;
    }

    private bool IsHeld(Pg pg, int[] running)
    {
        var targets = ShardsOf(pg.Up, pg.Rule).Except(ShardsOf(running, pg.Rule)).ToList();
        if (targets.Count == 0)
        {
            var isFull = running.Any(osd => now.Map.Exists(osd) && now.Map.StateOf(osd).HasFlag(OsdState.Full));
            return (isFull || Flags.HasFlag(OsdMapFlags.NoRecover)) && pg.Info.State.NeedsRecovery();
        }

        var isDegraded = ShardsOf(running, pg.Rule).Length < pg.Rule.Size;
        var holding = OsdMapFlags.NoRecover | OsdMapFlags.NoBackfill | (isDegraded ? 0 : OsdMapFlags.NoRebalance);
        return (Flags & holding) != 0 || targets.Exists(shard => now.LevelOf(shard.Osd) >= FullRatios.Effective(now.Map).BackfillFull);
    }

    private readonly record struct Pg(PgInfo Info, PgCopies Copies, PgOutlook Outlook, PeeringRule Rule, int[] Up);
}
