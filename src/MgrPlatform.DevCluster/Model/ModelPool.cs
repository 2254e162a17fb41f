using MgrPlatform.Snapshots;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Maps.Pg;

namespace MgrPlatform.DevCluster.Model;

/// <summary>A pool's settings and its PGs, by number.</summary>
internal sealed class ModelPool
{
    public ModelPool(long id, OsdMap map)
    {
        Id = id;
        Settings = map.Client.Pools[id];
        DataShards = PgEstimates.DataShardsOf(map, Settings);
    }

    public long Id { get; }

    public PgPool Settings { get; set; }

    public List<ModelPg> Pgs { get; } = [];

    /// <inheritdoc cref="PgEstimates.DataShardsOf"/>
    public int DataShards { get; }

    public bool IsErasure => Settings.Type == PoolType.Erasure;

    /// <summary>The two PGs that the manager has selected for a merge, or null.</summary>
    public (ModelPg Source, ModelPg Target)? PendingMerge =>
        Settings.PgCountPending is > 0 and var last && last + 1 == Settings.PgCount && Pgs.Count == Settings.PgCount
            ? (Pgs[(int)last], Pgs[(int)PgMapper.StableModulo(last, last)])
            : null;

    public bool IsMerging(ModelPg pg) => PendingMerge is var (source, target) && (pg == source || pg == target);

    public sbyte ShardAt(int position) => IsErasure ? (sbyte)position : PgShard.NoShard;
}
