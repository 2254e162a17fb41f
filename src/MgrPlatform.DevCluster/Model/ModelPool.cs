using System.Globalization;
using System.Numerics;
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
        DataShards = IsErasure ? DataShardsOf(map, Settings) : 1;
    }

    public long Id { get; }

    public PgPool Settings { get; set; }

    public List<ModelPg> Pgs { get; } = [];

    /// <summary>How many copies or shards are needed to read an object. Each of them stores this fraction of it.</summary>
    public int DataShards { get; }

    public bool IsErasure => Settings.Type == PoolType.Erasure;

    /// <summary>The fraction of a pool's objects in one PG. Unless the count is a power of two, some PGs are twice as large.</summary>
    public static double WidthOf(uint seed, uint pgCount)
    {
        var slots = BitOperations.RoundUpToPowerOf2(pgCount);
        var isUnsplit = seed < slots / 2 && seed + (slots / 2) >= pgCount;
        return (isUnsplit ? 2.0 : 1.0) / slots;
    }

    public sbyte ShardAt(int position) => IsErasure ? (sbyte)position : PgShard.NoShard;

    private static int DataShardsOf(OsdMap map, PgPool pool) =>
        map.Client.ErasureCodeProfiles.TryGetValue(pool.ErasureCodeProfile, out var profile)
        && profile.TryGetValue("k", out var text)
        && int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var k) && k > 0
            ? k
            : Math.Max(1, pool.MinSize - 1); // A layered LRC profile has no k.
}
