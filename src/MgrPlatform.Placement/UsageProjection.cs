using MgrPlatform.Snapshots;
using MgrPlatform.Wire.Maps.Osd;

namespace MgrPlatform.Placement;

/// <summary>The usage under a mapping, when all backfill and deletion have finished.</summary>
internal sealed class UsageProjection
{
    private readonly ClusterUsage _usage;
    private readonly PgMapper _mapper;
    private readonly long?[] _used;

    public UsageProjection(ClusterUsage usage, PgMapper mapper)
    {
        _usage = usage;
        _mapper = mapper;
        _used = [.. Enumerable.Range(0, Map.Client.OsdStates.Count).Select(osd => usage.Find(osd)?.Remainder)];
        foreach (var id in Map.Client.Pools.Keys)
        {
            AddPool(id);
        }
    }

    public IEnumerable<int> Osds => Enumerable.Range(0, _used.Length).Where(Map.Exists);

    private OsdMap Map => _mapper.OsdMap;

    /// <summary>Null if the OSD has not reported, or if a shard of unknown size moves to or from it.</summary>
    public long? Used(int osd) => _used[osd] < 0 ? 0 : _used[osd];

    /// <summary>
    /// What clients can write to a pool until one of its OSDs is full. Ceph's MAX AVAIL assumes that new data follows the CRUSH weights;
    /// this follows the PGs.
    /// </summary>
    public long? FreeSpace(long pool)
    {
        var shares = new double[_used.Length];
        var dataShards = PgEstimates.DataShardsOf(Map, Map.Client.Pools[pool]);
        var cursor = _mapper.OpenPool(pool);
        for (var seed = 0u; seed < cursor.Count; seed++)
        {
            cursor.MoveTo(seed);
            var share = PgEstimates.WidthOf(seed, cursor.Count) / dataShards;
            foreach (var osd in cursor.Upmapped)
            {
                if ((uint)osd < shares.Length)
                {
                    shares[osd] += share;
                }
            }
        }

        var fullRatio = FullRatios.Of(Map).Full;
        var room = Osds.Where(osd => shares[osd] > 0)
            .Select(osd => ((fullRatio * _usage.Find(osd)?.Size) - Used(osd)) / shares[osd])
            .ToList();
        return room.Contains(null) ? null : (long)Math.Max(0, room.Min() ?? 0);
    }

    private void AddPool(long id)
    {
        var cursor = _mapper.OpenPool(id);
        var sizes = _usage.ShardSizes(id, cursor.Count);
        for (var seed = 0u; seed < cursor.Count; seed++)
        {
            cursor.MoveTo(seed);
            if (sizes[seed] is { } bytes)
            {
                foreach (var osd in cursor.Upmapped)
                {
                    Add(osd, bytes);
                }

                continue;
            }

            // A shard of unknown size that stays is part of the OSD's remainder.
            foreach (var (source, target) in Shards.Moves(Map.Client.Pools[id], _usage.HoldersOf(id, seed), cursor.Upmapped))
            {
                Add(source, null);
                Add(Map.IsUp(target) ? target : Shards.NoOsd, null);
            }
        }
    }

    private void Add(int osd, long? bytes)
    {
        if ((uint)osd < _used.Length)
        {
            _used[osd] += bytes;
        }
    }
}
