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

    /// <summary>From the lightest item up, each straw grows with the weight that the heavier items have in excess.</summary>
    /// <param name="version">Version 0 miscounts the heavier items if weights repeat or are zero, and placement depends on that.</param>
    private static uint[] StrawLengths(uint[] weights, byte version)
    {
        var ascending = weights.Index().Where(static item => item.Item > 0).OrderBy(static item => item.Item).ToList();
        var repeats = weights.CountBy(static weight => weight).ToDictionary();
        var lengths = new uint[weights.Length];
        var heavier = version == 0 ? weights.Length : ascending.Count;
        var (length, covered, coveredUpTo) = (1.0, 0.0, 0u);
        foreach (var (rank, (position, weight)) in ascending.Index())
        {
            var lighter = rank > 0 ? ascending[rank - 1].Item : 0;
            if (rank > 0 && (version > 0 || weight != lighter))
            {
                covered += (double)(lighter - coveredUpTo) * heavier;
                coveredUpTo = lighter;
                heavier -= version == 0 ? repeats[weight] : 1;
                var excess = unchecked((uint)heavier * (weight - lighter));
                length *= Math.Pow(1 / (covered / (covered + excess)), 1.0 / heavier);
            }

            lengths[position] = (uint)(length * 0x10000);
        }

        return lengths;
    }
}
