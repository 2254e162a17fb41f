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

    public sbyte ShardAt(int position) => IsErasure ? (sbyte)position : PgShard.NoShard;
}
