namespace MgrPlatform.Wire.Maps.Crush;

/// <summary>
/// Runs a multi-step retry (MSR) rule, which Ceph has since 19.2. Each step divides its positions among the items that it selects. An
/// unfilled position is retried from the root, so it can move away from a host whose devices are all out.
/// </summary>
internal sealed class MsrSelection(CrushSelection selection, int count, byte ruleType)
{
    /// <summary>The default of <c>msr_descents</c> and <c>msr_collision_tries</c>. An OSD map does not carry these tunables.</summary>
    public const int DefaultTries = 100;

    private readonly OrderedDictionary<int, int> _deviceAt = [];

    // Each item fills one range of its parent's positions, called a share. A share is identified by its first position.
    private readonly Dictionary<(int Level, int Parent, int Item), int> _shareOf = [];
    private readonly List<(int Level, int Parent, int Item)> _exhausted = [];
    private int _draws;

    /// <returns>
    /// The number of positions set in <paramref name="result"/>. It is 0 unless the rule consists of settings followed by blocks of
    /// <c>take</c>, one or more <c>choosemsr</c>, and <c>emit</c>.
    /// </returns>
    public int Place(ReadOnlySpan<CrushStep> steps, Span<int> result)
    {
        _deviceAt.Clear();
        _shareOf.Clear();
        _draws = DefaultTries;
        var descents = DefaultTries;
        for (; steps is [{ Operation: CrushOperation.SetMsrDescents or CrushOperation.SetMsrCollisionTries } set, ..]; steps = steps[1..])
        {
            (descents, _draws) = set.Operation == CrushOperation.SetMsrDescents ? (set.First, _draws) : (descents, set.First);
        }

        for (var from = 0; !steps.IsEmpty;)
        {
            var emit = 1;
            while (emit < steps.Length && steps[emit] is { Operation: CrushOperation.ChooseMsr, First: >= 0 })
            {
                emit++;
            }

            if (steps[0].Operation != CrushOperation.Take || selection.BucketOf(steps[0].First) is not { } root
                || emit == 1 || steps[emit..] is not [{ Operation: CrushOperation.Emit }, ..])
            {
                return 0;
            }

            var levels = steps[1..emit];
            var to = Math.Min(count, from + Width(levels));
            for (var descent = 0; descent < descents && !IsFilled(from, to); descent++)
            {
                Divide(root, levels, from, to, descent);
            }

            from = to;
            steps = steps[(emit + 1)..];
        }

        var length = ruleType == CrushRule.MsrFirst ? _deviceAt.Count : count;
        for (var position = 0; position < length; position++)
        {
            result[position] = ruleType == CrushRule.MsrFirst
                ? _deviceAt.GetAt(position).Value
                : _deviceAt.GetValueOrDefault(position, CrushSelection.None);
        }

        return length;
    }

    private void Divide(CompiledBucket parent, ReadOnlySpan<CrushStep> levels, int from, int to, int descent)
    {
        var width = Width(levels[1..]);
        var outerExhausted = _exhausted.Count;
        for (var (index, share) = (0, from); share < to; index++, share += width)
        {
            var end = Math.Min(to, share + width);
            for (var draw = 0; draw < _draws && !IsFilled(share, end); draw++)
            {
                var item = selection.Descend(parent, levels[0].Second, (((descent * count) + index) << 16) + draw, index);
                var claim = (levels.Length, from, item);
                if (_shareOf.GetValueOrDefault(claim, share) != share)
                {
                    continue;
                }

                if (levels is [{ Second: 0 }] && item >= 0 && !selection.IsOut(item))
                {
                    (_shareOf[claim], _deviceAt[share]) = (share, item);
                }
                else if (levels.Length > 1 && selection.BucketOf(item) is { } bucket)
                {
                    var before = _deviceAt.Count;
                    Divide(bucket, levels[1..], share, end, descent);
                    if (_shareOf.TryAdd(claim, share) && _deviceAt.Count == before)
                    {
                        _exhausted.Add(claim);
                    }
                }

                break;
            }
        }

        // Release exhausted buckets only now, so that the other shares select the same items whether these devices are in or out.
        while (_exhausted.Count > outerExhausted)
        {
            _shareOf.Remove(_exhausted[^1]);
            _exhausted.RemoveAt(_exhausted.Count - 1);
        }
    }

    /// <summary>How many positions these steps fill.</summary>
    private int Width(ReadOnlySpan<CrushStep> levels)
    {
        var width = 1L;
        foreach (var level in levels)
        {
            width = Math.Min(count, width * (level.First == 0 ? count : level.First));
        }

        return (int)width;
    }

    private bool IsFilled(int from, int to)
    {
        for (var position = from; position < to; position++)
        {
            if (!_deviceAt.ContainsKey(position))
            {
                return false;
            }
        }

        return true;
    }
}
