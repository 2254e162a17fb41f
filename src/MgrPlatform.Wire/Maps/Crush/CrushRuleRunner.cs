namespace MgrPlatform.Wire.Maps.Crush;

/// <summary>Runs one rule for one input after another, without allocating. It owns its buffers, so each thread needs its own.</summary>
internal sealed class CrushRuleRunner
{
    private readonly CrushMap _map;
    private readonly CrushStep[] _steps;
    private readonly CrushSelection _selection;
    private readonly MsrSelection? _msr;
    private readonly int[] _result;
    private readonly int[] _working;
    private readonly int[] _items;
    private readonly int[] _leaves;
    private int _resultCount;
    private bool _tookDevice;

    /// <param name="rule">A rule that does not exist places nothing.</param>
    /// <param name="count">How many devices are wanted.</param>
    /// <param name="weights">The reweight of each device; 0x10000 is 1.</param>
    /// <param name="remembersDraws">Makes it cheaper to run the same input again with other weights.</param>
    public CrushRuleRunner(
        CompiledCrushMap crush, int rule, int count, IReadOnlyList<uint> weights, long chooseArgs, bool remembersDraws = false)
    {
        _map = crush.Map;
        _selection = new CrushSelection(crush.Buckets(chooseArgs), _map.MaxDevices, weights, remembersDraws);
        var found = count > 0 && rule >= 0 && rule < _map.Rules.Count ? _map.Rules[rule] : null;
        _steps = [.. found?.Steps ?? []];
        _msr = found is { IsMsr: true } ? new MsrSelection(_selection, count, found.Type) : null;
        var size = Math.Max(count, 0);
        (_result, _working, _items, _leaves) = (new int[size], new int[size], new int[size], new int[size]);
    }

    /// <summary>
    /// Whether the last result may depend on the reweight of a device that is not in it. If not, only a change to one of its own devices
    /// can move it.
    /// </summary>
    public bool DependsOnOtherDevices
    {
        get
        {
            var devices = 0;
            foreach (var item in _result.AsSpan(0, _resultCount))
            {
                devices += item is >= 0 and not CrushSelection.None ? 1 : 0;
            }

            // Each device that a choose step gave was checked once. Any further check was of a device that is not in the result.
            return _tookDevice || _selection.CheckedDevices != devices;
        }
    }

    /// <returns>Valid until the next call; <see cref="CrushSelection.None"/> for positions that stay empty.</returns>
    public ReadOnlySpan<int> Run(uint input)
    {
        _selection.Begin(input);
        _resultCount = _msr?.Place(_steps, _result) ?? RunSteps();
        return _result.AsSpan(0, _resultCount);
    }

    private int RunSteps()
    {
        var tunables = _map.Tunables;
        var tries = new CrushSelection.Tries(
            (int)tunables.ChooseTotalTries + 1,
            0,
            (int)tunables.ChooseLocalTries,
            (int)tunables.ChooseLocalFallbackTries,
            tunables.ChooseLeafVaryR,
            tunables.ChooseLeafStable != 0);
        var (emitted, working) = (0, 0);
        foreach (var step in _steps)
        {
            switch (step.Operation)
            {
                case CrushOperation.Take when IsTakable(step.First):
                    _working[0] = step.First;
                    working = 1;
                    _tookDevice |= step.First >= 0;
                    break;
                case CrushOperation.Emit:
                    var taken = Math.Min(working, _result.Length - emitted);
                    _working.AsSpan(0, taken).CopyTo(_result.AsSpan(emitted));
                    emitted += taken;
                    working = 0;
                    break;
                case CrushOperation.ChooseFirst or CrushOperation.ChooseLeafFirst
                    or CrushOperation.ChooseIndependent or CrushOperation.ChooseLeafIndependent:
                    working = Choose(step, working, tries);
                    break;
                default:
                    tries = Adjust(tries, step);
                    break;
            }
        }

        return emitted;
    }

    private static CrushSelection.Tries Adjust(CrushSelection.Tries tries, CrushStep step) => step.Operation switch
    {
        CrushOperation.SetChooseTries when step.First > 0 => tries with { Total = step.First },
        CrushOperation.SetChooseLeafTries when step.First > 0 => tries with { Leaf = step.First },
        CrushOperation.SetChooseLocalTries when step.First >= 0 => tries with { Local = step.First },
        CrushOperation.SetChooseLocalFallbackTries when step.First >= 0 => tries with { Fallback = step.First },
        CrushOperation.SetChooseLeafVaryR when step.First >= 0 => tries with { VaryR = step.First },
        CrushOperation.SetChooseLeafStable when step.First >= 0 => tries with { Stable = step.First != 0 },
        _ => tries,
    };

    /// <summary>Replaces the working items by those chosen below them, and returns their number.</summary>
    private int Choose(CrushStep step, int working, CrushSelection.Tries tries)
    {
        var wanted = step.First > 0 ? step.First : step.First + _result.Length;
        var isFirst = step.Operation is CrushOperation.ChooseFirst or CrushOperation.ChooseLeafFirst;
        var toLeaf = step.Operation is CrushOperation.ChooseLeafFirst or CrushOperation.ChooseLeafIndependent;
        if (tries.Leaf <= 0)
        {
            tries = tries with { Leaf = isFirst && _map.Tunables.ChooseLeafDescendOnce == 0 ? tries.Total : 1 };
        }

        var found = 0;
        foreach (var id in _working.AsSpan(0, working))
        {
            if (wanted <= 0 || _selection.BucketOf(id) is not { } bucket)
            {
                continue;
            }

            var items = _items.AsSpan(found);
            var leaves = _leaves.AsSpan(found);
            if (isFirst)
            {
                found += _selection.First(bucket, wanted, step.Second, items, 0, items.Length, tries, leaves, toLeaf, 0);
            }
            else
            {
                var size = Math.Min(wanted, items.Length);
                _selection.Independent(bucket, size, wanted, step.Second, items, 0, tries, leaves, toLeaf, 0);
                found += size;
            }
        }

        (toLeaf ? _leaves : _items).AsSpan(0, found).CopyTo(_working);
        return found;
    }

    private bool IsTakable(int item) => item >= 0 ? item < _map.MaxDevices : _selection.BucketOf(item) is not null;
}
