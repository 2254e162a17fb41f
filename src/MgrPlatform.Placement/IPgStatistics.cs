using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Maps.Pg;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Placement;

/// <summary>What the OSDs have reported. Immutable.</summary>
public interface IPgStatistics
{
    /// <summary>The map that the reports were checked against.</summary>
    OsdMap OsdMap { get; }

    IReadOnlyDictionary<int, OsdStat> Osds { get; }

    int UnknownPgCount { get; }

    IPoolStatistics? PoolOf(long id);

    /// <summary>The PGs that have the OSD in their up or acting set, sorted.</summary>
    IEnumerable<PgId> PgsOf(int osd);

    /// <summary>The result is lazy and sorted.</summary>
    IEnumerable<PgId> PgsInState(Func<PgState, bool> isWanted);

    /// <summary>How many PGs an OSD stores, including those that it has yet to delete; null if it has not reported.</summary>
    long? CountStoredPgs(int osd);
}
