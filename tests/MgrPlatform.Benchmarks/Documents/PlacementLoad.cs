using System.Diagnostics;
using System.Text.Json.Nodes;
using MgrPlatform.Benchmarks.Hosting;
using MgrPlatform.Benchmarks.Measuring;
using MgrPlatform.Commands;
using MgrPlatform.DevCluster.Replicas;
using MgrPlatform.Manager.Pg;
using MgrPlatform.Manager.Pg.Documents;
using MgrPlatform.Manager.State;
using MgrPlatform.Placement;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Benchmarks.Documents;

/// <summary>
/// The time to load the placement model, compared with <c>get("pg_stats")</c>, and its growth with the cluster. Each sample is the first
/// call of a new module process. It includes the host's work, which for the model is to run CRUSH for every PG.
/// </summary>
internal sealed class PlacementLoad : IBenchmark
{
    public string Name => "placement model";

    public async Task RunAsync(Report report, Pace pace)
    {
        var small = Generate(1000, 32_768);
        var large = Generate(10_000, 327_680);
        await MeasureAsync(BenchLanguage.Python, small, isModel: true, pace); // Warms the host's code up.
        await MeasureAsync(BenchLanguage.Python, small, isModel: false, pace);
        foreach (var language in BenchLanguage.All.Where(static language => !language.InHost))
        {
            var document = await MeasureAsync(language, small, isModel: false, pace);
            var model = await MeasureAsync(language, small, isModel: true, pace);
            var grown = await MeasureAsync(language, large, isModel: true, pace);
            Compare($"{language.Title}, model : pg_stats", model.Time, document.Time, "ms", goal: 1);
            Compare($"{language.Title}, time, 10,000 : 1,000 OSDs", grown.Time, model.Time, "ms", goal: 10);
            Compare($"{language.Title}, peak RSS, 10,000 : 1,000 OSDs", grown.Memory, model.Memory, "MiB", goal: 10);
        }

        void Compare(string title, Samples first, Samples second, string unit, double goal) =>
            report.AddFigure(Name, title, first.P50 / second.P50, "x", goal, $"{first.P50:0} and {second.P50:0} {unit}");
    }

    private static PgMapSnapshot Generate(int osds, int pgs)
    {
        var cluster = ClusterGenerator.Generate(osds, pgs, DateTimeOffset.UtcNow);
        return PgMap.Restore(cluster.OsdMap, cluster.PgMap);
    }

    private static async Task<(Samples Time, Samples Memory)> MeasureAsync(
        BenchLanguage language, PgMapSnapshot cluster, bool isModel, Pace pace)
    {
        var (time, memory) = (new Samples(), new Samples());
        var maps = new OsdMapHistory();
        maps.Add(cluster.OsdMap);
        var module = language.Module("bench");
        for (var round = 0; round < pace.StartUps; round++)
        {
            await using var host = await BenchHost.StartAsync(module);
            host.Backend.Placement = new ClusterPlacement(maps, () => cluster);
            host.Backend.Documents.Replace(
                "pg_stats", () => JsonBytes.Write(json => PgDocuments.TryWrite("pg_stats", json, cluster, Release.Pacific)));
            var start = Stopwatch.GetTimestamp();
            await host.CallAsync(new JsonObject { ["prefix"] = $"bench {language.Suffix} load", ["model"] = isModel });
            time.AddMilliseconds(start);
            using var process = Process.GetProcessById(host.Module(module.Name).ProcessId!.Value);
            memory.AddRange([process.PeakWorkingSet64 / 1048576.0]);
        }

        return (time, memory);
    }
}
