using System.Collections.Concurrent;
using System.Globalization;
using System.Text.Json.Nodes;
using MgrPlatform.Wire.Messages.Mgr;

namespace MgrPlatform.DevCluster.Recording;

/// <summary>The perf counters of the recorded daemons: what they are, what they showed, and their speed.</summary>
internal static class CounterRecording
{
    /// <summary>By default, a daemon reports the counters of this priority or higher.</summary>
    private const int ReportedPriority = 5;

    /// <summary>The assumed uptime of a daemon that is missing from the next recorded moment.</summary>
    private const double UptimeSeconds = 75;

    private static readonly StatusMetrics Metrics = StatusMetrics.Read(RecordedFiles.Healthy);
    private static readonly ConcurrentDictionary<(string Type, string Id), RecordedCounter[]> Daemons = new();

    /// <summary>Sorted by their path.</summary>
    public static IReadOnlyList<RecordedCounter> Of(string type, string id) =>
        Daemons.GetOrAdd((type, id), static daemon => [.. Read(daemon.Type, daemon.Id).OrderBy(static counter => counter.Type.Path)]);

    private static IEnumerable<RecordedCounter> Read(string type, string id)
    {
        var file = $"{type}.{id}.perf_dump";
        var now = RecordedFiles.Json(RecordedFiles.Healthy, file);
        var later = RecordedFiles.Exists(RecordedFiles.Later, file + ".json") ? RecordedFiles.Json(RecordedFiles.Later, file) : null;
        var seconds = later is null ? UptimeSeconds : (TimeOf(RecordedFiles.Later) - TimeOf(RecordedFiles.Healthy)).TotalSeconds;
        foreach (var (group, counters) in RecordedFiles.Json(RecordedFiles.Cluster, $"{type}.perf_schema").AsObject())
        {
            var reported = counters!.AsObject().Where(static pair => pair.Value!["priority"]!.GetValue<int>() >= ReportedPriority);
            foreach (var (name, schema) in reported)
            {
                // A few come and go with the clients of a daemon.
                if (now[group]?[name] is not { } first || (later ?? now)[group]?[name] is not { } second)
                {
                    continue;
                }

                var counter = Describe($"{group}.{name}", schema!);
                var (value, count) = Reading(counter, first);
                var (from, to) = (later is null ? default : Reading(counter, first), Reading(counter, second));
                var shown = Shown(type, id, counter.Path);
                yield return (counter.Kind & (PerfCounterKind.Counter | PerfCounterKind.Average)) == 0
                    ? new RecordedCounter(counter, shown ?? value, 0, 0, 0)
                    : new RecordedCounter(counter, value, count, shown ?? Speed(from.Value, to.Value), Speed(from.Count, to.Count));
            }
        }

        double Speed(double from, double to) => Math.Max(0, to - from) / seconds;
    }

    private static double? Shown(string type, string id, string path) => (type, path) switch
    {
        ("osd", "osd.op_w") => Metrics.Osds[Index(id)].WriteOps,
        ("osd", "osd.op_in_bytes") => Metrics.Osds[Index(id)].WriteBytes,
        ("osd", "osd.op_r") => Metrics.Osds[Index(id)].ReadOps,
        ("osd", "osd.op_out_bytes") => Metrics.Osds[Index(id)].ReadBytes,
        ("osd", "osd.op_rw") => 0,
        ("mds", "mds_server.handle_client_request") when id == "n" => Metrics.Requests,
        ("mds", _) when id == "n" && Metrics.Mds.TryGetValue(path, out var figure) => figure,
        _ => null,
    };

    private static int Index(string id) => id[0] - '0';

    // Time is kept in nanoseconds and printed in seconds.
    private static (double Value, double Count) Reading(PerfCounterType counter, JsonNode node) =>
        counter.Kind.HasFlag(PerfCounterKind.Average)
            ? (Math.Round(node["sum"]!.GetValue<double>() * (counter.Kind.HasFlag(PerfCounterKind.Time) ? 1e9 : 1)),
                node["avgcount"]!.GetValue<double>())
            : (node.GetValue<double>(), 0);

    private static DateTimeOffset TimeOf(string moment) =>
        DateTimeOffset.Parse(RecordedFiles.Text(moment, "TIME").Split('\n')[0], CultureInfo.InvariantCulture);

    private static PerfCounterType Describe(string path, JsonNode schema) => new(
        path,
        schema["description"]!.GetValue<string>(),
        schema["nick"]!.GetValue<string>(),
        (PerfCounterKind)schema["type"]!.GetValue<int>(),
        (byte)schema["priority"]!.GetValue<int>(),
        schema["units"]!.GetValue<string>() == "bytes" ? PerfCounterUnit.Bytes : PerfCounterUnit.None);
}
