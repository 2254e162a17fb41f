using System.Globalization;
using MgrPlatform.Manager.Pg;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Maps.Pg;

namespace MgrPlatform.Manager.Placement;

/// <summary>What the OSDs have reported about the PGs of one pool.</summary>
internal sealed class PoolReports
{
    private readonly IReadOnlyList<PgStat> _pgs = [];
    private readonly double _shardBytesPerByte;

    public PoolReports(OsdMap map, long id, PgMapSnapshot statistics)
    {
        var pool = map.Client.Pools[id];
        DataShards = pool.Type == PoolType.Erasure ? CountDataShards(map, pool) : 1;

        // Statistics from before a split or merge describe other PGs.
        if (statistics.PoolOf(id) is { } reported && reported.Pgs.Count == pool.PgCount)
        {
            _pgs = reported.Pgs;
            _shardBytesPerByte = MeasureAllocation(reported) ?? (1.0 / DataShards);
        }
    }

    public int DataShards { get; }

    public PgStat? Find(uint seed) => seed < _pgs.Count && _pgs[(int)seed] is { State: not PgState.Unknown } stat ? stat : null;

    public long? ShardBytes(uint seed) => Find(seed) is { } stat
        ? Math.Max(0, (long)Math.Round(stat.Stats[ObjectStat.Bytes] * _shardBytesPerByte) + stat.Stats[ObjectStat.OmapBytes])
        : null;

    /// <summary>Where the data is. The map's own acting set jumps to the new OSDs until the primary has asked for a pg_temp.</summary>
    public ReadOnlySpan<int> Acting(uint seed, PgCursor cursor) =>
        Find(seed) is { Acting: var reported } ? reported as int[] ?? [.. reported] : cursor.Acting;

    private static int CountDataShards(OsdMap map, PgPool pool)
    {
        const int DefaultStripeUnit = 4096;
        var profile = map.Client.ErasureCodeProfiles.GetValueOrDefault(pool.ErasureCodeProfile);
        if (int.TryParse(profile?.GetValueOrDefault("k"), CultureInfo.InvariantCulture, out var k) && k > 0)
        {
            return k;
        }

        // An LRC profile may have a mapping instead of k.
        var count = profile?.GetValueOrDefault("mapping")?.Count(static chunk => chunk == 'D');
        return Math.Max(1, count ?? (int)(pool.StripeWidth / DefaultStripeUnit));
    }

    /// <summary>The space that a shard takes for each byte of its PG, with compression and allocation overhead.</summary>
    private static double? MeasureAllocation(PoolSnapshot pool)
    {
        var stores = pool.Statfs.ToDictionary();
        HashSet<int> counted = [];
        double allocated = 0, stored = 0;
        foreach (var pg in pool.Pgs)
        {
            if (pg.State == PgState.Unknown)
            {
                return null;
            }

            for (var position = 0; position < pg.Acting.Count; position++)
            {
                if (stores.TryGetValue(pg.Acting[position], out var store))
                {
                    allocated += counted.Add(pg.Acting[position]) ? store.Allocated : 0;
                    stored += pg.Stats[ObjectStat.Bytes];
                }
            }
        }

        return allocated > 0 && stored > 0 ? allocated / stored : null;
    }
}
