using MgrPlatform.Snapshots;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Maps.Pg;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.DevCluster.Model;

/// <summary>Changes of a pool's data: splits, merges and writes.</summary>
internal sealed class PoolChanges(PgLedger ledger, ModelPool pool, UTime now)
{
    private const long ObjectSize = 4 << 20;

    // Rounding must not leave a filled OSD just below the full ratio.
    private const double FullMargin = 1e-5;

    /// <summary>Brings the number of PGs to <c>pg_num</c>. The caller maps them afterwards.</summary>
    /// <returns>The PGs that are new or have changed.</returns>
    public HashSet<ModelPg> Resize()
    {
        var before = (uint)pool.Pgs.Count;
        var after = pool.Settings.PgCount;
        HashSet<ModelPg> changed = [];
        var widths = after > before ? pool.Pgs.ConvertAll(pg => PgEstimates.WidthOf(pg.Id.Seed, before)) : [];
        for (var seed = before; seed < after; seed++)
        {
            var child = new ModelPg(pool, seed, PoolLoader.NewStat(ledger.Map, now));
            if (before > 0)
            {
                var parent = (int)PgMapper.StableModulo(seed, before);
                var width = PgEstimates.WidthOf(seed, after);
                Split(pool.Pgs[parent], child, width / widths[parent]);
                widths[parent] -= width;
                changed.Add(pool.Pgs[parent]);
            }
            else if (!child.IsNew)
            {
                // After a restart, the model can meet a pool that the monitors have already seen created.
                child.Stat = child.Stat with { State = PgState.Creating };
            }

            pool.Pgs.Add(child);
            ledger.Add(child);
            changed.Add(child);
        }

        for (var seed = after; seed < before && after > 0; seed++)
        {
            var target = pool.Pgs[(int)PgMapper.StableModulo(seed, after)];
            Merge(pool.Pgs[(int)seed], target);
            changed.Add(target);
        }

        pool.Pgs.RemoveRange((int)after, pool.Pgs.Count - (int)after);
        return changed;
    }

    /// <summary>Writes to all active PGs evenly, and stops where Ceph would block a client.</summary>
    public FillResult Fill(long bytes)
    {
        if (FindBlockingFlag() is { } flag)
        {
            return new FillResult(0, flag);
        }

        var bytesLeft = QuotaLeft(pool.Settings.QuotaMaxBytes, ObjectStat.Bytes);
        var objectsLeft = QuotaLeft(pool.Settings.QuotaMaxObjects, ObjectStat.Objects);
        var active = pool.Pgs.FindAll(static pg => pg.IsPeered && pg.Stat.State.HasFlag(PgState.Active));

        // Each PG's part is rounded down, which must not leave the pool just below its quota.
        var allowed = Math.Min(bytes, Math.Min(bytesLeft, objectsLeft * ObjectSize) + pool.Pgs.Count);
        var (fraction, fullest) = FindRoom(active, allowed);
        var written = 0L;
        foreach (var pg in active)
        {
            var added = (long)Math.Min(allowed * fraction * WidthOf(pg), Math.Min(bytesLeft, objectsLeft * ObjectSize));
            if (added > 0)
            {
                ledger.Update(pg, now, () => Write(pg, added));
                written += added;
                bytesLeft -= added;
                objectsLeft -= Math.Ceiling((double)added / ObjectSize);
            }
        }

        var obstacle = written > 0 && bytes - written <= pool.Pgs.Count ? null
            : bytesLeft <= 0 ? "the pool has reached its max_bytes quota"
            : objectsLeft <= 0 ? "the pool has reached its max_objects quota"
            : fraction < 1 ? $"osd.{fullest} is full"
            : active.Count < pool.Pgs.Count ? "some of the pool's PGs are inactive"
            : null;
        return new FillResult(written, obstacle);
    }

