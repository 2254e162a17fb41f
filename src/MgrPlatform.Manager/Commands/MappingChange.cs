using System.Text;
using System.Text.Json;
using MgrPlatform.Wire.Maps.Crush;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Text;

namespace MgrPlatform.Manager.Commands;

/// <summary>The effect of an OSD map change: how many PG replicas move, and how evenly they are spread before and after.</summary>
internal sealed class MappingChange
{
    private readonly int[] _before;
    private readonly int[] _after;
    private readonly int _total;
    private readonly int _moved;
    private readonly int _osds;
    private readonly int _min = -1;
    private readonly int _max = -1;
    private readonly float _deviation;
    private readonly float _newDeviation;

    public MappingChange(OsdMap before, OsdMap after, IReadOnlySet<long>? pools)
    {
        _before = new int[before.Client.OsdStates.Count];
        _after = new int[before.Client.OsdStates.Count];
        long[] ids = [.. before.Client.Pools.Keys.Where(id => pools is null || pools.Contains(id))];
        var from = new PgMapper(before);
        Array.ForEach(ids, from.Compute);
        var to = new PgMapper(after, from);
        Array.ForEach(ids, to.Compute);
        foreach (var id in ids)
        {
            var pool = before.Client.Pools[id];
            var (old, next) = (from.OpenPool(id), to.OpenPool(id));
            for (var seed = 0u; seed < pool.PgCount; seed++)
            {
                old.MoveTo(seed);
                next.MoveTo(seed);
                _total += pool.Size;
                Count(_before, old.Up);
                Count(_after, next.Up);
                _moved += CountMoved(pool, old.Up, next.Up);
            }
        }

        var shown = Enumerable.Range(0, _before.Length).Where(osd => before.IsIn(osd) && before.IsUp(osd)).ToArray();
        _osds = shown.Length;
        foreach (var osd in shown)
        {
            _min = _min < 0 || _before[osd] < _before[_min] ? osd : _min;
            _max = _max < 0 || _before[osd] > _before[_max] ? osd : _max;
        }

        _deviation = Deviation(_before, shown);
        _newDeviation = Deviation(_after, shown);
    }

    private float Average => _osds > 0 ? _total / (float)_osds : 0;

    // The standard deviation that random placement would give (a binomial distribution).
    private double Expected => _osds > 0 ? Math.Sqrt(_total / (double)_osds * (1.0 - (1.0 / _osds))) : 0;

    public string Text()
    {
        var text = new StringBuilder();
        text.Append($"moved {_moved} / {_total}");
        text.Append(_total > 0 ? $" ({Numbers.SixDigits(_moved * 100f / _total)}%)\n" : "\n");
        text.Append($"avg {Numbers.SixDigits(Average)}\n");
        text.Append($"stddev {Numbers.SixDigits(_deviation)} -> {Numbers.SixDigits(_newDeviation)}");
        text.Append($" (expected baseline {Numbers.SixDigits((float)Expected)})\n");
        AppendExtreme(text, "min", _min);
        AppendExtreme(text, "max", _max);
        return text.ToString();
    }

    public void Write(Utf8JsonWriter json)
    {
        json.WriteStartObject("utilization");
        json.WriteNumber("moved_pgs", _moved);
        json.WriteNumber("total_pgs", _total);
        json.WriteNumber("avg_pgs", (double)Average);
        json.WriteNumber("std_dev", (double)_deviation);
        json.WriteNumber("expected_baseline_std_dev", (double)(float)Expected);
        json.WriteNumber("new_std_dev", (double)_newDeviation);
        WriteExtreme(json, "min", _min);
        WriteExtreme(json, "max", _max);
        json.WriteEndObject();
    }

    // A replica that only changes its position in the set has not moved, but an erasure-coded shard has.
    private static int CountMoved(PgPool pool, ReadOnlySpan<int> old, ReadOnlySpan<int> next)
    {
        var moved = 0;
        for (var at = 0; at < old.Length; at++)
        {
            var stays = pool.Type == PoolType.Replicated ? next.Contains(old[at]) : at < next.Length && next[at] == old[at];
            moved += stays ? 0 : 1;
        }

        return moved;
    }

    private static void Count(int[] counts, ReadOnlySpan<int> osds)
    {
        foreach (var osd in osds)
        {
            if (osd != CrushMapper.NoDevice && osd >= 0 && osd < counts.Length)
            {
                counts[osd]++;
            }
        }
    }

    // In single precision, as Ceph computes it.
    private float Deviation(int[] counts, int[] shown)
    {
        var sum = 0f;
        foreach (var osd in shown)
        {
            var difference = counts[osd] - Average;
            sum += difference * difference;
        }

        return shown.Length == 0 ? 0 : MathF.Sqrt(sum / shown.Length);
    }

    private void AppendExtreme(StringBuilder text, string name, int osd)
    {
        if (osd >= 0)
        {
            text.Append($"{name} osd.{osd} with {_before[osd]} -> {_after[osd]} pgs ");
            text.Append($"({Numbers.SixDigits(_before[osd] / Average)} -> {Numbers.SixDigits(_after[osd] / Average)} * mean)\n");
        }
    }

    private void WriteExtreme(Utf8JsonWriter json, string name, int osd)
    {
        if (osd >= 0)
        {
            json.WriteNumber($"{name}_osd", osd);
            json.WriteNumber($"{name}_osd_pgs", _before[osd]);
            json.WriteNumber($"new_{name}_osd_pgs", _after[osd]);
        }
    }
}
