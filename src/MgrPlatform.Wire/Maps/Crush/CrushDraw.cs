namespace MgrPlatform.Wire.Maps.Crush;

/// <summary>Picks one item of a bucket, with the bucket's algorithm. It has scratch buffers, so each thread needs its own.</summary>
/// <param name="remembers">Whether to keep recent straw2 draws, for a caller that places the same input several times in a row.</param>
internal sealed class CrushDraw(bool remembers)
{
    private const int MemoryBits = 10;
    private const int Probes = 4;
    private const uint GoldenRatio = 0x9e3779b1;

    private readonly KnownDraw[]? _known = remembers ? new KnownDraw[(1 << MemoryBits) + Probes] : null;
    private float[] _bounds = [];
    private int[] _order = [];

    /// <param name="bucket">Must have at least one item.</param>
    /// <param name="input">The CRUSH input, which is derived from the PG.</param>
    /// <param name="attempt">CRUSH's <c>r</c>: the replica number plus the failed attempts so far.</param>
    /// <param name="position">Selects the set of weights, if the bucket's choose args have several.</param>
    public int Pick(CompiledBucket bucket, uint input, int attempt, int position) => bucket.Algorithm switch
    {
        CrushAlgorithm.Uniform => Permuted(bucket, input, attempt),
        CrushAlgorithm.List => FromList(bucket, input, attempt),
        CrushAlgorithm.Tree => FromTree(bucket, input, attempt),
        CrushAlgorithm.Straw => LongestStraw(bucket, input, attempt),
        _ => FromStraw2(bucket, input, attempt, Math.Min(position, bucket.Straws.Length - 1)),
    };

    /// <summary>Picks the item at position <paramref name="attempt"/> in a permutation that depends on the input.</summary>
    public int Permuted(CompiledBucket bucket, uint input, int attempt)
    {
        var size = bucket.Items.Length;
        var place = (int)((uint)attempt % (uint)size);
        if (_order.Length < size)
        {
            _order = new int[size];
        }

        var order = _order;
        bucket.Items.CopyTo(order, 0);
        for (var at = 0; at <= place && at < size - 1; at++)
        {
            var other = at + (int)(CrushHash.Of(input, (uint)bucket.Id, (uint)at) % (uint)(size - at));
            (order[at], order[other]) = (order[other], order[at]);
        }

        return order[place];
    }

    private int FromStraw2(CompiledBucket bucket, uint input, int attempt, int weightSet)
    {
        if (_known is null)
        {
            return bucket.Straws[weightSet].Pick(input, attempt, ref _bounds);
        }

        // The entries of other inputs count as free. No bucket has the ID 0, so an unused entry is free too.
        var first = (((uint)bucket.Id * GoldenRatio) + (uint)attempt) * GoldenRatio >> (32 - MemoryBits);
        foreach (ref var known in _known.AsSpan((int)first, Probes))
        {
            if (known.Input != input || known.Bucket == 0)
            {
                known = new KnownDraw(input, bucket.Id, attempt, weightSet, bucket.Straws[weightSet].Pick(input, attempt, ref _bounds));
                return known.Item;
            }

            if (known.Bucket == bucket.Id && known.Attempt == attempt && known.WeightSet == weightSet)
            {
                return known.Item;
            }
        }

        return bucket.Straws[weightSet].Pick(input, attempt, ref _bounds);
    }

    private static int FromList(CompiledBucket bucket, uint input, int attempt)
    {
        for (var i = bucket.Items.Length - 1; i >= 0; i--)
        {
            var draw = CrushHash.Of(input, (uint)bucket.Items[i], (uint)attempt, (uint)bucket.Id) & 0xffff;
            if (((ulong)draw * bucket.Derived[i]) >> 16 < bucket.Weights[i])
            {
                return bucket.Items[i];
            }
        }

        return bucket.Items[0];
    }

    private static int FromTree(CompiledBucket bucket, uint input, int attempt)
    {
        // Leaves have odd numbers. A node's height is the number of trailing zero bits in its number.
        var node = bucket.Weights.Length >> 1;
        while ((node & 1) == 0 && node != 0)
        {
            var draw = (ulong)CrushHash.Of(input, (uint)node, (uint)attempt, (uint)bucket.Id) * bucket.Weights[node] >> 32;
            var half = 1 << (System.Numerics.BitOperations.TrailingZeroCount(node) - 1);
            node = draw < bucket.Weights[node - half] ? node - half : node + half;
        }

        return bucket.Items[Math.Min(node >> 1, bucket.Items.Length - 1)];
    }

    private static int LongestStraw(CompiledBucket bucket, uint input, int attempt)
    {
        var (best, longest) = (0, 0UL);
        for (var i = 0; i < bucket.Items.Length; i++)
        {
            var draw = (ulong)(CrushHash.Of(input, (uint)bucket.Items[i], (uint)attempt) & 0xffff) * bucket.Derived[i];
            if (i == 0 || draw > longest)
            {
                (best, longest) = (i, draw);
            }
        }

        return bucket.Items[best];
    }

    private readonly record struct KnownDraw(uint Input, int Bucket, int Attempt, int WeightSet, int Item);
}
