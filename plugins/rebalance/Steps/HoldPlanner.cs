using System.Collections.Immutable;
using MgrPlatform.PluginSdk.Placement;

namespace MgrPlatform.Plugins.Rebalance.Steps;

/// <summary>Maps PGs back to the OSDs that have their data.</summary>
internal static class HoldPlanner
{
    /// <summary>The acting set of a PG that is recovering may have incomplete copies, and its recovery must go on.</summary>
    public static bool CanHold(PlacementPg pg) => pg.IsActive() && !pg.NeedsRecovery() && !pg.IsMappedTo(pg.Acting);

    /// <summary>Returns as many shards as the CRUSH rule allows. Each returned shard can free the next one of a chain.</summary>
    public static Remap HoldShards(PlacementPg pg)
    {
        var mapped = pg.Mapped;
        while (ReturnOneShard(pg, mapped) is { } next)
        {
            mapped = next;
        }

        return Remap.Cancel(pg, mapped);
    }

    private static ImmutableArray<int>? ReturnOneShard(PlacementPg pg, ImmutableArray<int> mapped)
    {
        foreach (var (source, target) in pg.Transfers(pg.Acting, mapped))
        {
            var position = mapped.IndexOf(target);
            foreach (var holder in pg.Pool.IsErasure ? [source] : pg.Acting)
            {
                if (pg.CanMove(position, holder, mapped.AsSpan()))
                {
                    return mapped.SetItem(position, holder);
                }
            }
        }

        return null;
    }
}
