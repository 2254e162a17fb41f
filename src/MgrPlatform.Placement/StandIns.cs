using MgrPlatform.Wire.Maps.Crush;

namespace MgrPlatform.Placement;

/// <summary>
/// Which OSD may replace which in a PG without violating its CRUSH rule: one under the same root, in the same bucket at every level that
/// the rule chooses except the last, and at that level in a bucket that the PG does not use yet.
/// </summary>
internal sealed class StandIns
{
    // Maps each OSD to its bucket at every level that the rule chooses. There is one dictionary per root.
    private readonly List<Dictionary<int, int[]>> _roots = [];

    /// <param name="crush">A map that <see cref="CrushMapper"/> has accepted, so its buckets form trees.</param>
    public StandIns(CrushMap crush, CrushRule rule)
    {
        int? root = null;
        List<int> types = [];
        foreach (var step in rule.Steps)
        {
            switch (step.Operation)
            {
                case CrushOperation.Take:
                    (root, types) = (step.First, []);
                    break;
                case CrushOperation.ChooseFirst or CrushOperation.ChooseIndependent
                    or CrushOperation.ChooseLeafFirst or CrushOperation.ChooseLeafIndependent or CrushOperation.ChooseMsr:
                    types.Add(step.Second);
                    break;
                case CrushOperation.Emit when root is { } from && types.Count > 0:
                    var found = new Dictionary<int, int[]>();
                    Walk(crush, from, types, new int[types.Count], found);
                    _roots.Add(found);
                    root = null;
                    break;
                case > CrushOperation.ChooseMsr:
                    _roots.Clear(); // A rule of a newer release: what it allows is not known here.
                    return;
                default:
                    break;
            }
        }
    }

    public bool MayReplace(IReadOnlyList<int> osds, int place, int standIn)
    {
        foreach (var root in _roots)
        {
            if (root.TryGetValue(osds[place], out var from) && root.TryGetValue(standIn, out var to))
            {
                return from.AsSpan(..^1).SequenceEqual(to.AsSpan(..^1)) && !Uses(root, osds, place, to);
            }
        }

        return false;
    }

    private static bool Uses(Dictionary<int, int[]> root, IReadOnlyList<int> osds, int except, int[] buckets)
    {
        for (var i = 0; i < osds.Count; i++)
        {
            if (i != except && root.TryGetValue(osds[i], out var used) && used.AsSpan().SequenceEqual(buckets))
            {
                return true;
            }
        }

        return false;
    }

    private static void Walk(CrushMap crush, int item, List<int> types, int[] above, Dictionary<int, int[]> found)
    {
        var type = crush.BucketOf(item)?.Type ?? 0;
        var level = types.IndexOf(type);
        int[] buckets = [.. above];
        if (level >= 0)
        {
            buckets[level] = item < 0 ? item : item + 1; // No bucket has a number above 0, and 0 stands for none.
        }

        if (item >= 0)
        {
            if (!buckets.Contains(0))
            {
                found[item] = buckets;
            }

            return;
        }

        foreach (var below in crush.BucketOf(item)?.Items ?? [])
        {
            Walk(crush, below, types, buckets, found);
        }
    }
}
