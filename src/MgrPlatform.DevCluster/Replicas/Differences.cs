using MgrPlatform.Snapshots;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Maps.Pg;

namespace MgrPlatform.DevCluster.Replicas;

/// <summary>Lists what a replica does not reproduce of its source cluster, one sentence each.</summary>
internal static class Differences
{
    private const int MaxNames = 24;

    public static IEnumerable<string> Of(ClusterSnapshot source) =>
    [
        "Object I/O: clients cannot read or write, and pools show no client traffic.",
        "Scrubs run only on request, and performance counters come from a recording of a small cluster.",
        .. OfDaemons(source),
        .. OfOsdMap(source.OsdMap),
        .. OfStatistics(source),
    ];

    private static IEnumerable<string> OfDaemons(ClusterSnapshot source)
    {
        if (source.MonMap.Ranks.Count > 0)
        {
            yield return $"The monitors ({source.MonMap.Ranks.Count} in the source), managers, keys and addresses are the replica's own.";
            yield return "Gateways such as RGW do not run, and daemons raise no health checks of their own, such as slow ops.";
        }

        if (source.Modules.Count > 0)
        {
            yield return $"The source's manager modules run only if you add them with --plugin-path: {Join(source.Modules)}.";
        }

        var options = source.Options.Where(static option => !OptionFilter.IsApplied(option)).Select(static option => option.Name).ToList();
        if (options.Count > 0)
        {
            yield return $"These options are not applied: {Join(options)}.";
        }

        var mds = ReplicaSnapshot.AllMds(source.FsMap).Select(static info => info.Name).Except(ReplicaSnapshot.MdsNames(source.FsMap));
        if (mds.Any())
        {
            yield return $"These MDSs have unusual names or exceed the limit of {ReplicaSnapshot.MaxMds}, and do not run: {Join(mds)}.";
        }

        var mirrored = source.FsMap.Filesystems.Where(static fs => fs.MirrorInfo.Mirrored).Select(static fs => fs.MdsMap.FsName);
        if (mirrored.Any())
        {
            yield return $"Mirroring is turned off for these file systems: {Join(mirrored)}.";
        }
    }

    private static IEnumerable<string> OfOsdMap(OsdMap map)
    {
        if (map.Daemons.Blocklist.Count + map.Daemons.RangeBlocklist.Count is > 0 and var entries)
        {
            yield return $"The blocklist is empty; the source's has {entries} {(entries == 1 ? "entry" : "entries")}.";
        }

        if (map.Daemons.Stretch.Enabled || map.Client.Pools.Values.Any(static pool => pool.PeeringCrush?.BucketCount > 0))
        {
            yield return "Stretch mode is turned off: CRUSH rules still apply, but PGs peer without regard to sites.";
        }

        if (map.Client.Crush?.HasMsrRules == true)
        {
            yield return "MSR rules place PGs, but the monitors cannot create them.";
        }

        if (map.Daemons.AllowCrimson)
        {
            yield return "Crimson OSDs behave like classic ones.";
        }

        var tiers = map.Client.Pools.Where(static pool => pool.Value.TierOf >= 0).Select(pool => map.Client.PoolNames[pool.Key]);
        if (tiers.Any())
        {
            yield return $"These cache tiers do not flush or evict: {Join(tiers)}.";
        }
    }

    private static IEnumerable<string> OfStatistics(ClusterSnapshot source)
    {
        var map = source.OsdMap;
        if (map.Client.Pools.Values.Sum(static pool => (long)pool.PgCount) - source.PgMap.Pgs.Count is > 0 and var missing)
        {
            yield return $"The snapshot has no statistics for {missing} of the PGs, so they start empty.";
        }

        if (source.PgMap.Pgs.Values.Count(static stat => stat.State == PgState.Unknown) is > 0 and var unknown)
        {
            yield return $"The state and size of {unknown} of the PGs are unknown. They stay inactive until OSDs with their data return.";
        }

        var unsized = Enumerable.Range(0, map.Client.MaxOsd)
            .Where(osd => map.Exists(osd) && source.PgMap.Osds.GetValueOrDefault(osd) is null or { Statfs.Total: 0 })
            .Select(static osd => $"osd.{osd}");
        if (unsized.Any())
        {
            yield return $"The snapshot has no size for these OSDs, so it is estimated when they are up and in: {Join(unsized)}.";
        }
    }

    private static string Join(IEnumerable<string> names)
    {
        var all = names.Distinct().ToList();
        var shown = string.Concat(string.Join(", ", all.Take(MaxNames)).Where(static character => !char.IsControl(character)));
        return all.Count > MaxNames ? $"{shown} and {all.Count - MaxNames} more" : shown;
    }
}
