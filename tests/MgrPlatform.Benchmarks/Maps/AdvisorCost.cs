using System.Diagnostics;
using MgrPlatform.Benchmarks.Ceph;
using MgrPlatform.Benchmarks.Measuring;
using MgrPlatform.Benchmarks.Scale;
using MgrPlatform.DevCluster.Replicas;
using MgrPlatform.Snapshots;
using MgrPlatform.TestKit.Processes;
using MgrPlatform.Wire.Encoding;

namespace MgrPlatform.Benchmarks.Maps;

/// <summary>
/// The CPU time of whole runs of <c>checkup</c> and <c>preview</c> on a snapshot, as a multiple of mapping each PG once with
/// <c>osdmaptool</c>. The clusters are generated; <c>MGRP_SNAPSHOT</c> adds a file.
/// </summary>
internal sealed class AdvisorCost : IBenchmark
{
    private const double MaxRatio = 8;
    private const int Runs = 3;
    private const int UnsafeChange = 125;

    private static readonly ProcessTree Self = new([Environment.ProcessId]);
    private static readonly string[] Commands = ["checkup", "preview osd out 3", "preview osd crush reweight osd.3 0"];

    public string Name => "advisors";

    public async Task RunAsync(Report report, Pace pace)
    {
        if (Tool.FindObstacle("osdmaptool") is { } obstacle)
        {
            report.Skip(Name, "all", obstacle);
            return;
        }

        var folder = Directory.CreateTempSubdirectory("mgrp-bench-").FullName;
        try
        {
            if (Environment.GetEnvironmentVariable("MGRP_SNAPSHOT") is { } given)
            {
                await MeasureAsync(report, folder, given, Path.GetFileName(given));
            }

            await MeasureAsync(report, folder, Generate(folder, 1020, 32_768), "1,020 OSDs, 32,768 PGs");
            await MeasureAsync(report, folder, Generate(folder, 10_000, 262_144), "10,000 OSDs, 262,144 PGs");
        }
        finally
        {
            Directory.Delete(folder, recursive: true);
        }
    }

    private static string Generate(string folder, int osds, int pgs)
    {
        var path = Path.Combine(folder, $"{osds}.snapshot");
        using var file = File.Create(path);
        SnapshotWriter.Write(file, ClusterGenerator.Generate(osds, pgs, DateTimeOffset.UtcNow), []);
        return path;
    }

    /// <summary>The median of several runs, with the processes that the program starts.</summary>
    public static async Task<double> CpuSecondsAsync(string program, string[] arguments)
    {
        List<double> seconds = [];
        while (seconds.Count < Runs)
        {
            var start = ChildSeconds();
            var run = await ToolRun.RunAsync(new ProcessStartInfo(program, arguments), CancellationToken.None);
            if (run.ExitCode is not (0 or UnsafeChange))
            {
                throw new InvalidOperationException($"{program} exited with {run.ExitCode}: {run.Error}");
            }

            seconds.Add(ChildSeconds() - start);
        }

        return seconds.Order().ElementAt(Runs / 2);

        static double ChildSeconds() => Self.CpuSeconds() - Self.OwnCpuSeconds();
    }

    private async Task MeasureAsync(Report report, string folder, string snapshot, string size)
    {
        var map = Path.Combine(folder, "osdmap");
        await File.WriteAllBytesAsync(map, WireWriter.Encode(SnapshotReader.Read(snapshot).OsdMap));
        var ceph = await CpuSecondsAsync("osdmaptool", [map, "--test-map-pgs"]);
        report.AddFigure(Name, $"{size}: osdmaptool --test-map-pgs", ceph, "s");
        foreach (var command in Commands)
        {
            var seconds = await CpuSecondsAsync(Tool.Mgrp, ["run", "--from", snapshot, .. command.Split(' ')]);
            report.AddFigure(Name, $"{size}: {command}", seconds / ceph, "x", MaxRatio, $"{seconds:0.00} s");
        }
    }
}