    /// <summary>A full flag that comes from a quota is ignored here, so that the quota is named.</summary>
    private string? FindBlockingFlag() =>
        ledger.Map.Client.Flags.HasFlag(OsdMapFlags.PauseWrites) ? "writes are paused; see 'osd unpause'"
        : ledger.Map.Client.Flags.HasFlag(OsdMapFlags.Full) ? "the cluster has the full flag"
        : (pool.Settings.Flags & (PoolFlags.Full | PoolFlags.FullQuota)) == PoolFlags.Full ? "the pool has the full flag"
        : pool.Settings.Flags.HasFlag(PoolFlags.Eio) ? "the pool has the eio flag"
        : null;

    private double QuotaLeft(ulong quota, ObjectStat stat) =>
        quota == 0 ? double.PositiveInfinity : Math.Max(0, quota - pool.Pgs.Sum(pg => (double)pg.Stat.Stats[stat]));

    /// <summary>The fraction of a write that fits, and the OSD that limits it.</summary>
    private (double Fraction, int Osd) FindRoom(List<ModelPg> active, double bytes)
    {
        Dictionary<int, double> wanted = [];
        foreach (var pg in active)
        {
            foreach (var osd in pg.Stat.Acting.Where(static osd => osd != ModelPg.NoOsd))
            {
                wanted[osd] = wanted.GetValueOrDefault(osd) + (bytes * WidthOf(pg) / pool.DataShards);
            }
        }

        return wanted.Select(pair => (RoomOf(pair.Key) / pair.Value, pair.Key)).Append((1.0, -1)).Min();
    }

    private static void Write(ModelPg pg, long bytes)
    {
        var before = pg.Footprint.Used;
        pg.Footprint += Footprint.Plain(bytes / pg.Pool.DataShards);
        var objects = (bytes + ObjectSize - 1) / ObjectSize;
        var added = ObjectStatSum.Of((ObjectStat.Bytes, bytes), (ObjectStat.Objects, objects));
        pg.Stat = pg.Stat with { Stats = pg.Stat.Stats.Add(added) };

        // Copies outside the acting set miss the write.
        var kept = Math.Min(PgCopy.AlmostComplete, (double)before / Math.Max(1, pg.Footprint.Used));
        pg.ChangeCopies(copy => copy.IsComplete ? copy : copy with { Share = copy.Share * kept });
        pg.MissWrite(objects, bytes);
    }

    private double WidthOf(ModelPg pg) => PgEstimates.WidthOf(pg.Id.Seed, (uint)pool.Pgs.Count);

    private double RoomOf(int id)
    {
        var osd = ledger.Osd(id);
        var room = osd.RoomBelow(ledger.Map.Daemons.FullRatio);
        return room > 0 ? room + (osd.Stat.Statfs.Total * FullMargin) : 0;
    }

    private void Split(ModelPg parent, ModelPg child, double fraction)
    {
        ledger.Remove(parent);
        var stats = ObjectStatSum.From([.. parent.Stat.Stats.Values.Select(count => (long)(count * fraction))]);
        child.Stat = parent.Stat with { Stats = stats, Parent = parent.Id };
        child.Footprint = parent.Footprint.Times(fraction);
        child.Copies.AddRange(parent.Copies);
        for (var at = 0; at < parent.Missing.Count; at++)
        {
            var (taken, left) = parent.Missing[at].Take((long)(parent.Missing[at].Objects * fraction));
            child.Missing.Add(taken);
            parent.Missing[at] = left;
        }

        child.LostObjects = (long)(parent.LostObjects * fraction);
        parent.LostObjects -= child.LostObjects;
        parent.Stat = parent.Stat with { Stats = parent.Stat.Stats.Subtract(stats) };
        parent.Footprint -= child.Footprint;
        ledger.Add(parent);
    }

    private void Merge(ModelPg source, ModelPg target)
    {
        ledger.Remove(target);
        target.Stat = target.Stat with { Stats = target.Stat.Stats.Add(source.Stat.Stats) };
        target.LostObjects += source.LostObjects;
        target.Footprint += source.Footprint;
        ledger.Add(target);
        ledger.Delete(source);
    }
}
