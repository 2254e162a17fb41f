using System.Text.Json;
using MgrPlatform.Commands;
using MgrPlatform.Monitor.Commands;
using MgrPlatform.Wire.Maps.Osd;

namespace MgrPlatform.Monitor.Services.Osd.Texts;

/// <summary>Implements <c>osd utilization</c>, which shows how evenly the PGs are distributed.</summary>
internal static class OsdUtilization
{
    public static CommandResult Reply(CommandCall call, OsdMap map, PgMapper mapper)
    {
        var statistics = Of(map, mapper);
        return call.IsPlain ? CommandResult.Success(statistics?.ToText() ?? "") : call.Json(json =>
        {
            json.WriteStartObject();
            statistics?.Write(json);
            json.WriteEndObject();
        });
    }

    /// <summary>Returns null if no OSD is both up and in.</summary>
    internal static Statistics? Of(OsdMap map, PgMapper mapper)
    {
        var counts = new OrderedDictionary<int, int>();
        for (var osd = 0; osd < map.Client.MaxOsd; osd++)
        {
            if (map.IsUp(osd) && map.IsIn(osd))
            {
                counts[osd] = 0;
            }
        }

        var copies = 0L;
        foreach (var (id, pool) in map.Client.Pools)
        {
            copies += pool.Size * (long)pool.PgCount;
            mapper.Compute(id);
            var pgs = mapper.OpenPool(id);
            for (var seed = 0u; seed < pgs.Count; seed++)
            {
                pgs.MoveTo(seed);
                foreach (var osd in pgs.Up)
                {
                    if (counts.TryGetValue(osd, out var count))
                    {
                        counts[osd] = count + 1;
                    }
                }
            }
        }

        if (counts.Count == 0)
        {
            return null;
        }

        // This is the target mean, from the pools' sizes. The actual mean is lower if there are too few OSDs for all replicas.
        var mean = (float)copies / counts.Count;
        var deviation = MathF.Sqrt(counts.Values.Sum(count => (count - mean) * (count - mean)) / counts.Count);
        var expected = MathF.Sqrt(mean * (1f - (1f / counts.Count)));
        var min = counts.MinBy(static pair => pair.Value);
        var max = counts.MaxBy(static pair => pair.Value);
        return new Statistics(mean, deviation, expected, min, max);
    }

    internal sealed record Statistics(float Mean, float Deviation, float Expected, KeyValuePair<int, int> Min, KeyValuePair<int, int> Max)
    {
        public string ToText() =>
            $"avg {NumberFormat.Number(Mean)}\n"
            + $"stddev {NumberFormat.Number(Deviation)} (expected baseline {NumberFormat.Number(Expected)})\n"
            + $"min osd.{Min.Key} with {Min.Value} pgs ({NumberFormat.Number(Min.Value / Mean)} * mean)\n"
            + $"max osd.{Max.Key} with {Max.Value} pgs ({NumberFormat.Number(Max.Value / Mean)} * mean)\n";

        public void Write(Utf8JsonWriter json)
        {
            json.WriteNumber("avg_pgs", Mean);
            json.WriteNumber("std_dev", Deviation);
            json.WriteNumber("expected_baseline_std_dev", Expected);
            json.WriteNumber("min_osd", Min.Key);
            json.WriteNumber("min_osd_pgs", Min.Value);
            json.WriteNumber("max_osd", Max.Key);
            json.WriteNumber("max_osd_pgs", Max.Value);
        }
    }
}
