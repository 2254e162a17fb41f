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
        var widths = after > before ? pool.Pgs.ConvertAll(pg => ModelPool.WidthOf(pg.Id.Seed, before)) : [];
        for (var seed = before; seed < after; seed++)
        {
            var child = new ModelPg(pool, seed, PoolLoader.NewStat(ledger.Map));
            if (before > 0)
            {
                var parent = (int)PgMapper.StableModulo(seed, before);
                var width = ModelPool.WidthOf(seed, after);
                Split(pool.Pgs[parent], child, width / widths[parent]);
                widths[parent] -= width;
                changed.Add(pool.Pgs[parent]);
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

    /// <summary>Writes to all active PGs evenly, and stops when an OSD is full.</summary>
    /// <returns>The bytes that were written.</returns>
    public long Fill(long bytes)
    {
        var active = pool.Pgs.FindAll(static pg => pg.IsPeered && pg.Stat.State.HasFlag(PgState.Active));
        Dictionary<int, double> wanted = [];
        foreach (var pg in active)
        {
            foreach (var osd in pg.Stat.Acting.Where(static osd => osd != ModelPg.NoOsd))
            {
                wanted[osd] = wanted.GetValueOrDefault(osd) + (bytes * WidthOf(pg) / pool.DataShards);
            }
        }

        var fraction = wanted.Select(pair => RoomOf(pair.Key) / pair.Value).Append(1).Min();
        var written = 0L;
        foreach (var pg in active)
        {
            var added = (long)(bytes * fraction * WidthOf(pg));
            if (added > 0)
            {
                ledger.Update(pg, now, () => Write(pg, added));
                written += added;
            }
        }

        return written;
    }

    private static void Write(ModelPg pg, long bytes)
    {
        var before = pg.Footprint.Used;
        pg.Footprint += Footprint.Plain(bytes / pg.Pool.DataShards);
        var added = ObjectStatSum.Of((ObjectStat.Bytes, bytes), (ObjectStat.Objects, (bytes + ObjectSize - 1) / ObjectSize));
        pg.Stat = pg.Stat with { Stats = pg.Stat.Stats.Add(added) };

        // Copies outside the acting set miss the write.
        var kept = Math.Min(PgCopy.AlmostComplete, (double)before / Math.Max(1, pg.Footprint.Used));
        for (var at = 0; at < pg.Copies.Count; at++)
        {
            var copy = pg.Copies[at];
            pg.Copies[at] = pg.IsIn(pg.Stat.Acting, copy) ? copy : copy with { Share = copy.Share * kept };
        }
    }

    private double WidthOf(ModelPg pg) => ModelPool.WidthOf(pg.Id.Seed, (uint)pool.Pgs.Count);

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
        parent.Stat = parent.Stat with { Stats = parent.Stat.Stats.Subtract(stats) };
        parent.Footprint -= child.Footprint;
        ledger.Add(parent);
    }

    private void Merge(ModelPg source, ModelPg target)
    {
        ledger.Remove(target);
        target.Stat = target.Stat with { Stats = target.Stat.Stats.Add(source.Stat.Stats) };
        target.Footprint += source.Footprint;
        ledger.Add(target);
        ledger.Delete(source);
    }
}
