using MgrPlatform.Manager.Pg;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Manager.Placement;

/// <summary>What each OSD stores now, and how large each shard is.</summary>
internal sealed class ClusterUsage
{
    private readonly PgMapper _mapper;
    private readonly OsdAccount[] _osds;
    private readonly Dictionary<long, PoolReports> _pools;

    public ClusterUsage(PgMapper mapper, PgMapSnapshot statistics)
    {
        mapper.ComputeAll();
        _mapper = mapper;
        _osds = [.. Enumerable.Range(0, Map.Client.OsdStates.Count).Select(osd => Open(osd, statistics))];
        _pools = Map.Client.Pools.Keys.ToDictionary(static id => id, id => new PoolReports(Map, id, statistics));

        // Sizes are measured on the OSDs that have neither undeleted PGs nor partial copies, so the PGs are counted first.
        VisitShards(static (_, _, osd) => osd.HeldPgs++, static (_, _, osd) => osd.IncomingPgs++);
        foreach (var pool in _pools.Values)
        {
            pool.MeasureAllocation(osd => Find(osd) is { IsSettled: true });
        }

        VisitShards(AddHeld, static (pool, seed, osd) => osd.IncomingData += pool.ShardData(seed) ?? 0);
        var largest = _pools.Values.Select(static pool => pool.LargestShard).DefaultIfEmpty().Max();
        Array.ForEach(_osds, osd => osd.LargestShard = largest);
    }

    private delegate void ShardVisitor(PoolReports pool, uint seed, OsdAccount osd);

    public OsdMap Map => _mapper.OsdMap;

    public PoolReports ReportsOf(long pool) => _pools[pool];

    /// <summary>Null for <see cref="Shards.NoOsd"/> and for IDs beyond the map.</summary>
    public OsdAccount? Find(int osd) => (uint)osd < _osds.Length ? _osds[osd] : null;

    private static void AddHeld(PoolReports pool, uint seed, OsdAccount osd)
    {
        if (pool.ShardData(seed) is not { } data)
        {
            osd.HoldsUnknownSizes = true;
            return;
        }

        osd.HeldData += data;
        osd.HeldBytes += pool.ShardBytes(seed) ?? 0;
        osd.RecoveringData += pool.IsRecovering(seed) ? data : 0;
    }

    private OsdAccount Open(int osd, PgMapSnapshot statistics) =>
        new(statistics.Osds.GetValueOrDefault(osd) is { Statfs.Total: > 0 } stat ? stat : null, Map.IsUp(osd));

    private void VisitShards(ShardVisitor held, ShardVisitor incoming)
    {
        foreach (var (id, reports) in _pools)
        {
            var pool = Map.Client.Pools[id];
            var cursor = _mapper.OpenPool(id);
            for (var seed = 0u; seed < cursor.Count; seed++)
            {
                cursor.MoveTo(seed);
                var acting = reports.Acting(seed, cursor);
                foreach (var osd in acting)
                {
                    Visit(held, reports, seed, osd);
                }

                // An OSD that is down leaves the acting set but keeps its data.
                foreach (var (_, target) in Shards.Moves(pool, acting, Shards.Mapped(Map, new PgId(id, seed), cursor)))
                {
                    Visit(Map.IsUp(target) ? incoming : held, reports, seed, target);
                }
            }
        }
    }

    private void Visit(ShardVisitor visitor, PoolReports pool, uint seed, int osd)
    {
        if (Find(osd) is { } account)
        {
            visitor(pool, seed, account);
        }
    }
}
