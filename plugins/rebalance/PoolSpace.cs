using MgrPlatform.Plugins.Rebalance.Planning;
using MgrPlatform.PluginSdk.Placement;

namespace MgrPlatform.Plugins.Rebalance;

/// <summary>What clients can still write to a pool, like MAX AVAIL in <c>ceph df</c>; null if it is unknown.</summary>
internal sealed record PoolSpace(string Name, long? FreeNow, long? FreeAfter)
{
    public static List<PoolSpace> Of(IEnumerable<PlacementPool> pools, WhatIfResult outcome) =>
        [.. pools.Select(pool => new PoolSpace(pool.Name, pool.Free, outcome.Free[pool.Name]))];

    public static string Table(IEnumerable<PoolSpace> pools, bool isMoving) => TextLayout.Table(
        ["POOL", $"FREE {Wording.Baseline(isMoving)}", "AFTERWARDS"],
        pools.Select(static pool => new[] { pool.Name, ByteSize.Format(pool.FreeNow), ByteSize.Format(pool.FreeAfter) }));
}
