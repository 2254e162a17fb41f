using MgrPlatform.Wire.Maps.Pg;

namespace MgrPlatform.Wire.Maps.Osd;

/// <summary>Operations on sets of snapshot IDs. A set is a sorted list of intervals that neither overlap nor touch.</summary>
public static class SnapIntervals
{
    public static bool Contains(IReadOnlyList<SnapInterval> set, ulong id) =>
        set.Any(interval => interval.Start <= id && id < EndOf(interval));

    public static SnapInterval[] Union(IReadOnlyList<SnapInterval> left, IReadOnlyList<SnapInterval> right)
    {
        var merged = new List<SnapInterval>();
        foreach (var next in left.Concat(right).OrderBy(static interval => interval.Start))
        {
            if (merged.Count > 0 && next.Start <= EndOf(merged[^1]))
            {
                var last = merged[^1];
                merged[^1] = last with { Length = Math.Max(EndOf(last), EndOf(next)) - last.Start };
            }
            else if (next.Length > 0)
            {
                merged.Add(next);
            }
        }

        return [.. merged];
    }

    public static SnapInterval[] Subtract(IReadOnlyList<SnapInterval> from, IReadOnlyList<SnapInterval> taken)
    {
        var left = new List<SnapInterval>();
        var next = 0;
        foreach (var interval in from)
        {
            var (start, end) = (interval.Start, EndOf(interval));
            while (next < taken.Count && EndOf(taken[next]) <= start)
            {
                next++;
            }

            for (var hole = next; hole < taken.Count && taken[hole].Start < end; hole++)
            {
                if (start < taken[hole].Start)
                {
                    left.Add(new SnapInterval(start, taken[hole].Start - start));
                }

                start = Math.Max(start, EndOf(taken[hole]));
            }

            if (start < end)
            {
                left.Add(new SnapInterval(start, end - start));
            }
        }

        return [.. left];
    }

    public static SnapInterval[] Intersect(IReadOnlyList<SnapInterval> left, IReadOnlyList<SnapInterval> right)
    {
        var common = new List<SnapInterval>();
        for (int l = 0, r = 0; l < left.Count && r < right.Count;)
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

        return [.. common];
    }

    /// <summary>Returns the exclusive end of an interval.</summary>
    public static ulong EndOf(SnapInterval interval) =>
        // Saturate, because the interval may come from an untrusted peer.
        interval.Length > ulong.MaxValue - interval.Start ? ulong.MaxValue : interval.Start + interval.Length;
}
