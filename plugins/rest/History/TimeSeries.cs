using System.Text.Json.Nodes;

namespace MgrPlatform.Plugins.Rest.History;

/// <summary>The last readings of some named figures. One that a reading lacks is 0 there. For any thread.</summary>
internal sealed class TimeSeries(int kept)
{
    private readonly Queue<(long Time, (string Name, double Value)[] Figures)> _readings = new();

    public void Add(long time, params (string Name, double Value)[] figures)
    {
        lock (_readings)
        {
            _readings.Enqueue((time, figures));
            if (_readings.Count > kept)
            {
                _readings.Dequeue();
            }
        }
    }

    /// <summary><c>{"time": [seconds since 1970], "series": {"name": [values]}}</c>.</summary>
    public JsonObject ToJson()
    {
        lock (_readings)
        {
            JsonObject series = [];
            foreach (var name in _readings.SelectMany(static reading => reading.Figures, static (_, figure) => figure.Name).Distinct())
            {
                series[name] = new JsonArray([.. _readings.Select(one => Array.Find(one.Figures, figure => figure.Name == name).Value)]);
            }

            return new JsonObject { ["time"] = new JsonArray([.. _readings.Select(static reading => reading.Time)]), ["series"] = series };
        }
    }
}
