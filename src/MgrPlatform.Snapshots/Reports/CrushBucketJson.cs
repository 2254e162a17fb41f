using System.Numerics;
using MgrPlatform.Wire.Maps.Crush;

namespace MgrPlatform.Snapshots.Reports;

/// <summary>Reads a CRUSH bucket. The algorithms before straw2 use tables that the JSON lacks, so they are computed again.</summary>
internal static class CrushBucketJson
{
    /// <summary>The encoding has one byte for the number of nodes.</summary>
    private const int MaxTreeItems = 64;

    public static CrushBucket Read(ReportValue json, CrushTunables tunables, Predicate<int> exists)
    {
        var items = json["items"].Required.ById(static item => item["pos"].Number<int>(), static item => item).Values;
        uint[] weights = [.. items.Select(static item => item["weight"].Number<uint>())];
        var bucket = new CrushBucket(
            json["id"].Number<int>(),
            json["type_id"].Number<ushort>(),
            CrushAlgorithm.Straw2,
            Hash: 0,
            json["weight"].Number<uint>(),
            [.. items.Select(item => IdOf(item["id"]))],
            weights,
            []);
        return json["alg"].Text() switch
        {
            "straw2" => bucket,
            "straw" => bucket with { Algorithm = CrushAlgorithm.Straw, Derived = StrawLengths(weights, tunables.StrawCalcVersion) },
            "list" => bucket with { Algorithm = CrushAlgorithm.List, Derived = RunningSums(weights) },
            "uniform" => bucket with { Algorithm = CrushAlgorithm.Uniform, Weights = [weights.FirstOrDefault()] },
            "tree" when weights.Length <= MaxTreeItems => bucket with { Algorithm = CrushAlgorithm.Tree, Weights = TreeNodes(weights) },
            _ => throw json["alg"].Invalid($"straw2, straw, list, uniform, or tree with up to {MaxTreeItems} items"),
        };

        int IdOf(ReportValue id) => exists(id.Number<int>()) ? id.Number<int>() : throw id.Invalid("the ID of a device or bucket");
    }

    private static uint[] RunningSums(uint[] weights)
    {
        var sum = 0u;
        return [.. weights.Select(weight => sum += weight)];
    }

    /// <summary>The nodes are numbered in order, so the leaves are the odd ones.</summary>
    private static uint[] TreeNodes(uint[] weights)
    {
        var nodes = new uint[2 * BitOperations.RoundUpToPowerOf2((uint)weights.Length)];
        for (var node = 1; node < nodes.Length; node++)
        {
            var leaves = 1 << BitOperations.TrailingZeroCount(node);
            nodes[node] = (uint)weights.Skip((node - leaves) / 2).Take(leaves).Sum(static weight => (long)weight);
        }

        return nodes;
    }

    /// <summary>From the lightest weight up, the straw grows with the weight that the heavier items have in excess.</summary>
    private static uint[] StrawLengths(uint[] weights, byte version)
    {
        var groups = weights.Where(static weight => weight > 0).CountBy(static weight => weight).OrderBy(static pair => pair.Key).ToList();
        int[] sizes = [.. groups.Select(static pair => pair.Value)];
        var counts = version == 0 ? CountAsVersion0(sizes, weights.Length) : CountAtLeastAsHeavy(sizes);

        Dictionary<uint, uint> lengthOfWeight = [];
        var length = 1.0;
        var lighter = 0u;
        var covered = 0.0; // The sum of all weights, if each is cut off at the lighter weight.
        foreach (var ((weight, _), count) in groups.Zip(counts))
        {
            if (lighter > 0)
            {
                var excess = unchecked((uint)count * (weight - lighter));
                length *= Math.Pow(1 / (covered / (covered + excess)), 1.0 / count);
            }

            lengthOfWeight[weight] = (uint)(length * 0x10000);
            covered += (double)(weight - lighter) * count;
            lighter = weight;
        }

        return [.. weights.Select(weight => lengthOfWeight.GetValueOrDefault(weight))];
    }

    /// <summary>For each group of items with equal weight, from the lightest up: the number of items in it and in heavier groups.</summary>
    private static IEnumerable<int> CountAtLeastAsHeavy(int[] groupSizes)
    {
        var remaining = groupSizes.Sum();
        foreach (var size in groupSizes)
        {
            yield return remaining;
            remaining -= size;
        }
    }

    /// <summary>
    /// The same count with the two mistakes of <c>straw_calc_version</c> 0, on which the placement of old clusters depends. It includes
    /// items without weight, and subtracts each group itself instead of the lighter group before it.
    /// </summary>
    private static IEnumerable<int> CountAsVersion0(int[] groupSizes, int allItems)
    {
        var remaining = allItems;
        yield return remaining;
        foreach (var size in groupSizes.Skip(1))
        {
            remaining -= size;
            yield return remaining;
        }
    }
}
