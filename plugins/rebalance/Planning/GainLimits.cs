using MgrPlatform.PluginSdk.Placement;

namespace MgrPlatform.Plugins.Rebalance.Planning;

/// <summary>Explains why a finished plan does not gain more.</summary>
internal static class GainLimits
{
    /// <summary>A smaller relative difference between two levels needs no explanation.</summary>
    private const double Noticeable = 0.01;

    public static IEnumerable<string> OfPools(List<PlacementPool> pools) =>
        pools.Count == 0 ? ["The cluster has no pools."] : pools.SelectMany(OfPool);

    public static List<string> OfGroups(Layout layout, List<OsdGroup> groups)
    {
        var largestFirst = Enumerable.Reverse(groups);
        return [.. largestFirst.SelectMany(group => OfGroup(layout, group).Select(text => $"{NameOf(group)}: {text}")).Distinct()];

        // Two sites or roots may have the same device class.
        string NameOf(OsdGroup group)
        {
            var classes = Wording.Classes(group.Osds);
            var isAmbiguous = groups.Count(other => Wording.Classes(other.Osds) == classes) > 1;
            var common = group.Osds[0].Info.Location.Where(bucket => group.Osds.TrueForAll(osd => osd.Info.Location.Contains(bucket)));
            return isAmbiguous && common.FirstOrDefault().Value is { } name ? $"{classes} in {name}" : classes;
        }
    }

    private static IEnumerable<string> OfGroup(Layout layout, OsdGroup group)
    {
        if (group.IsNearlyEmpty)
        {
            yield return $"PGs of known size fill less than {Wording.Percent(OsdGroup.MinData)} of each OSD, too little to balance.";
            yield break;
        }

        var ideal = IdealLevel.Of(layout, group);
        var spare = ideal.Unfillable.Sum(osd => (ideal.Utilization * osd.Size) - osd.Used);
        if (spare > Noticeable * group.Osds.Sum(static osd => osd.Used))
        {
            yield return $"The CRUSH rules allow no more data on {NameOsds(ideal.Unfillable, group)}. Add capacity elsewhere.";
        }

        var fullest = group.Fullest();
        var rest = (fullest.Utilization / ideal.Utilization) - 1;
        if (rest > Leveler.Tolerance + layout.Options.MinGain)
        {
            var raw = Wording.Percent(fullest.ToRaw(fullest.Utilization));
            yield return $"{fullest.Name} stays {raw} full, because {WhyStuck(group, ideal)}.";
        }
        else if (rest > Leveler.Tolerance / 2)
        {
            yield return $"The last {Wording.Percent(rest)} of usable space is not worth further moves.";
        }
    }

    private static string WhyStuck(OsdGroup group, IdealLevel ideal)
    {
        var fullest = group.Fullest();
        var movable = fullest.Shards.FindAll(static shard => shard.Bytes > 0);
        if (movable.Sum(static shard => shard.Bytes) <= fullest.Used / 2)
        {
            return "this plan may not move most of its data";
        }

        // Weighted by size, because an OSD may have many tiny shards that do not matter.
        var typicalBytes = movable.Sum(static shard => Math.Pow(shard.Bytes, 2)) / movable.Sum(static shard => shard.Bytes);
        var typical = movable.MinBy(shard => Math.Abs(shard.Bytes - typicalBytes))!;
        if (group.Osds.Find(osd => osd.CanReceive && !Layout.HasPgSlot(osd) && osd.Utilization < ideal.Utilization) is { } crowded)
        {
            return $"{crowded.Name} may not get more than {PgLimit.Describe(crowded.Info)}";
        }

        if (group.Osds.Count(osd => osd != fullest && !Layout.HasRoom(osd, typical)) >= group.Osds.Count / 2)
        {
            return "other OSDs would reach backfillfull while the data moves";
        }

        if (group.Osds.Except(ideal.Unfillable).Any(osd => osd.CanReceive && osd.UtilizationWith(typical.Bytes) < ideal.Utilization))
        {
            return "further moves would gain too little or leave a pool less room to grow";
        }

        var share = Wording.Percent(typical.Bytes / fullest.Size);
        return $"one shard of pool '{typical.Pg.Pool.Name}' takes {share} of it. A higher pg_num makes shards smaller";
    }

    /// <summary>Names OSDs by their device class or by as few buckets as possible.</summary>
    private static string NameOsds(IReadOnlyList<OsdLoad> osds, OsdGroup group)
    {
        var ofOthers = group.Osds.Where(static osd => osd.CanReceive).Except(osds).SelectMany(Labels).ToHashSet();
        var sizes = osds.SelectMany(Labels).CountBy(static label => label).ToDictionary();
        return Wording.List(osds.Select(WidestLabel).Distinct());

        string WidestLabel(OsdLoad osd) => Labels(osd).Where(label => !ofOthers.Contains(label)).MaxBy(label => sizes[label])!;

        static IEnumerable<string> Labels(OsdLoad osd) =>
            [osd.Name, .. osd.Info.Location.Select(static bucket => $"{bucket.Key} {bucket.Value}"), $"class {Wording.Classes([osd])}"];
    }

    private static IEnumerable<string> OfPool(PlacementPool pool)
    {
        const int MaxReasons = 3;
        if (pool.Unsupported is { } reason)
        {
            return [$"Pool '{pool.Name}' is left alone: {reason}."];
        }

        return pool.Pgs.Select(BalancePlanner.FindObstacle)
            .OfType<string>()
            .CountBy(static obstacle => obstacle)
            .OrderByDescending(static obstacle => obstacle.Value)
            .Take(MaxReasons)
            .Select(obstacle => $"The plan skips {Wording.Count(obstacle.Value, "PG")} of pool '{pool.Name}': {obstacle.Key}.");
    }

    public static IEnumerable<string> OfOsds(Layout layout, List<OsdGroup> groups)
    {
        const int MaxOsds = 12;
        var drained = layout.Osds.Where(osd => layout.Options.Excluded.Contains(osd.Id)).Select(static osd => osd.Name).ToList();
        return layout.Osds.Where(osd => osd.Info.IsIn && layout.IsSelected(osd))
            .GroupBy(WhyUnused, static osd => osd.Name)
            .Where(static osds => osds.Key is not null)
            .Select(static osds => $"No data moves to {Wording.List(osds, MaxOsds)} ({osds.Key}).")
            .Concat(drained.Count > 0 ? [$"No data moves to {Wording.List(drained, MaxOsds)} (drained)."] : []);

        string? WhyUnused(OsdLoad osd) => osd switch
        {
            { Info.IsUp: false } => "down",
            { Info.CrushWeight: 0 } => "CRUSH weight 0",
            { IsKnown: false } => "usage unknown",
            { CanReceive: false } when groups.Exists(group => group.Contains(osd.Id)) =>
                "very low weight for the size; --ignore-weights overrides this",
            _ => null,
        };
    }
}
