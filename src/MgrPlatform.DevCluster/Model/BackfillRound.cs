using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Maps.Pg;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.DevCluster.Model;

/// <summary>
/// The recovery and backfill of one interval. Each OSD can send and receive a number of bytes, and spends them on one PG after the
/// other. Degraded PGs go first, and a PG backfills only after its recovery.
/// </summary>
internal sealed class BackfillRound(PgLedger ledger, double bytesPerOsd, UTime now)
{
    private readonly Dictionary<int, double> _sent = [];
    private readonly Dictionary<int, double> _received = [];

    /// <returns>Whether any data has moved.</returns>
    public bool Run()
    {
        foreach (var pg in ledger.Queue.OrderBy(static pg => !pg.Stat.State.HasFlag(PgState.Degraded)).ToList())
        {
            var targets = pg.FindTargets();
            if (pg.IsPeered && pg.NeedsRecovery())
            {
                Recover(pg);
            }
            else if (pg.IsPeered && targets.Count > 0)
            {
                Advance(pg, targets);
            }
            else
            {
                pg.IsQueued = false;
            }
        }

        ledger.Queue.RemoveAll(static pg => !pg.IsQueued);
        return _sent.Count > 0;
    }

    private static double SizeOf(ModelPg pg) => Math.Max(1, pg.Footprint.Used);

    private static double BytesLeft(ModelPg pg, int position) => SizeOf(pg) * (1 - pg.ShareOf(pg.Up[position], position));

    private void Recover(ModelPg pg)
    {
        if (pg.FindNeeded(pg.Stat.Acting).Find(needed => pg.IsFound(needed, ledger.Map)) is not { } group)
        {
            return;
        }

        var primary = pg.Stat.ActingPrimary;
        var targets = group.Lacking.Where(shard => pg.IsIn(pg.Stat.Acting, shard)).Select(static shard => shard.Osd).ToList();
        var spent = Math.Max(_sent.GetValueOrDefault(primary), targets.Max(osd => _received.GetValueOrDefault(osd)));
        var room = targets.Min(osd => ledger.Osd(osd).RoomBelow(ledger.Map.Daemons.FullRatio));
        if (ledger.Map.Client.Flags.HasFlag(OsdMapFlags.NoRecover) || spent >= bytesPerOsd)
        {
            Wait(pg, PgState.RecoveryWait);
        }
        else if (room <= 0)
        {
            Wait(pg, PgState.RecoveryTooFull);
        }
        else
        {
            var objectSize = Math.Max(1, (double)group.Bytes / group.Objects / pg.Pool.DataShards);
            var objects = (long)Math.Min(group.Objects, Math.Ceiling(Math.Min(room, bytesPerOsd - spent) / objectSize));
            _sent[primary] = spent + (objects * objectSize);
            targets.ForEach(osd => _received[osd] = _sent[primary]);
            ledger.Update(pg, now, () => pg.Recover(group, objects), PgState.Recovering);
        }
    }

    private void Advance(ModelPg pg, List<int> targets)
    {
        var primary = pg.Stat.ActingPrimary;
        var spent = Math.Max(_sent.GetValueOrDefault(primary), targets.Max(position => _received.GetValueOrDefault(pg.Up[position])));
        if (IsPaused(pg))
        {
            Wait(pg, PgState.BackfillWait);
        }
        else if (targets.Exists(position => IsTooFull(pg, position)))
        {
            Wait(pg, PgState.BackfillTooFull);
        }
        else if (spent >= bytesPerOsd)
        {
            Wait(pg, PgState.BackfillWait);
        }
        else
        {
            var bytes = Math.Min(bytesPerOsd - spent, targets.Max(position => BytesLeft(pg, position)));
            _sent[primary] = spent + bytes;
            targets.ForEach(position => _received[pg.Up[position]] = spent + bytes);
            ledger.Update(pg, now, () => Copy(pg, targets, bytes), PgState.Backfilling);
        }
    }

    private bool IsPaused(ModelPg pg)
    {
        var flags = ledger.Map.Client.Flags;
        return (flags & (OsdMapFlags.NoBackfill | OsdMapFlags.NoRecover)) != 0
            || (flags.HasFlag(OsdMapFlags.NoRebalance) && !pg.Stat.State.HasFlag(PgState.Degraded));
    }

    private bool IsTooFull(ModelPg pg, int position) =>
        BytesLeft(pg, position) > ledger.Osd(pg.Up[position]).RoomBelow(ledger.Map.Daemons.BackfillFullRatio);

    private void Wait(ModelPg pg, PgState state)
    {
        if ((pg.Stat.State & (Peering.BackfillStates | Peering.RecoveryStates)) != state)
        {
            ledger.Update(pg, now, progress: state);
        }
    }

    private static void Copy(ModelPg pg, List<int> targets, double bytes)
    {
        long objects = 0, data = 0;
        foreach (var position in targets)
        {
            var before = pg.ShareOf(pg.Up[position], position);
            var after = bytes >= BytesLeft(pg, position) ? 1 : Math.Min(1, before + (bytes / SizeOf(pg)));
            pg.SetShare(pg.Up[position], position, after);
            objects = Math.Max(objects, (long)(pg.Objects * after) - (long)(pg.Objects * before));
            data = Math.Max(data, (long)(pg.Bytes * (after - before)));
        }

        var recovered = ObjectStatSum.Of((ObjectStat.ObjectsRecovered, objects), (ObjectStat.BytesRecovered, data));
        pg.Stat = pg.Stat with { Stats = pg.Stat.Stats.Add(recovered) };
    }
}
