using System.Diagnostics;
using System.Text.Json.Nodes;
using MgrPlatform.Benchmarks.Ceph;
using MgrPlatform.Benchmarks.Hosting;
using MgrPlatform.Benchmarks.Measuring;
using MgrPlatform.Benchmarks.Scale;
using MgrPlatform.Commands;
using MgrPlatform.DevCluster.Replicas;
using MgrPlatform.Manager.Pg;
using MgrPlatform.Manager.State;
using MgrPlatform.Placement;
using MgrPlatform.Snapshots;
using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Benchmarks.Maps;

/// <summary>
/// The CPU time of <c>rebalance plan</c>, compared with Ceph's balancer. It is the first command of a new module process, and includes the
/// host's work: running CRUSH for every PG, writing the placement model and checking the plan.
/// </summary>
internal sealed class RebalancePlan : IBenchmark
{
    private const double MaxShareOfCeph = 1.0 / 20;
    private const double CommandDeadlineSeconds = 120;
    private const double MemoryLimitMib = 1024;

    private static readonly BenchModule Module = new(Path.Combine(AppContext.BaseDirectory, "plugins", "rebalance"), "rebalance");
    private static readonly ProcessTree Self = new([Environment.ProcessId]);

    public string Name => "rebalance plan";

    public async Task RunAsync(Report report, Pace pace)
    {
        var cluster = ClusterGenerator.Generate(1020, 32_768, DateTimeOffset.UtcNow);
        var seconds = await PlanAsync(report, "1,020 OSDs, 32,768 PGs", cluster);
        await PlanAsync(report, "10,000 OSDs, 262,144 PGs", ClusterGenerator.Generate(10_000, 262_144, DateTimeOffset.UtcNow));
        if (Tool.FindObstacle("osdmaptool") is { } obstacle)
        {
            report.Skip(Name, "osdmaptool", obstacle);
        }
        else
        {
            var ceph = await RunOsdMapToolAsync(report, cluster.OsdMap);
            report.AddFigure(Name, "1,020 OSDs: mgrp / Ceph", seconds / ceph, "x", MaxShareOfCeph);
        }
    }

    private async Task<double> PlanAsync(Report report, string size, ClusterSnapshot cluster)
    {
        var statistics = PgMap.Restore(cluster.OsdMap, cluster.PgMap);
        var maps = new OsdMapHistory();
        maps.Add(cluster.OsdMap);
        await using var host = await BenchHost.StartAsync(Module);
        host.Backend.Placement = new ClusterPlacement(maps, () => statistics);
        host.Backend.Documents.Replace("osd_map", () => JsonBytes.Write(json => cluster.OsdMap.Dump(json, Release.Pacific)));

        var module = new ProcessTree([host.Module(Module.Name).ProcessId!.Value]);
        var command = new JsonObject { ["prefix"] = "rebalance plan", ["format"] = "json" };
        var output = "";
        var start = Self.CpuSeconds();
        var peak = await module.OwnPeakMibAsync(async () => output = await host.CallAsync(command));
        var seconds = Self.CpuSeconds() - start;

        var plan = JsonNode.Parse(output)!;
        var share = (Usable("after") - Usable("now")) / (Usable("best") - Usable("now"));
        var result = $"{plan["shards_to_move"]} shards move for {share:0.0%} of the best gain";
        report.AddFigure(Name, $"{size}: CPU", seconds, "s", CommandDeadlineSeconds, result);
        report.AddFigure(Name, $"{size}: the module's peak RSS", peak, "MiB", MemoryLimitMib);
        return seconds;

        double Usable(string level) => plan["space"]!.AsArray().Sum(space => (double)space![level]!["usable_bytes"]!);
    }

    private async Task<double> RunOsdMapToolAsync(Report report, OsdMap map)
    {
        // Ceph's search is randomized, and some runs never finish. The kernel kills those after 100 s of CPU time.
        const int Killed = 128 + 9;
        const string Script = """
            ulimit -t 100
            exec osdmaptool "$0" --upmap /dev/null --upmap-deviation 1 --upmap-max 100 --upmap-active >/dev/null 2>&1
            """;
        var file = Path.GetTempFileName();
        try
        {
            await File.WriteAllBytesAsync(file, WireWriter.Encode(map));
            var start = ChildSeconds();
            using var tool = Tool.Start(new ProcessStartInfo("sh", ["-c", Script, file]));
            await tool.WaitForExitAsync();
            var outcome = tool.ExitCode switch
            {
                0 => "finished",
                Killed => "stopped before it finished",
                var code => throw new InvalidOperationException($"osdmaptool exited with {code}"),
            };
            var seconds = ChildSeconds() - start;
            report.AddFigure(Name, "1,020 OSDs: CPU of osdmaptool --upmap-deviation 1", seconds, "s", note: outcome);
            return seconds;
        }
        finally
        {
            File.Delete(file);
        }

        static double ChildSeconds() => Self.CpuSeconds() - Self.OwnCpuSeconds();
    }
}
