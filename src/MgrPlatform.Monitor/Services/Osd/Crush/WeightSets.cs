using System.Collections.Immutable;
using MgrPlatform.Wire.Maps.Crush;

namespace MgrPlatform.Monitor.Services.Osd.Crush;

/// <summary>
/// Edits weight sets (Ceph's <c>choose_args</c>), which override the tree's weights for one pool or for all pools. Only the
/// weights of devices can be set. A bucket's weight is the sum of its items, so the sets are rebuilt whenever the tree changes.
/// </summary>
internal static class WeightSets
{
    public static CrushMap Without(CrushMap map, long set) => With(map, set, null);

    public static int Positions(CrushMap map, long set) => map.ChooseArgs[set].Select(static arg => arg.WeightSets.Count).Append(1).Max();

    public static CrushMap Create(CrushMap map, long set, int positions) => With(map, set, Sum(map, positions, static (_, _) => null));

    public static CrushMap Reweight(CrushMap map, long set, int device, uint[] weights) =>
        With(map, set, Carry(map, map, set, (item, kept) => item == device ? weights : kept));

    /// <summary>Rebuilds the weight sets after the tree has changed. A device that has moved keeps its weights.</summary>
    /// <param name="reweighted">The devices whose weight in the tree was set by this change.</param>
    /// <param name="followsTree">
    /// If true, reweighted and new devices get their tree weight in every set. If false, reweighted devices keep their weights in
    /// the sets, and new devices start at 0.
    /// </param>
    public static CrushMap Follow(CrushMap before, CrushMap after, IReadOnlySet<int> reweighted, bool followsTree)
    {
        var map = after;
        foreach (var set in before.ChooseArgs.Keys)
        {
            map = With(map, set, Carry(before, after, set, ChooseWeights));
        }

        return map;

        // Null selects the device's weight in the tree.
        uint[]? ChooseWeights(int device, uint[]? kept)
        {
            if (followsTree)
            {
                return reweighted.Contains(device) ? null : kept;
            }

            var isNew = kept is null && before.ParentOf(device) is null;
            return isNew ? [0] : kept;
        }
    }

    private static CrushChooseArg[] Carry(CrushMap before, CrushMap after, long set, Func<int, uint[]?, uint[]?> choose)
    {
        var args = before.ChooseArgs[set].DistinctBy(static arg => arg.BucketIndex).ToDictionary(static arg => -1 - (int)arg.BucketIndex);
        uint[]? In(CrushBucket? bucket, int item) => bucket is null ? null : Read(args.GetValueOrDefault(bucket.Id), bucket, item);
        var summed = Sum(after, Positions(before, set), (bucket, item) =>
            choose(item, In(before.BucketOf(bucket), item) ?? In(before.ParentOf(item), item)));
        return [.. summed.Select(arg => arg with { Ids = IdsOf(-1 - (int)arg.BucketIndex) })];

        // Preserves the substitute IDs that CRUSH hashes instead of the items' own IDs. Only crushtool sets them.
        int[] IdsOf(int bucket)
        {
            var known = (before.BucketOf(bucket)?.Items ?? []).Zip(args.GetValueOrDefault(bucket)?.Ids ?? []).ToList();
            return known.Count == 0 ? []
                : [.. after.BucketOf(bucket)!.Items.Select(item => known.FirstOrDefault(pair => pair.Item1 == item, (item, item)).Item2)];
        }
    }

    private static uint[]? Read(CrushChooseArg? arg, CrushBucket bucket, int item) =>
        arg is { WeightSets.Count: > 0 } && bucket.Items.ToList().IndexOf(item) is >= 0 and var at
            ? [.. arg.WeightSets.Select(weights => weights.ElementAtOrDefault(at))]
            : null;

    private static CrushChooseArg[] Sum(CrushMap map, int positions, Func<int, int, uint[]?> ofDevice)
    {
        Dictionary<(int Bucket, int Position), uint[]> known = [];
        return
        [
            .. from bucket in map.Buckets.OfType<CrushBucket>()
               where bucket.Algorithm == CrushAlgorithm.Straw2
               select new CrushChooseArg((uint)(-1 - bucket.Id), [.. Enumerable.Range(0, positions).Select(at => Weights(bucket, at))], []),
        ];

        uint[] Weights(CrushBucket bucket, int position)
        {
            if (!known.TryGetValue((bucket.Id, position), out var weights))
            {
                weights = [.. Enumerable.Range(0, bucket.Items.Count).Select(at => ItemWeight(bucket, at, position))];
                known[(bucket.Id, position)] = weights;
            }

            return weights;
        }

        uint ItemWeight(CrushBucket bucket, int at, int position)
        {
            var item = bucket.Items[at];
            if (map.BucketOf(item) is { } child)
            {
                return EditedBucket.Total(Weights(child, position));
            }

            return ofDevice(bucket.Id, item) is { } own ? own[Math.Min(position, own.Length - 1)] : bucket.ItemWeight(at);
        }
    }

    private static CrushMap With(CrushMap map, long set, CrushChooseArg[]? args)
    {
        var sets = map.ChooseArgs.ToImmutableSortedDictionary();
        return map with { ChooseArgs = args is null ? sets.Remove(set) : sets.SetItem(set, args) };
    }
}
