using MgrPlatform.Monitor.Services.Fs;
using MgrPlatform.Wire.Maps.Fs;

namespace MgrPlatform.Monitor.Migration;

/// <summary>The conditions that ceph-mon asserts when it loads or commits an FS map. It aborts if one does not hold.</summary>
internal static class FsMapInvariants
{
    private const int None = -1;

    /// <returns>One message for each violation.</returns>
    public static IEnumerable<string> Check(FsMap map) =>
    [
        .. CheckIds(map),
        .. map.Filesystems.SelectMany(static filesystem => CheckRanks(filesystem.MdsMap)),
        .. map.Filesystems.SelectMany(static filesystem => CheckDaemons(filesystem.MdsMap)),
        .. CheckStandbys(map),
        .. CheckRoles(map),
    ];

    private static IEnumerable<string> CheckIds(FsMap map)
    {
        var byId = map.Filesystems.ToLookup(static filesystem => filesystem.Id);
        foreach (var same in byId.Where(static same => same.Count() > 1))
        {
            yield return $"several file systems have the ID {same.Key}";
        }

        if (map.DefaultFilesystem != None && !byId.Contains(map.DefaultFilesystem))
        {
            yield return $"the default file system {map.DefaultFilesystem} does not exist; run 'ceph fs set-default'";
        }
    }

    private static IEnumerable<string> CheckRanks(MdsMap map)
    {
        foreach (var (rank, gid) in map.Up)
        {
            if (!map.In.Contains(rank) || map.Failed.Contains(rank) || map.Damaged.Contains(rank) || !map.Daemons.ContainsKey(gid))
            {
                yield return $"rank {map.FsName}:{rank} is up, but is also failed, damaged, not in, or without a daemon";
            }
        }

        var hasValidLeader = map.QuiesceDbLeader == 0 || map.QuiesceDbMembers.Contains(map.QuiesceDbLeader);
        if (!hasValidLeader || !map.QuiesceDbMembers.All(map.Daemons.ContainsKey))
        {
            yield return $"the quiesce database of {map.FsName} names a daemon that has left it";
        }
    }

    private static IEnumerable<string> CheckDaemons(MdsMap map)
    {
        foreach (var (gid, info) in map.Daemons)
        {
            var isAssigned = info.State == MdsState.StandbyReplay
                ? map.Flags.HasFlag(MdsMapFlags.AllowStandbyReplay)
                : map.Up.GetValueOrDefault(info.Rank) == gid;
            if (info.Rank == None || !isAssigned)
            {
                yield return $"mds.{info.Name} may not hold or follow rank {map.FsName}:{info.Rank}; run 'ceph mds fail {gid}'";
            }

            if (!MdsCompat.CanWrite(info.Compat, map.Compat))
            {
                yield return $"mds.{info.Name} lacks a feature of {map.FsName}; run 'ceph mds fail {gid}'";
            }
        }
    }

    private static IEnumerable<string> CheckStandbys(FsMap map)
    {
        foreach (var (gid, info) in map.Standbys)
        {
            if (info.State != MdsState.Standby || info.Rank != None || info.Gid != gid)
            {
                yield return $"the standby mds.{info.Name} has a rank, another state or another GID; run 'ceph mds fail {gid}'";
            }
        }

        if (!map.Standbys.Keys.Order().SequenceEqual(map.StandbyEpochs.Keys.Order()))
        {
            yield return "the list of standby epochs does not match the standbys";
        }
    }

    // Each daemon must be either a standby or in exactly one file system, and MdsRoles must say which.
    private static IEnumerable<string> CheckRoles(FsMap map)
    {
        var places = map.Standbys.Keys.Select(static gid => (gid, None)).ToList();
        foreach (var filesystem in map.Filesystems)
        {
            places.AddRange(filesystem.MdsMap.Daemons.Keys.Select(gid => (gid, filesystem.Id)));
        }

        var roles = map.MdsRoles.Select(static role => (role.Key, role.Value));
        if (!places.Order().SequenceEqual(roles.Order()))
        {
            yield return "the list of MDS roles does not match the daemons";
        }
    }
}
