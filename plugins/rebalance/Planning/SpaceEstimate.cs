using MgrPlatform.PluginSdk.Placement;

namespace MgrPlatform.Plugins.Rebalance.Planning;

/// <summary>The space of the pools that use the same OSDs. The levels are null if the usage of one of the OSDs is unknown.</summary>
/// <param name="Now">Without the plan, once the backfill in progress has finished.</param>
/// <param name="Best">What could be reached if shards could be divided freely.</param>
internal sealed record SpaceEstimate(
    IReadOnlyList<string> Pools, string DeviceClasses, int Osds, SpaceLevel? Now, SpaceLevel? After, SpaceLevel? Best)
{
    /// <summary>By the usage that the OSDs report, whatever is moving.</summary>
    internal SpaceLevel? Reported { get; private init; }

    /// <param name="after">An OSD's utilization afterwards; by default, the one that it has in the layout.</param>
    public static List<SpaceEstimate> Of(Layout layout, IEnumerable<PlacementPool> pools, Func<OsdLoad, double>? after = null)
    {
        after ??= static osd => osd.Utilization;
        var estimates = pools
            .GroupBy(static pool => pool.Allowed.Distinct().SelectMany(static osds => osds).ToHashSet(), HashSet<int>.CreateSetComparer())
            .Select(same => Of(layout, [.. same], [.. same.Key.Except(layout.Options.Excluded).Select(id => layout[id])], after));
        return [.. estimates.OfType<SpaceEstimate>().OrderByDescending(static space => space.Now?.UsableBytes)];
    }

    private static SpaceEstimate? Of(Layout layout, List<PlacementPool> pools, List<OsdLoad> osds, Func<OsdLoad, double> after)
    {
        if (!osds.Exists(layout.IsSelected))
        {
            return null;
        }

        var unknown = new SpaceEstimate([.. pools.Select(static pool => pool.Name)], Wording.Classes(osds), osds.Count, null, null, null);
        if (!osds.TrueForAll(static osd => osd.IsKnown))
        {
            return unknown;
        }

        var group = new OsdGroup(layout, osds);
        var ideal = IdealLevel.Of(layout, group).Utilization;
        var pgs = pools.SelectMany(static pool => pool.Pgs);
        var stored = pgs.Sum(static pg => pg.ShardBytes * pg.Pool.DataShards);
        var canExtrapolate = stored > 0 && !group.IsNearlyEmpty && pgs.All(static pg => pg.ShardBytes is not null);
        return unknown with
        {
            Reported = Level(static osd => (osd.Info.Used.GetValueOrDefault() - osd.Fixed) / osd.Size),
            Now = Level(static osd => osd.InitialUtilization),
            After = Level(after),
            Best = Level(osd => osd.CanReceive ? ideal : Math.Min(ideal, osd.Utilization)),
        };

        SpaceLevel Level(Func<OsdLoad, double> utilization)
        {
            var highest = osds.Max(utilization);
            var usable = canExtrapolate && highest > 0 ? (long?)(stored * layout.Options.FullRatio / highest) : null;
            return new SpaceLevel(osds.Max(osd => osd.ToRaw(utilization(osd))), usable);
        }
    }
}
