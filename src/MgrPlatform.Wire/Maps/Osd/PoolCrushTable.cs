namespace MgrPlatform.Wire.Maps.Osd;

/// <summary>
/// The CRUSH result for each placement seed of a pool, in immutable flat arrays. Upmaps, OSD states and temporary mappings are
/// cheap and are applied on reading, so most epochs share the arrays of the previous epoch.
/// </summary>
internal sealed class PoolCrushTable
{
    // One batch takes a few milliseconds. A pool that fits into one batch is mapped on the caller's thread.
    private const int RowsPerBatch = 2048;

    private readonly PoolCrushInput _input;
    private readonly int[] _devices;
    private readonly Row[] _rows;

    private PoolCrushTable(PoolCrushInput input, int[] devices, Row[] rows)
    {
        _input = input;
        _devices = devices;
        _rows = rows;
    }

    /// <summary>The number of rows for which CRUSH had to run, as opposed to rows that were reused.</summary>
    public int ComputedRows { get; private set; }

    public ReadOnlySpan<int> this[uint placementSeed] => _devices.AsSpan((int)placementSeed * _input.Size, _rows[placementSeed].Length);

    /// <param name="earlier">The table of any other epoch. Rows that cannot have changed are copied from it.</param>
    public static PoolCrushTable Compute(PoolCrushInput input, int rows, PoolCrushTable? earlier)
    {
        earlier = earlier is not null && earlier._input.EqualsExceptForWeights(input) ? earlier : null;
        var reweighted = earlier is null ? [] : Differences(earlier._input.Weights, input.Weights);
        if (earlier is not null && reweighted.Count == 0 && earlier._rows.Length >= rows)
        {
            return new PoolCrushTable(input, earlier._devices, earlier._rows);
        }

        var table = new PoolCrushTable(input, new int[checked(rows * input.Size)], new Row[rows]);
        var computed = new int[(rows + RowsPerBatch - 1) / RowsPerBatch];
        Parallel.For(
            0,
            computed.Length,
            new ParallelOptions { MaxDegreeOfParallelism = Environment.ProcessorCount },
            batch => computed[batch] = table.Fill(batch * RowsPerBatch, earlier, reweighted));
        table.ComputedRows = computed.Sum();
        return table;
    }

    private static HashSet<int> Differences(IReadOnlyList<uint> before, IReadOnlyList<uint> after)
    {
        HashSet<int> osds = [];
        for (var osd = 0; osd < Math.Max(before.Count, after.Count); osd++)
        {
            if ((osd < before.Count ? before[osd] : 0) != (osd < after.Count ? after[osd] : 0))
            {
                osds.Add(osd);
            }
        }

        return osds;
    }

    private int Fill(int first, PoolCrushTable? earlier, HashSet<int> reweighted)
    {
        var runner = _input.CreateRunner();
        var computed = 0;
        for (var seed = (uint)first; seed < Math.Min(_rows.Length, first + RowsPerBatch); seed++)
        {
            var target = _devices.AsSpan((int)seed * _input.Size);
            if (earlier is not null && earlier.Survives(seed, reweighted))
            {
                earlier[seed].CopyTo(target);
                _rows[seed] = earlier._rows[seed];
                continue;
            }

            var devices = runner.Run(_input.InputOf(seed));
            devices.CopyTo(target);
            _rows[seed] = new Row((byte)devices.Length, runner.DependsOnOtherDevices);
            computed++;
        }

        return computed;
    }

    private bool Survives(uint seed, HashSet<int> reweighted)
    {
        if (seed >= _rows.Length || (reweighted.Count > 0 && _rows[seed].DependsOnOtherDevices))
        {
            return false;
        }

        foreach (var device in this[seed])
        {
            if (reweighted.Contains(device))
            {
                return false;
            }
        }

        return true;
    }

    private readonly record struct Row(byte Length, bool DependsOnOtherDevices);
}
