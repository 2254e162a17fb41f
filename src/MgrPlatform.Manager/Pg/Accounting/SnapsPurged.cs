using MgrPlatform.Wire.Maps.Pg;

namespace MgrPlatform.Manager.Pg.Accounting;

/// <summary>Which snapshots are gone from all PGs of a pool.</summary>
internal static class SnapsPurged
{
    /// <summary>Pools with a PG that is unknown are left out.</summary>
    public static IReadOnlyDictionary<long, SnapInterval[]> Of(IEnumerable<PoolSnapshot> pools)
    {
        var purged = new SortedList<long, SnapInterval[]>();
        foreach (var pool in pools)
        {
            if (pool.Pgs.Count > 0 && !pool.ByState.ContainsKey(PgState.Unknown))
            {
                purged[pool.Id] = [.. InAll(pool.Pgs.Pages.Select(static page => page.Summary.PurgedSnaps))];
            }
        }

        return purged;
    }

    public static IReadOnlyList<SnapInterval> InAll(IEnumerable<IReadOnlyList<SnapInterval>> sets)
    {
        IReadOnlyList<SnapInterval>? common = null;
        foreach (var set in sets)
        {
            common = common is null || common.SequenceEqual(set) ? set : Intersect(common, set);
            if (common.Count == 0)
            {
                break;
            }
        }

        return common ?? [];
    }

    private static List<SnapInterval> Intersect(IReadOnlyList<SnapInterval> left, IReadOnlyList<SnapInterval> right)
    {
        var common = new List<SnapInterval>();
        int l = 0, r = 0;
        while (l < left.Count && r < right.Count)
        {
            var start = Math.Max(left[l].Start, right[r].Start);
            var end = Math.Min(EndOf(left[l]), EndOf(right[r]));
            if (start < end)
            {
                common.Add(new SnapInterval(start, end - start));
            }

            if (EndOf(left[l]) < EndOf(right[r]))
            {
                l++;
            }
            else
            {
                r++;
            }
        }

        return common;
    }

    // OSD input is untrusted, so an interval is clamped to the last ID.
    private static ulong EndOf(SnapInterval interval) =>
        interval.Length > ulong.MaxValue - interval.Start ? ulong.MaxValue : interval.Start + interval.Length;
}
