namespace MgrPlatform.Wire.Maps.Crush;

/// <summary>The choose steps of a rule, which select distinct items of one type below a bucket in firstn or indep mode.</summary>
internal sealed class CrushSelection(CompiledBucket?[] buckets, int maxDevices, IReadOnlyList<uint> weights, bool remembersDraws)
{
    public const int None = 0x7fffffff;
    private const int Undecided = 0x7ffffffe;
    private const uint FullWeight = 0x10000;

    private readonly CrushDraw _draw = new(remembersDraws);
    private readonly int _weightCount = weights.Count;
    private uint _input;

    /// <summary>The retry settings. They come from the map's tunables, and a rule's steps can override them.</summary>
    public readonly record struct Tries(int Total, int Leaf, int Local, int Fallback, int VaryR, bool Stable);

    private enum Outcome
    {
        Taken,
        Again,
        Skipped,
    }

    /// <summary>The number of <see cref="IsOut"/> calls since <see cref="Begin"/>.</summary>
    public int CheckedDevices { get; private set; }

    /// <summary>Starts the placement of another input.</summary>
    public void Begin(uint input) => (_input, CheckedDevices) = (input, 0);

    /// <summary>
    /// Selects items in firstn mode: if one cannot be found, the later ones move up. Returns the new number of entries in
    /// <paramref name="items"/>.
    /// </summary>
    /// <param name="leaves">Receives a device below each item, for chooseleaf.</param>
    /// <param name="room">The maximum number of items to add.</param>
    public int First(
        CompiledBucket top, int wanted, int type, Span<int> items, int count, int room, in Tries tries, Span<int> leaves, bool toLeaf,
        int parent)
    {
        for (var replica = tries.Stable ? 0 : count; replica < wanted && room > 0; replica++)
        {
            if (FirstOne(top, replica, type, items, count, room, tries, leaves, toLeaf, parent, out var item))
            {
                items[count++] = item;
                room--;
            }
        }

        return count;
    }

    private bool FirstOne(
        CompiledBucket top, int replica, int type, Span<int> items, int count, int room, in Tries tries, Span<int> leaves, bool toLeaf,
        int parent, out int item)
    {
        item = None;
        var failures = 0;
        while (true)
        {
            var bucket = top;
            var localFailures = 0;
            while (true)
            {
                var attempt = replica + parent + failures;
                var collides = false;
                if (bucket.Items.Length > 0)
                {
                    item = tries.Fallback > 0 && localFailures >= bucket.Items.Length >> 1 && localFailures > tries.Fallback
                        ? _draw.Permuted(bucket, _input, attempt)
                        : _draw.Pick(bucket, _input, attempt, count);
                    if (!TypeOf(item, out var itemType))
                    {
                        return false;
                    }

                    if (itemType != type)
                    {
                        if (item >= 0)
                        {
                            return false;
                        }

                        bucket = BucketOf(item)!;
                        continue;
                    }

                    collides = items[..count].Contains(item);
                    if (!collides
                        && (!toLeaf || LeafFirst(item, attempt, count, room, tries, leaves))
                        && (itemType != 0 || !IsOut(item)))
                    {
                        return true;
                    }
                }

                failures++;
                localFailures++;
                if ((collides && localFailures <= tries.Local)
                    || (tries.Fallback > 0 && localFailures <= bucket.Items.Length + tries.Fallback))
                {
                    continue; // Retry in the same bucket.
                }

                if (failures >= tries.Total)
                {
                    return false;
                }

                break; // Retry from the top bucket.
            }
        }
    }

    private bool LeafFirst(int item, int attempt, int count, int room, in Tries tries, Span<int> leaves)
    {
        if (item >= 0)
        {
            leaves[count] = item;
            return true;
        }

        var parent = tries.VaryR > 0 ? attempt >> (tries.VaryR - 1) : 0;
        var inner = tries with { Total = tries.Leaf, Leaf = 0 };
        return First(BucketOf(item)!, tries.Stable ? 1 : count + 1, 0, leaves, count, room, inner, default, false, parent) > count;
    }

