using MgrPlatform.Wire.Maps.Crush;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Maps.Pg;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Placement.Safety;

/// <summary>Finds out which OSDs can stop together. It examines only the PGs that depend on them.</summary>
public sealed class StopCheck(IPgStatistics statistics, OsdMap map)
{
    private readonly ReportedPgs _pgs = new(statistics, map);

    public OfflinePgs Report(HashSet<int> osds)
    {
        var unknown = statistics.PgsInState(static state => state == PgState.Unknown);
        var pgs = osds.SelectMany(PgsOf).Union(unknown).ToArray();
        Array.Sort(pgs);
        return new OfflinePgs(_pgs, osds, pgs);
    }

    /// <summary>Adds another OSD to a safe set, if the set stays safe.</summary>
    public bool TryAdd(HashSet<int> safe, int osd)
    {
        safe.Add(osd);
        if (statistics.UnknownPgCount == 0 && new OfflinePgs(_pgs, safe, PgsOf(osd)).IsSafe)
        {
            return true;
        }

        safe.Remove(osd);
        return false;
    }

    /// <summary>Reports on these OSDs and, if they are safe, on as many of their neighbors in the CRUSH tree as can stop too.</summary>
    public OfflinePgs ReportLargestSafeSet(SortedSet<int> osds, int max)
    {
        var report = Report([.. osds]);
        if (!report.IsSafe || osds.Count >= max)
        {
            return report;
        }

        var tree = CrushIndex.Of(map.Client.Crush);
        HashSet<int> chosen = [.. osds];
        foreach (var bucket in tree.AncestorsOf(osds.Min))
        {
            var areAllSafe = true;
            var candidates = tree.DevicesBelow(bucket.Id).Where(map.IsUp).Except(chosen).Order().ToArray();
            foreach (var osd in candidates.TakeWhile(_ => chosen.Count < max))
            {
                areAllSafe &= TryAdd(chosen, osd);
            }

            if (!areAllSafe || chosen.Count == max)
            {
                break;
            }
        }

        return Report(chosen);
    }

    private IEnumerable<PgId> PgsOf(int osd) => statistics.PgsOf(osd).Concat(_pgs.Strays[osd]);
}
