using MgrPlatform.Placement.Copies;
using MgrPlatform.Snapshots;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Maps.Pg;

namespace MgrPlatform.Placement;

/// <summary>What the OSDs have reported about the PGs of one pool.</summary>
internal sealed class PoolReports
{
    /// <summary>The share of a pool that is enough to measure its allocation.</summary>
    private const double MinSample = 0.1;

    private readonly IPoolStatistics? _reported;
    private readonly Sizes?[] _sizes;
    private double _shardBytesPerByte;

    public PoolReports(OsdMap map, long id, IPgStatistics? statistics)
    {
        var pool = map.Client.Pools[id];
        DataShards = PgEstimates.DataShardsOf(map, pool);

        // Statistics from before a split or merge describe other PGs.
        if (statistics?.PoolOf(id) is { } reported && reported.PgCount == pool.PgCount)
        {
            _reported = reported;
        }

        _sizes = [.. Enumerable.Range(0, (int)pool.PgCount).Select(ReadSizes)];
        _shardBytesPerByte = 1.0 / DataShards;
    }

    public int DataShards { get; }

    public PgStat? Find(uint seed) => FindInfo(seed) is { } info ? new PgStat(info, _reported!.Counters((int)seed)) : null;

    public long LargestShard => Enumerable.Range(0, _reported?.PgCount ?? 0).Max(seed => ShardData((uint)seed)) ?? 0;

    /// <summary>The space that one shard takes, without omap.</summary>
    public long? ShardData(uint seed) =>
        _sizes[seed]?.Bytes is { } bytes ? Math.Max(0, (long)Math.Round(bytes * _shardBytesPerByte)) : null;

    public long? ShardBytes(uint seed) => ShardData(seed) + Math.Max(0, _sizes[seed]?.OmapBytes ?? 0);

    /// <summary>The copies of objects that are degraded or misplaced.</summary>
    public long ObjectsToCopy(uint seed) => _sizes[seed]?.ObjectsToCopy ?? 0;

    public bool IsRecovering(uint seed) => FindInfo(seed) is { } pg && pg.State.NeedsRecovery();

    /// <summary>Measures the space that a shard takes for each byte of its PG, with compression and allocation overhead.</summary>
    /// <param name="isSettled">Whether an OSD has only complete shards. Others have allocated more than their shards take.</param>
    public void MeasureAllocation(Func<int, bool> isSettled)
    {
        if (_reported is null || SumStoredBytes(_reported) is not { } storedOn)
        {
            return;
        }

        // After a large change, no OSD may be settled. Those with the least allocation for their shards are then closest to it.
        var sample = storedOn.Where(static osd => osd.Value > 0)
            .Select(osd => (IsSettled: isSettled(osd.Key), Stored: osd.Value, _reported.Statfs[osd.Key].Allocated))
            .OrderBy(static osd => !osd.IsSettled)
            .ThenBy(static osd => osd.Allocated / osd.Stored);
        var wanted = MinSample * storedOn.Values.Sum();
        double allocated = 0;
        double stored = 0;
        foreach (var osd in sample.TakeWhile(osd => osd.IsSettled || stored < wanted))
        {
            allocated += osd.Allocated;
            stored += osd.Stored;
        }

        if (allocated > 0)
        {
            _shardBytesPerByte = allocated / stored;
        }
    }

    /// <summary>Where the data is. The map's own acting set jumps to the new OSDs until the primary has asked for a pg_temp.</summary>
    public ReadOnlySpan<int> Acting(uint seed, PgCursor cursor) => FindActing(seed) is { } reported ? reported : cursor.Acting;

    public int[]? FindActing(uint seed) => FindInfo(seed) is { Acting: var reported } ? reported as int[] ?? [.. reported] : null;

    /// <summary>What clients have stored in the PGs that have reported.</summary>
    public (long Bytes, long Objects) SumContents() =>
        (_sizes.Sum(static pg => pg?.Bytes ?? 0), _sizes.Sum(static pg => pg?.Objects ?? 0));

    /// <summary>A PG that has not reported is assumed to be on its acting OSDs, and to need every OSD that is down.</summary>
    public PgCopies ReadCopies(uint seed, PgCursor cursor, PeeringRule rule, OsdStates osds)
    {
        if (FindInfo(seed) is { } info)
        {
            return new PgCopies(info, _reported!.Counters((int)seed), rule, osds);
        }

        cursor.MoveTo(seed);
        return new PgCopies(new PgStat { Acting = cursor.Acting.ToArray() }.Info, default, rule, osds);
    }

    public PgInfo? FindInfo(uint seed) =>
        seed < _reported?.PgCount && _reported.Info((int)seed) is { State: not PgState.Unknown } part ? part : null;

    // A PG's counters are compressed, so they are read only once.
    private Sizes? ReadSizes(int seed)
    {
        if (FindInfo((uint)seed) is null)
        {
            return null;
        }

        var pg = _reported!.Counters(seed);
        var toCopy = pg.CountOf(ObjectStat.ObjectsDegraded) + pg.CountOf(ObjectStat.ObjectsMisplaced);
        return new Sizes(pg.CountOf(ObjectStat.Bytes), pg.CountOf(ObjectStat.OmapBytes), pg.CountOf(ObjectStat.Objects), toCopy);
    }

    /// <summary>By OSD, the bytes of the PGs of which it has a shard; null if a PG has not reported.</summary>
    private static Dictionary<int, double>? SumStoredBytes(IPoolStatistics pool)
    {
        Dictionary<int, double> stored = [];
        for (var seed = 0; seed < pool.PgCount; seed++)
        {
            var pg = pool.Info(seed);
            if (pg.State == PgState.Unknown)
            {
                return null;
            }

            var bytes = pool.Counters(seed).CountOf(ObjectStat.Bytes);
            for (var position = 0; position < pg.Acting.Count; position++)
            {
                var osd = pg.Acting[position];
                if (pool.Statfs.ContainsKey(osd))
                {
                    stored[osd] = stored.GetValueOrDefault(osd) + bytes;
                }
            }
        }

        return stored;
    }

    private readonly record struct Sizes(long Bytes, long OmapBytes, long Objects, long ObjectsToCopy);
}