    /// <summary>Selects items in indep mode: a position without an item gets <see cref="None"/>, so the others do not move.</summary>
    public void Independent(
        CompiledBucket top, int left, int wanted, int type, Span<int> items, int from, in Tries tries, Span<int> leaves, bool toLeaf,
        int parent)
    {
        var end = from + left;
        items[from..end].Fill(Undecided);
        if (toLeaf)
        {
            leaves[from..end].Fill(Undecided);
        }

        for (var failures = 0; left > 0 && failures < tries.Total; failures++)
        {
            for (var position = from; position < end; position++)
            {
                if (items[position] == Undecided
                    && IndependentOne(
                        top, position, failures, wanted, type, items, from, end, tries, leaves, toLeaf, parent) != Outcome.Again)
                {
                    left--;
                }
            }
        }

        Settle(items[from..end]);
        if (toLeaf)
        {
            Settle(leaves[from..end]);
        }
    }

    private Outcome IndependentOne(
        CompiledBucket top,
        int position,
        int failures,
        int wanted,
        int type,
        Span<int> items,
        int from,
        int end,
        in Tries tries,
        Span<int> leaves,
        bool toLeaf,
        int parent)
    {
        var bucket = top;
        while (bucket.Items.Length > 0)
        {
            // A uniform bucket would give the same item again and again if the step were a divisor of its size.
            var step = bucket.Algorithm == CrushAlgorithm.Uniform && bucket.Items.Length % wanted == 0 ? wanted + 1 : wanted;
            var attempt = position + parent + (step * failures);
            var item = _draw.Pick(bucket, _input, attempt, from);
            if (!TypeOf(item, out var itemType) || (itemType != type && item >= 0))
            {
                items[position] = None;
                if (toLeaf)
                {
                    leaves[position] = None;
                }

                return Outcome.Skipped;
            }

            if (itemType != type)
            {
                bucket = BucketOf(item)!;
                continue;
            }

            if (items[from..end].Contains(item))
            {
                return Outcome.Again;
            }

            if (toLeaf && !LeafIndependent(item, attempt, position, wanted, tries, leaves))
            {
                return Outcome.Again;
            }

            if (itemType == 0 && IsOut(item))
            {
                return Outcome.Again;
            }

            items[position] = item;
            return Outcome.Taken;
        }

        return Outcome.Again;
    }

    private bool LeafIndependent(int item, int attempt, int position, int wanted, in Tries tries, Span<int> leaves)
    {
        if (item >= 0)
        {
            leaves[position] = item;
            return true;
        }

        // The first attempt almost always decides, and needs none of the general search.
        var bucket = BucketOf(item)!;
        if (bucket is { Algorithm: CrushAlgorithm.Straw2, Items.Length: > 0 }
            && _draw.Pick(bucket, _input, position + attempt, position) is >= 0 and var device && device < maxDevices)
        {
            if (!IsOut(device))
            {
                leaves[position] = device;
                return true;
            }

            if (IsWhollyOut(bucket))
            {
                leaves[position] = None;
                return false;
            }
        }

        Independent(bucket, 1, wanted, 0, leaves, position, tries with { Total = tries.Leaf, Leaf = 0 }, default, false, attempt);
        return leaves[position] != None;
    }

    private bool IsWhollyOut(CompiledBucket bucket)
    {
        foreach (var item in bucket.Items)
        {
            if (item < 0 || !IsOut(item))
            {
                return false;
            }
        }

        return true;
    }

    /// <summary>Descends to the first item of a type, or to a device. Returns <see cref="None"/> if there is none.</summary>
    public int Descend(CompiledBucket top, int type, int attempt, int position)
    {
        for (var bucket = top; bucket is { Items.Length: > 0 };)
        {
            var item = _draw.Pick(bucket, _input, attempt, position);
            bucket = BucketOf(item);
            if (item >= 0 || bucket?.Type == type)
            {
                return item;
            }
        }

        return None;
    }

    private static void Settle(Span<int> items)
    {
        foreach (ref var item in items)
        {
            if (item == Undecided)
            {
                item = None;
            }
        }
    }

    // Returns false for an item that is neither a device nor a bucket of this map, because a peer's map may be invalid.
    private bool TypeOf(int item, out int type)
    {
        type = 0;
        if (item >= 0)
        {
            return item < maxDevices;
        }

        type = BucketOf(item)?.Type ?? 0;
        return type != 0;
    }

    public CompiledBucket? BucketOf(int id) => id < 0 && -1 - id < buckets.Length ? buckets[-1 - id] : null;

    public bool IsOut(int device)
    {
        CheckedDevices++;
        var weight = device < _weightCount ? weights[device] : 0;
        return weight == 0 || (weight < FullWeight && (CrushHash.Of(_input, (uint)device) & 0xffff) >= weight);
    }
}
