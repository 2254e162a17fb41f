using MgrPlatform.Wire.Maps.Crush;
using MgrPlatform.Wire.Maps.Pg;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Placement.Safety;

/// <summary>Finds out which OSDs can stop together. It examines only the PGs that depend on them.</summary>
public sealed class StopCheck(IPgStatistics map)
{
    // A degraded PG can depend on a complete copy on an OSD outside its acting set, which IPgStatistics.PgsOf does not return.
    private readonly ILookup<int, PgId> _strayCopies = StrayCopies(map).ToLookup(static copy => copy.Osd, static copy => copy.Pg);

    public OfflinePgs Report(HashSet<int> osds)
    {
        var unknown = map.PgsInState(static state => state == PgState.Unknown);
        var pgs = osds.SelectMany(PgsOf).Union(unknown).ToArray();
        Array.Sort(pgs);
        return new OfflinePgs(map, osds, pgs);
    }

    /// <summary>Adds another OSD to a safe set, if the set stays safe.</summary>
    public bool TryAdd(HashSet<int> safe, int osd)
    {
        safe.Add(osd);
        if (map.UnknownPgCount == 0 && new OfflinePgs(map, safe, PgsOf(osd)).IsSafe)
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

        var tree = CrushIndex.Of(map.OsdMap.Client.Crush);
        HashSet<int> chosen = [.. osds];
        foreach (var bucket in tree.AncestorsOf(osds.Min))
        {
            var areAllSafe = true;
            var candidates = tree.DevicesBelow(bucket.Id).Where(map.OsdMap.IsUp).Except(chosen).Order().ToArray();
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

    private static IEnumerable<(int Osd, PgId Pg)> StrayCopies(IPgStatistics map)
    {
        foreach (var id in map.PgsInState(static state => state.HasFlag(PgState.Degraded)))
        {
            var pg = map.PoolOf(id.Pool)!.Info((int)id.Seed);
            foreach (var shard in pg.AvailableNoMissing)
            {
                if (!pg.Acting.Contains(shard.Osd))
                {
                    yield return (shard.Osd, id);
                }
            }
        }
    }

    private IEnumerable<PgId> PgsOf(int osd) => map.PgsOf(osd).Concat(_strayCopies[osd]);
}
