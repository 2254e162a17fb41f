using System.Text.Json;

namespace MgrPlatform.Plugins.Diagnose.FileSystems;

/// <summary>Finds the ranks that lose their MDS again and again.</summary>
internal static class RestartLoops
{
    /// <returns>By <see cref="FileSystem.RoleOf"/>.</returns>
    public static async Task<Dictionary<string, RepeatedFailures>> FindAsync(ClusterData cluster, JsonElement fsMap)
    {
        var loops = await RepeatedFailures.FindInMapsAsync(
            cluster, "fs dump", fsMap, static map => FileSystem.AllIn(map).Max(static system => system.Modified), static map =>
                from system in FileSystem.AllIn(map)
                from mds in system.Daemons
                select new RoleHolder(system.RoleOf(mds.Rank), mds.Name, mds.Gid, $"{mds.State == "up:stopping"}"));
        return loops.ToDictionary(static loop => loop.Subject);
    }

    public static IEnumerable<Finding> Describe(FileSystem system, Dictionary<string, RepeatedFailures> loops) =>
        from rank in system.Daemons.Select(static mds => mds.Rank).Union(system.Failed)
        let loop = loops.GetValueOrDefault(system.RoleOf(rank))
        where loop is not null
        let isServed = system.Daemons.Exists(mds => mds.Rank == rank && mds is { State: "up:active", LaggySince: null })
        let cause = $"Rank {rank} of file system {system.Name} loses its MDS again and again."
        select new Finding("MDS_RESTART_LOOP", isServed ? Harm.Slowness : Harm.BlockedIo, loop.Subject, cause)
        {
            Evidence = [$"Rank {loop.Evidence}", $"It was held by {Wording.List(loop.Daemons.Distinct().Order())}."],
            Affects = isServed ? $"Clients of file system {system.Name} wait during each takeover." : system.ClientsWait,
            Advice = "Each takeover begins the recovery again, so stop what ends the MDSs. Their logs, 'ceph crash ls' and the kernel "
                + "log show whether that is a crash, a lack of memory, a liveness probe, or beacons later than mds_beacon_grace.",
            Link = FileSystem.Troubleshooting,
            Extent = 1, // It comes before the finding on the latest takeover.
        };
}
