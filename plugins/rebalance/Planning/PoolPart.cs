using MgrPlatform.PluginSdk.Placement;

namespace MgrPlatform.Plugins.Rebalance.Planning;

/// <summary>The shard positions of a pool that one <c>take</c> step of its rule fills. Most pools have one part.</summary>
internal sealed record PoolPart(PlacementPool Pool, int First, int Count, IReadOnlySet<int> Allowed)
{
    /// <summary>The size of one shard of each PG together, as far as it is known.</summary>
    public long BytesPerPosition { get; } = Pool.Pgs.Sum(static pg => pg.ShardBytes.GetValueOrDefault());

    /// <summary>The levels of the step, outermost first.</summary>
    public IEnumerable<PlacementLimit> Limits => Pool.Limits.Where(limit => limit.First == First && limit.Count == Count);

    public static IEnumerable<PoolPart> Of(PlacementPool pool)
    {
        if (pool.Unsupported is not null)
        {
            return [new PoolPart(pool, 0, pool.Size, new HashSet<int>())];
        }

        // The positions of one step share one set object.
        return Enumerable.Range(0, pool.Allowed.Count)
            .GroupBy(position => pool.Allowed[position])
            .Select(positions => new PoolPart(pool, positions.First(), positions.Count(), positions.Key));
    }
}
