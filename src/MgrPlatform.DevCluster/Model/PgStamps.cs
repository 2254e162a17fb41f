using MgrPlatform.Wire.Maps.Pg;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.DevCluster.Model;

/// <summary>Changes of a PG's time stamps.</summary>
internal static class PgStamps
{
    public static PgStat AfterScrub(PgStat stat, ScrubKind kind, UTime now)
    {
        stat = stat with
        {
            LastScrub = stat.Version,
            LastScrubStamp = now,
            LastCleanScrubStamp = stat.State.HasFlag(PgState.Inconsistent) ? stat.LastCleanScrubStamp : now,
        };
        return kind == ScrubKind.Deep ? stat with { LastDeepScrub = stat.Version, LastDeepScrubStamp = now } : stat;
    }

    /// <summary>Moves all stamps so that they have the age at <paramref name="now"/> that they had at <paramref name="then"/>.</summary>
    public static PgStat Shift(PgStat stat, UTime then, UTime now)
    {
        return stat with
        {
            LastFresh = Move(stat.LastFresh),
            LastChange = Move(stat.LastChange),
            LastActive = Move(stat.LastActive),
            LastPeered = Move(stat.LastPeered),
            LastClean = Move(stat.LastClean),
            LastUnstale = Move(stat.LastUnstale),
            LastUndegraded = Move(stat.LastUndegraded),
            LastFullsized = Move(stat.LastFullsized),
            LastBecameActive = Move(stat.LastBecameActive),
            LastBecamePeered = Move(stat.LastBecamePeered),
            LastScrubStamp = Move(stat.LastScrubStamp),
            LastDeepScrubStamp = Move(stat.LastDeepScrubStamp),
            LastCleanScrubStamp = Move(stat.LastCleanScrubStamp),
        };

        // Zero means never.
        UTime Move(UTime stamp)
        {
            var age = Math.Clamp(then.ToNanoseconds() - stamp.ToNanoseconds(), 0, now.ToNanoseconds());
            return stamp.IsZero ? stamp : UTime.FromNanoseconds(now.ToNanoseconds() - age);
        }
    }
}
