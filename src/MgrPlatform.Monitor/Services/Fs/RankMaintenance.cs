using MgrPlatform.Wire.Maps.Fs;

namespace MgrPlatform.Monitor.Services.Fs;

/// <summary>The periodic checks of each file system that do not depend on beacons. They may blocklist an MDS.</summary>
internal static class RankMaintenance
{
    public static void Apply(FsWriter writer)
    {
        foreach (var id in writer.Pending.Map.Filesystems.Select(static filesystem => filesystem.Id))
        {
            RepairRanks(writer, id);
            ExpectStandby(writer.Pending, id);
            if (StandbyChoice.IsJoinable(writer.Pending, id))
            {
                RestartLoneResolver(writer, id);
                ImproveAffinity(writer, id);
            }
        }
    }

    // Earlier releases left ranks in the map that no MDS would ever get.
    private static void RepairRanks(FsWriter writer, int id)
    {
        var before = writer.Pending.Find(id)!.MdsMap;
        writer.Pending.ReleaseUnstartedRanks(id);
        if (!ReferenceEquals(before, writer.Pending.Find(id)!.MdsMap))
        {
            writer.Log($"Repairing file system {before.FsName}, which has a rank that is both in and stopped");
        }
    }

    // Once a file system has had a standby, the loss of the last one raises a warning.
    private static void ExpectStandby(PendingFsMap pending, int id)
    {
        var map = pending.Find(id)!.MdsMap;
        if (map.StandbyCountWanted < 0
            && map.Daemons.Values.Any(static info => info.State == MdsState.Active)
            && StandbyChoice.CountStandbys(pending.Map, map) > 0)
        {
            pending.ChangeFilesystem(id, static each => each with { StandbyCountWanted = 1 });
        }
    }

    // Only a message from another rank ends up:resolve. If that rank never started, a successor is needed, which skips the state.
    private static void RestartLoneResolver(FsWriter writer, int id)
    {
        if (writer.Pending.Find(id)!.MdsMap is { In.Count: 1, Failed.Count: 0 } map
            && map.Daemons.Values.FirstOrDefault(static info => info.State == MdsState.Resolve) is { } stuck
            && !StandbyChoice.IsFrozen(stuck))
        {
            writer.Log($"Restarting mds.{stuck.Name}, which waits in up:resolve for a rank that did not start");
            writer.Fail(stuck.Gid);
        }
    }

    // Replaces at most one daemon by a standby whose mds_join_fs fits better.
    private static void ImproveAffinity(FsWriter writer, int id)
    {
        var pending = writer.Pending;
        var map = pending.Find(id)!.MdsMap;
        if (!StandbyChoice.IsSettled(map))
        {
            return;
        }

        foreach (var info in map.Daemons.Values.Where(static info => !StandbyChoice.IsFrozen(info)))
        {
            var isFollower = info.State == MdsState.StandbyReplay;
            var other = isFollower ? StandbyChoice.Find(pending.Map, id) : StandbyChoice.FindReplacement(pending.Map, id, info.Rank);
            if (other is null || StandbyChoice.AffinityOrder(other, id) >= StandbyChoice.AffinityOrder(info, id))
            {
                continue;
            }

            writer.Log($"Replacing mds.{info.Name} with mds.{other.Name}, whose mds_join_fs fits {map.FsName} better");
            writer.Fail(info.Gid);
            if (!isFollower)
            {
                pending.Promote(other.Gid, id, info.Rank);
            }

            return;
        }
    }
}
