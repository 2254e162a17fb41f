using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Maps.Pg;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Manager.Commands;

/// <summary>Finds a PG's primary OSD in the OSD map, and the shard of the PG that it holds.</summary>
internal sealed class PrimaryShards(OsdMap map)
{
    private readonly PgMapper _mapper = new(map);

    /// <summary>The primary is -1 when the PG has none.</summary>
    public (int Primary, ShardedPgId Pg) Of(PgId id)
    {
        var placement = _mapper.Map(id);
        var primary = placement.ActingPrimary;
        var shard = PgShard.NoShard;
        if (map.Client.Pools.TryGetValue(id.Pool, out var pool) && pool.Type == PoolType.Erasure)
        {
            for (var at = 0; at < placement.Acting.Count; at++)
            {
                if (placement.Acting[at] == primary)
                {
                    shard = (sbyte)at;
                    break;
                }
            }
        }

        return (primary, new ShardedPgId(id, shard));
    }

    public bool Exists(PgId id) => map.Client.Pools.TryGetValue(id.Pool, out var pool) && id.Seed < pool.PgCount;

    /// <summary>As Ceph prints it: a shard of an erasure-coded PG by its number.</summary>
    public static string Text(ShardedPgId id) => id.Shard == PgShard.NoShard ? $"{id.Pg}" : $"{id.Pg}s{id.Shard}";
}
