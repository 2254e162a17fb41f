using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Maps.Pg;

namespace MgrPlatform.DevCluster.Model;

/// <summary>Tracks the objects that copies of a PG have missed, and restores them within the acting set.</summary>
internal static class LogRecovery
{
    /// <summary>The length of a PG's log with Ceph's defaults and 100 PGs per OSD. A copy that is further behind needs backfill.</summary>
    public const int LogEntries = 3000;

    public static long CountMissing(this ModelPg pg, PgCopy copy) =>
        pg.Missing.Count == 0 ? 0 : pg.Missing.Where(group => group.IsMissingFrom(copy)).Sum(static group => group.Objects);

    /// <summary>The part of the PG's space that a copy takes.</summary>
    public static double StoredShare(this ModelPg pg, PgCopy copy) => pg.Missing.Count == 0 ? copy.Share : ShareWithoutMissing(pg, copy);

    /// <summary>The objects that a member of the acting set lacks.</summary>
    public static List<MissingObjects> FindNeeded(this ModelPg pg, IReadOnlyList<int> acting) =>
        pg.Missing.FindAll(group => Array.Exists(group.Lacking, shard => pg.IsIn(acting, shard)));

    public static bool NeedsRecovery(this ModelPg pg) => pg.Missing.Count > 0 && pg.FindNeeded(pg.Stat.Acting).Count > 0;

    /// <summary>The copies that are up and have the objects, also outside the acting set.</summary>
    public static IEnumerable<PgShard> FindHolders(this ModelPg pg, MissingObjects group, OsdMap map) =>
        pg.Copies.Where(copy => copy.IsComplete && map.IsUp(copy.Osd) && !group.IsMissingFrom(copy)).Select(static copy => copy.Id);

    public static bool IsFound(this ModelPg pg, MissingObjects group, OsdMap map) => CanRead(pg, pg.FindHolders(group, map));

    public static long CountUnfound(this ModelPg pg, IReadOnlyList<int> acting, OsdMap map) =>
        pg.FindNeeded(acting).Where(group => !pg.IsFound(group, map)).Sum(static group => group.Objects);

    /// <summary>Gives the acting set the current log. Returns false if too few of the copies that have it are up.</summary>
    public static bool TryShareLog(this ModelPg pg, int[] acting, OsdMap map)
    {
        if (!pg.Copies.Exists(static copy => copy.HasOldLog))
        {
            return true;
        }

        if (!CanRead(pg, pg.Copies.Where(copy => copy.IsCurrent && map.IsUp(copy.Osd)).Select(static copy => copy.Id)))
        {
            return false;
        }

        pg.ChangeCopies(copy => pg.IsIn(acting, copy) ? copy with { HasOldLog = false } : copy);
        return true;
    }

    /// <summary>Records a write, already counted in the statistics, for the complete copies outside the acting set.</summary>
    public static void MissWrite(this ModelPg pg, long objects, long bytes)
    {
        var absent = pg.Copies.FindAll(copy => copy.IsComplete && !pg.IsIn(pg.Stat.Acting, copy));
        pg.Missing.Add(new MissingObjects(objects, bytes, [.. absent.Select(static copy => copy.Id)]));

        // The log is not trimmed while recovery needs it.
        var isTrimmed = !pg.NeedsRecovery();
        pg.ChangeCopies(copy => absent.Contains(copy) ? FallBehind(copy) : copy);

        PgCopy FallBehind(PgCopy copy) => isTrimmed && pg.CountMissing(copy) > LogEntries
            ? new PgCopy(copy.Osd, copy.Shard, Math.Min(PgCopy.AlmostComplete, pg.StoredShare(copy)))
            : copy with { HasOldLog = true };
    }

    /// <summary>Copies some objects of a group to the acting set.</summary>
    public static void Recover(this ModelPg pg, MissingObjects group, long objects)
    {
        var (taken, left) = group.Take(objects);
        pg.Missing[pg.Missing.IndexOf(group)] = left;
        pg.Missing.Add(taken with { Lacking = Array.FindAll(group.Lacking, shard => !pg.IsIn(pg.Stat.Acting, shard)) });
        var recovered = ObjectStatSum.Of((ObjectStat.ObjectsRecovered, objects), (ObjectStat.BytesRecovered, taken.Bytes));
        pg.Stat = pg.Stat with { Stats = pg.Stat.Stats.Add(recovered) };
    }

    /// <summary>Forgets the copies that are gone or need backfill, and joins the groups that the same copies lack.</summary>
    public static void CompactMissing(this ModelPg pg)
    {
        if (pg.Missing.Count == 0)
        {
            return;
        }

        var groups = pg.Missing.FindAll(static group => group.Objects > 0);
        pg.Missing.Clear();
        foreach (var group in groups)
        {
            PgShard[] lacking = [.. pg.Copies.Where(copy => copy.IsComplete && group.IsMissingFrom(copy)).Select(static copy => copy.Id)];
            if (pg.Missing.FindIndex(other => other.Lacking.SequenceEqual(lacking)) is >= 0 and var at)
            {
                pg.Missing[at] = new MissingObjects(pg.Missing[at].Objects + group.Objects, pg.Missing[at].Bytes + group.Bytes, lacking);
            }
            else if (lacking.Length > 0)
            {
                pg.Missing.Add(group with { Lacking = lacking });
            }
        }
    }

    private static double ShareWithoutMissing(ModelPg pg, PgCopy copy)
    {
        double bytes = pg.Missing.Where(group => group.IsMissingFrom(copy)).Sum(static group => group.Bytes);
        return copy.Share * Math.Max(0, 1 - (bytes / Math.Max(1, pg.Bytes)));
    }

    private static bool CanRead(ModelPg pg, IEnumerable<PgShard> shards) =>
        shards.DistinctBy(static shard => shard.Shard).Count() >= pg.Pool.DataShards;
}
