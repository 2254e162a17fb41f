using MgrPlatform.Wire.Maps.Fs;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Services.Fs;

/// <summary>The fields of an MDS map that follow from its other fields: the encoding version and the quiesce database's members.</summary>
internal static class DerivedMdsFields
{
    private const ulong QuiesceFeature = 12;

    /// <returns>The same instance if the fields are up to date.</returns>
    public static MdsMap Update(MdsMap map, Release release)
    {
        var version = NeededVersion(map, release);
        if (version > map.StructVersion)
        {
            map = map with { StructVersion = version };
        }

        return map.StructVersion >= MdsMap.TentacleVersion ? UpdateQuiesceDatabase(map) : map;
    }

    private static ushort NeededVersion(MdsMap map, Release release)
    {
        // An MDS can be newer than the cluster's release. It adds its features to the file system when it gets a rank.
        if (release >= ReleaseTraits.QuiesceDatabase || map.Compat.Incompatible.Names.ContainsKey(QuiesceFeature))
        {
            return MdsMap.TentacleVersion;
        }

        var hasDefaults = map is { MaxXattrSize: MdsMap.DefaultMaxXattrSize, BalanceRankMask: MdsMap.DefaultBalanceRankMask };
        return hasDefaults ? MdsMap.PacificVersion : MdsMap.ReefVersion;
    }

    // The members are the active daemons, and the one with the lowest rank is the leader. ceph-mon stores them in any order.
    private static MdsMap UpdateQuiesceDatabase(MdsMap map)
    {
        var active = map.Daemons.Values.Where(static info => info.State == MdsState.Active).ToList();
        var leader = active.MinBy(static info => info.Rank)?.Gid ?? 0;
        var members = active.Select(static info => info.Gid).Order().ToArray();
        return leader == map.QuiesceDbLeader && members.SequenceEqual(map.QuiesceDbMembers.Order())
            ? map
            : map with { QuiesceDbLeader = leader, QuiesceDbMembers = members };
    }
}
