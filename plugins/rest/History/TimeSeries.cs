using System.Text.Json.Nodes;

namespace MgrPlatform.Plugins.Rest.History;

/// <summary>Samples of some named values: all of the last hour, and one per five minutes for a day. Thread-safe.</summary>
internal sealed class TimeSeries
{
    public const int Hour = 3600;
    public const int Day = 24 * Hour;

    private const int CoarseStep = 300;
    private const int MaxRecent = 400;

    private readonly Lock _gate = new();
    private readonly Queue<Sample> _recent = new();
    private readonly Queue<Sample> _coarse = new();
    private long _lastCoarse = long.MinValue;

    /// <param name="Time">Seconds since 1970.</param>
    public sealed record Sample(long Time, (string Name, double Value)[] Values)
    {
        public double? Find(string name) =>
            Array.FindIndex(Values, value => value.Name == name) is >= 0 and var index ? Values[index].Value : null;
    }

    public void Add(long time, params (string Name, double Value)[] values)
    {
        lock (_gate)
        {
            _recent.Enqueue(new Sample(time, values));
            while (_recent.Peek().Time <= time - Hour || _recent.Count > MaxRecent)
            {
                var old = _recent.Dequeue();
                if (old.Time >= _lastCoarse + CoarseStep)
                {
                    _coarse.Enqueue(old);
                    _lastCoarse = old.Time;
                }
            }

            while (_coarse.TryPeek(out var oldest) && oldest.Time <= time - Day)
            {
                _coarse.Dequeue();
            }
        }
    }

    /// <summary>The samples in the given number of seconds before the newest one, oldest first.</summary>
    public List<Sample> Last(int seconds)
    {
        lock (_gate)
        {
            var newest = _recent.LastOrDefault()?.Time ?? 0;
            return [.. _coarse.Concat(_recent).Where(sample => sample.Time > newest - seconds)];
        }
    }

    /// <summary><c>{"time": [seconds since 1970], "series": {"name": [values]}}</c>. A value that a sample lacks is 0.</summary>
    public JsonObject ToJson(int seconds)
    {
        var samples = Last(seconds);
        JsonObject series = [];
        foreach (var name in samples.SelectMany(static sample => sample.Values, static (_, value) => value.Name).Distinct())
        {
            series[name] = new JsonArray([.. samples.Select(sample => sample.Find(name) ?? 0)]);
        }

        return new JsonObject { ["time"] = new JsonArray([.. samples.Select(static sample => sample.Time)]), ["series"] = series };
    }
}
