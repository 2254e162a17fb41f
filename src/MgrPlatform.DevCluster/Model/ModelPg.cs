using MgrPlatform.Wire.Maps.Crush;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Maps.Pg;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.DevCluster.Model;

/// <summary>A PG: where CRUSH wants it, which OSDs store it, and what its primary reports.</summary>
internal sealed class ModelPg(ModelPool pool, uint seed, PgStat stat)
{
    public const int NoOsd = CrushMapper.NoDevice;

    public ModelPool Pool => pool;

    public PgId Id => new(pool.Id, seed);

    /// <summary>The snapshot's own record, until something happens to this PG.</summary>
    public PgStat Stat { get; set; } = stat;

    /// <summary>The space of one complete copy or shard.</summary>
    public Footprint Footprint { get; set; }

    public List<PgCopy> Copies { get; } = [];

    public List<MissingObjects> Missing { get; } = [];

    /// <summary>The unfound objects of a snapshot that has no locations for them. They stay unfound.</summary>
    public long LostObjects { get; set; }

    public int[] Up { get; set; } = [];

    public int UpPrimary { get; set; } = -1;

    /// <summary>Whether it is in the queue for recovery and backfill.</summary>
    public bool IsQueued { get; set; }

    /// <summary>The scrub that was requested. It waits until the PG is clean.</summary>
    public ScrubKind Scrub { get; set; }

    public long Objects => Stat.Stats[ObjectStat.Objects];

    public long Bytes => Stat.Stats[ObjectStat.Bytes];

    public bool IsEmpty => Objects == 0 && Bytes == 0;

    /// <summary>Whether it has never been active, so that it cannot have lost data.</summary>
    public bool IsNew =>
        Stat.State.HasFlag(PgState.Creating) || (Stat.State == PgState.Unknown && pool.Settings.Flags.HasFlag(PoolFlags.Creating));

    /// <summary>Whether enough of its data is on OSDs that are up to copy it.</summary>
    public bool IsPeered => (Stat.State & (PgState.Active | PgState.Peered)) != 0 && !Stat.State.HasFlag(PgState.Stale);

    public bool IsRemapped => !Stat.Acting.SequenceEqual(Stat.Up);

    /// <summary>The share of an OSD in this position of an up or acting set; 0 if it has no such copy.</summary>
    public double ShareOf(int osd, int position) => IndexOf(osd, pool.ShardAt(position)) is >= 0 and var at ? Copies[at].Share : 0;

    /// <summary>Whether the OSD in this position of the up set has yet to create the PG.</summary>
    public bool IsAbsentAt(int position) => Up[position] != NoOsd && IndexOf(Up[position], pool.ShardAt(position)) < 0;

    public void SetShare(int osd, int position, double share)
    {
        var copy = new PgCopy(osd, pool.ShardAt(position), share);
        if (IndexOf(osd, copy.Shard) is >= 0 and var at)
        {
            Copies[at] = copy;
        }
        else
        {
            Copies.Add(copy);
        }
    }

    public void ChangeCopies(Func<PgCopy, PgCopy> change)
    {
        for (var at = 0; at < Copies.Count; at++)
        {
            Copies[at] = change(Copies[at]);
        }
    }

    /// <summary>The positions in the up set whose OSDs need backfill.</summary>
    public List<int> FindTargets()
    {
        List<int> targets = [];
        for (var position = 0; position < Up.Length; position++)
        {
            if (Up[position] != NoOsd && ShareOf(Up[position], position) < 1)
            {
                targets.Add(position);
            }
        }

        return targets;
    }

    /// <summary>The OSDs that are up and have a complete copy, preferring the up set, as Ceph's peering chooses them.</summary>
    public int[] ChooseActing(OsdMap map) => pool.IsErasure ? ChooseShards(map) : ChooseReplicas(map);

    public bool IsIn(IReadOnlyList<int> osds, PgCopy copy) => IsIn(osds, copy.Id);

    public bool IsIn(IReadOnlyList<int> osds, PgShard copy) =>
        pool.IsErasure ? copy.Shard >= 0 && copy.Shard < osds.Count && osds[copy.Shard] == copy.Osd : osds.Contains(copy.Osd);

    private int[] ChooseReplicas(OsdMap map)
    {
        var acting = Up.Where(osd => ShareOf(osd, 0) >= 1).ToList();
        foreach (var copy in Copies)
        {
            if (acting.Count < pool.Settings.Size && copy.IsComplete && map.IsUp(copy.Osd) && !acting.Contains(copy.Osd))
            {
                acting.Add(copy.Osd);
            }
        }

        return [.. acting];
    }

    private int[] ChooseShards(OsdMap map)
    {
        var acting = new int[Up.Length > 0 ? Up.Length : pool.Settings.Size];
        Array.Fill(acting, NoOsd);
        foreach (var copy in Copies)
        {
            var isUsable = copy.IsComplete && map.IsUp(copy.Osd) && copy.Shard >= 0 && copy.Shard < acting.Length;
            if (isUsable && (acting[copy.Shard] == NoOsd || IsIn(Up, copy)))
            {
                acting[copy.Shard] = copy.Osd;
            }
        }

        return acting;
    }

    private int IndexOf(int osd, sbyte shard)
    {
        for (var at = 0; at < Copies.Count; at++)
        {
            if (Copies[at].Osd == osd && Copies[at].Shard == shard)
            {
                return at;
            }
        }

        return -1;
    }
}
