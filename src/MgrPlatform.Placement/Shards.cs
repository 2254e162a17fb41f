using MgrPlatform.Wire.Maps.Crush;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Placement;

/// <summary>Compares the OSD lists of a PG. Positions matter in an erasure-coded pool, while replicas are interchangeable.</summary>
internal static class Shards
{
    public const int NoOsd = CrushMapper.NoDevice;

    /// <summary>The OSDs with upmaps applied, but without the reordering of <c>pg_upmap_primary</c>.</summary>
    public static ReadOnlySpan<int> Mapped(OsdMap map, PgId pg, PgCursor cursor) =>
        map.Client.PgUpmapPrimaries.ContainsKey(pg) ? Align(cursor.Upmapped, cursor.Crush) : cursor.Upmapped;

    /// <summary>Reorders distinct replicas so that those that CRUSH chose are at their own positions and need no upmap pair.</summary>
    public static int[] Align(ReadOnlySpan<int> osds, ReadOnlySpan<int> crush)
    {
        var aligned = osds.ToArray();
        for (var position = 0; position < Math.Min(aligned.Length, crush.Length); position++)
        {
            if (Array.IndexOf(aligned, crush[position]) is >= 0 and var found)
            {
                (aligned[position], aligned[found]) = (aligned[found], aligned[position]);
            }
        }

        return aligned;
    }

    /// <summary>The shards that must be copied or that lose their OSD. Either side of a move may be <see cref="NoOsd"/>.</summary>
    public static (int Source, int Target)[] Moves(PgPool pool, ReadOnlySpan<int> before, ReadOnlySpan<int> after)
    {
        if (before.SequenceEqual(after))
        {
            return [];
        }

        var (sources, targets) = (before.ToArray(), after.ToArray());
        if (pool.Type == PoolType.Replicated)
        {
            (sources, targets) = (sources.Except(targets).ToArray(), targets.Except(sources).ToArray());
        }

        var count = Math.Max(sources.Length, targets.Length);
        return [.. Pad(sources, count).Zip(Pad(targets, count)).Where(static move => move.First != move.Second)];
    }

    /// <summary>The upmap pairs that turn one list into the other; null if shards would have to swap OSDs.</summary>
    public static List<(int From, int To)>? Pairs(ReadOnlySpan<int> crush, int[] wanted)
    {
        // Ceph applies pairs in order, and skips one whose target is in the list. So a chain must start at its free end.
        List<(int From, int To)> pairs = [];
        var current = crush.ToArray();
        while (Array.FindIndex(wanted, osd => !current.Contains(osd)) is >= 0 and var position)
        {
            pairs.Add((current[position], wanted[position]));
            current[position] = wanted[position];
        }

        return current.SequenceEqual(wanted) ? pairs : null;
    }

    private static IEnumerable<int> Pad(int[] osds, int count) => osds.Concat(Enumerable.Repeat(NoOsd, count - osds.Length));
}
