using System.Numerics;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace MgrPlatform.Wire.Maps.Crush;

/// <summary>
/// A straw2 bucket with one set of weights. Each item draws -log2(hash) / weight, and the first item with the lowest draw wins.
/// </summary>
/// <remarks>
/// Ceph defines the draw with table look-ups and a 64-bit division, which do not vectorize. The vector path therefore computes a lower and
/// an upper bound of each draw in floating point. Only an item whose lower bound is below every upper bound can win. There is almost always
/// just one such item; otherwise the exact draws of those few decide. The result is always that of <see cref="PickScalar"/>.
/// </remarks>
internal sealed class Straw2Bucket
{
    /// <summary>The most by which <see cref="EstimateLogarithm"/> may differ from <see cref="CrushLogarithm"/>.</summary>
    internal const float EstimateError = 1f / 8192;

    // Ceph's division drops the remainder, so logarithms that differ by less than weight / 2^44 can tie. A weight is below 2^31 here.
    private const float TruncationError = 1f / 8192;

    // Covers the rounding of a bound's sum, reciprocal and product, each at most 2^-24 of a logarithm of at most 16.
    private const float RoundingError = 1f / 65536;
    private const float Tolerance = EstimateError + TruncationError + RoundingError;

    private const int MantissaBits = 23;
    private const int ExponentBias = 127;
    private const int HashBits = 16;

    // The items that have a weight. _ids and _reciprocals repeat the last one up to a whole number of vectors.
    private readonly int[] _items;
    private readonly int[] _weights;
    private readonly uint[] _ids;
    private readonly float[] _reciprocals;
    private readonly int _firstItem;
    private readonly bool _isVectorized;
    private readonly CrushHashKernel? _wideKernel;

    /// <param name="items">At least one.</param>
    /// <param name="ids">What is hashed for each item.</param>
    /// <param name="wideKernel">See <see cref="CrushHash.WideKernel"/>.</param>
    public Straw2Bucket(ReadOnlySpan<int> items, ReadOnlySpan<int> ids, ReadOnlySpan<uint> weights, CrushHashKernel? wideKernel = null)
    {
        var count = weights.Length - weights.Count(0u);
        var padded = RoundUp(count, Vector<uint>.Count);
        _wideKernel = count > Vector<uint>.Count ? wideKernel : null;
        _firstItem = items[0];
        _items = new int[count];
        _weights = new int[count];
        _ids = new uint[_wideKernel is null ? padded : RoundUp(padded, CrushHash.WideLanes)];
        _reciprocals = new float[padded];
        var next = 0;
        for (var i = 0; i < weights.Length; i++)
        {
            if (weights[i] != 0)
            {
                _items[next] = items[i];

                // Ceph divides by a signed number, so an item that weighs 32,768 or more beats every lighter one.
                _weights[next] = (int)weights[i];
                _ids[next] = (uint)ids[i];
                _reciprocals[next] = 1f / weights[i];
                next++;
            }
        }

        for (; next < padded; next++)
        {
            _ids[next] = _ids[count - 1];
            _reciprocals[next] = _reciprocals[count - 1];
        }

        _isVectorized = Vector.IsHardwareAccelerated && count > 1 && !_weights.AsSpan().ContainsAnyInRange(int.MinValue, -1);
    }

    /// <param name="scratch">Working memory that the caller keeps between calls; it is replaced when it is too small.</param>
    public int Pick(uint input, int attempt, ref float[] scratch)
    {
        if (!_isVectorized)
        {
            return PickScalar(input, attempt);
        }

        if (scratch.Length < _ids.Length)
        {
            scratch = new float[_ids.Length];
        }

        return PickVector(input, attempt, scratch);
    }

    /// <summary>The draw as Ceph defines it.</summary>
    public int PickScalar(uint input, int attempt)
    {
        if (_items.Length == 1)
        {
            return _items[0];
        }

        var (best, highest) = (_firstItem, long.MinValue);
        for (var i = 0; i < _items.Length; i++)
        {
            var draw = ExactDraw(i, input, attempt);
            if (draw > highest)
            {
                (best, highest) = (_items[i], draw);
            }
        }

        return best;
    }

