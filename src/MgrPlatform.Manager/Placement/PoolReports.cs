using System.Globalization;
using MgrPlatform.Manager.Pg;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Maps.Pg;

namespace MgrPlatform.Manager.Placement;

/// <summary>What the OSDs have reported about the PGs of one pool.</summary>
internal sealed class PoolReports
{
    private readonly PgList? _pgs;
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

    public PgStat? Find(uint seed) => FindLasting(seed) is null ? null : _pgs![(int)seed];

    public long? ShardBytes(uint seed)
    {
        if (FindLasting(seed) is null)
        {
            return null;
        }

        var counters = _pgs!.Counters((int)seed);
        var data = (long)Math.Round(counters.CountOf(ObjectStat.Bytes) * _shardBytesPerByte);
        return Math.Max(0, data + counters.CountOf(ObjectStat.OmapBytes));
    }

    /// <summary>Where the data is. The map's own acting set jumps to the new OSDs until the primary has asked for a pg_temp.</summary>
    public ReadOnlySpan<int> Acting(uint seed, PgCursor cursor) =>
        FindLasting(seed) is { Acting: var reported } ? reported as int[] ?? [.. reported] : cursor.Acting;

    private LastingPart? FindLasting(uint seed) =>
        seed < _pgs?.Count && _pgs.Lasting((int)seed) is { State: not PgState.Unknown } part ? part : null;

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
        HashSet<int> counted = [];
        double allocated = 0, stored = 0;
        for (var seed = 0; seed < pool.Pgs.Count; seed++)
        {
            var pg = pool.Pgs.Lasting(seed);
            var bytes = pool.Pgs.Counters(seed).CountOf(ObjectStat.Bytes);
            if (pg.State == PgState.Unknown)
            {
                return null;
            }

            for (var position = 0; position < pg.Acting.Count; position++)
            {
                if (pool.Statfs.TryGetValue(pg.Acting[position], out var store))
                {
                    allocated += counted.Add(pg.Acting[position]) ? store.Allocated : 0;
                    stored += bytes;
                }
            }
        }

        return allocated > 0 && stored > 0 ? allocated / stored : null;
    }
}
