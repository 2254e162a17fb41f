using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Maps.Pg;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Placement.Assessments;

/// <summary>
/// Finds the PGs that may need a down OSD which a change gives up. Such a change can make the cluster look healthier: a PG that waits for
/// the OSD becomes active without the writes that only this OSD has.
/// </summary>
internal static class DataLoss
{
    /// <returns>Each such PG, with the first of the OSDs that it may need.</returns>
    public static IEnumerable<(PgId Pg, int Osd)> Find(Baseline baseline, OsdMap after)
    {
        var before = baseline.Map;
        int[] osds = [.. Enumerable.Range(0, before.Client.OsdStates.Count).Where(osd => IsGivenUp(osd, before, after))];
        if (osds.Length == 0)
        {
            yield break;
        }

        foreach (var (id, pool) in before.Client.Pools.Where(pool => after.Client.Pools.ContainsKey(pool.Key)))
        {
            for (var seed = 0u; seed < pool.PgCount; seed++)
            {
                var report = baseline.Usage.ReportsOf(id).Find(seed);
                if (Array.FindIndex(osds, osd => MayNeed(report, osd)) is >= 0 and var index)
                {
                    yield return (new PgId(id, seed), osds[index]);
                }
            }
        }
    }

    /// <summary>An OSD that is up must be marked down first, and the PGs that depend on it then count as inactive.</summary>
    private static bool IsGivenUp(int osd, OsdMap before, OsdMap after)
    {
        if (!before.Exists(osd) || before.IsUp(osd) || before.StateOf(osd).HasFlag(OsdState.Destroyed))
        {
            return false;
        }

        return !after.Exists(osd)
            || after.StateOf(osd).HasFlag(OsdState.Destroyed)
            || after.Daemons.Infos[osd].LostAt != before.Daemons.Infos[osd].LostAt;
    }

    private static bool MayNeed(PgStat? report, int osd)
    {
        // A PG whose OSDs are all down sends no report to a new manager. A report does not name the OSDs that may have unfound objects.
        if (report is null || report.Stats[ObjectStat.ObjectsUnfound] > 0)
        {
            return true;
        }

        var isWaiting = report.State.HasFlag(PgState.Down) || report.State.HasFlag(PgState.Incomplete);
        return (isWaiting && report.BlockedBy.Contains(osd)) || (report.State.HasFlag(PgState.Stale) && report.Acting.Contains(osd));
    }
}