    /// <summary>About 16 - log2(hash + 1), for hashes of 16 bits.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    internal static Vector<float> EstimateLogarithm(Vector<uint> hashes)
    {
        var bits = Vector.AsVectorInt32(Vector.ConvertToSingle(Vector.AsVectorInt32(hashes) + Vector<int>.One));
        var whole = Vector.ConvertToSingle(new Vector<int>(ExponentBias + HashBits) - (bits >> MantissaBits));
        var mantissa = (bits & new Vector<int>((1 << MantissaBits) - 1)) | new Vector<int>(ExponentBias << MantissaBits);
        var x = Vector.AsVectorSingle(mantissa) - Vector<float>.One;

        // log2(1 + x) for x in [0, 1), interpolated at six Chebyshev nodes.
        var sum = Vector.MultiplyAddEstimate(x, new Vector<float>(0.043004958f), new Vector<float>(-0.18748860f));
        sum = Vector.MultiplyAddEstimate(x, sum, new Vector<float>(0.40947030f));
        sum = Vector.MultiplyAddEstimate(x, sum, new Vector<float>(-0.70648645f));
        sum = Vector.MultiplyAddEstimate(x, sum, new Vector<float>(1.4414924f));
        sum = Vector.MultiplyAddEstimate(x, sum, new Vector<float>(0.000016514671f));
        return whole - sum;
    }

    private static int RoundUp(int count, int lanes) => (count + lanes - 1) / lanes * lanes;

    // Skips ReadyToRun and tier 0, so that the first call already uses the widest vectors of the CPU that it runs on.
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private int PickVector(uint input, int attempt, float[] lowerBounds)
    {
        // The kernel writes its hashes to the scratch array, where the first loop replaces each with its lower bound.
        _wideKernel?.Invoke(input, _ids, (uint)attempt, MemoryMarshal.Cast<float, uint>(lowerBounds.AsSpan()));
        var inputs = new Vector<uint>(input);
        var attempts = new Vector<uint>((uint)attempt);
        var tolerance = new Vector<float>(Tolerance);
        var upperBounds = new Vector<float>(float.MaxValue);
        for (var at = 0; at < _reciprocals.Length; at += Vector<uint>.Count)
        {
            var hashes = _wideKernel is null
                ? CrushHash.Of(inputs, new Vector<uint>(_ids, at), attempts)
                : Vector.AsVectorUInt32(new Vector<float>(lowerBounds, at));
            var logarithms = EstimateLogarithm(hashes & new Vector<uint>(ushort.MaxValue));
            var reciprocals = new Vector<float>(_reciprocals, at);
            ((logarithms - tolerance) * reciprocals).CopyTo(lowerBounds, at);
            upperBounds = Vector.MinNative(upperBounds, (logarithms + tolerance) * reciprocals);
        }

        var limit = upperBounds[0];
        for (var lane = 1; lane < Vector<float>.Count; lane++)
        {
            limit = float.MinNative(limit, upperBounds[lane]);
        }

        // Counting instead of branching: which item wins is random, so a branch would be mispredicted.
        var candidates = Vector<int>.Zero;
        var indexSum = Vector<int>.Zero;
        for (var at = 0; at < _reciprocals.Length; at += Vector<uint>.Count)
        {
            var indices = Vector<int>.Indices + new Vector<int>(at);
            var mayWin = Vector.LessThanOrEqual(new Vector<float>(lowerBounds, at), new Vector<float>(limit))
                & Vector.LessThan(indices, new Vector<int>(_items.Length));
            candidates -= mayWin;
            indexSum += mayWin & indices;
        }

        return Vector.Sum(candidates) == 1 ? _items[Vector.Sum(indexSum)] : PickAmongCandidates(input, attempt, lowerBounds, limit);
    }

    private int PickAmongCandidates(uint input, int attempt, float[] lowerBounds, float limit)
    {
        var (best, highest) = (_firstItem, long.MinValue);
        for (var i = 0; i < _items.Length; i++)
        {
            if (lowerBounds[i] <= limit && ExactDraw(i, input, attempt) is var draw && draw > highest)
            {
                (best, highest) = (_items[i], draw);
            }
        }

        return best;
    }

    // Negated, as in Ceph: the highest wins.
    private long ExactDraw(int index, uint input, int attempt)
    {
        var hash = CrushHash.Of(input, _ids[index], (uint)attempt) & ushort.MaxValue;
        return (CrushLogarithm.Of(hash) - CrushLogarithm.One) / _weights[index];
    }
}
