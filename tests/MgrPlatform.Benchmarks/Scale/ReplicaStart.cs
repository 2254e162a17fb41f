using System.Diagnostics;
using System.Globalization;
using MgrPlatform.Benchmarks.Commands;
using MgrPlatform.Benchmarks.Measuring;
using MgrPlatform.TestKit.Processes;

namespace MgrPlatform.Benchmarks.Scale;

/// <summary>
/// The time until <c>READY</c> of a replica of 1,000 OSDs and 32,768 PGs, as a multiple of the default dev cluster's, and its memory. The
/// snapshot is taken of a generated cluster, unless <c>MGRP_SNAPSHOT</c> names a file.
/// </summary>
internal sealed class ReplicaStart : IBenchmark
{
    public string Name => "replica start";

    private static string Mgrp => Environment.GetEnvironmentVariable("MGRP") ?? WholeProcess.FindTool();

    public async Task RunAsync(Report report, Pace pace)
    {
        var folder = Directory.CreateTempSubdirectory("mgrp-bench-").FullName;
        try
        {
            var snapshot = Environment.GetEnvironmentVariable("MGRP_SNAPSHOT") ?? await TakeSnapshotAsync(folder);
            await MeasureAsync(report, pace, folder, snapshot);
        }
        finally
        {
            Directory.Delete(folder, recursive: true);
        }
    }

    private static async Task<string> TakeSnapshotAsync(string folder)
    {
        var source = Path.Combine(folder, "source");
        var path = Path.Combine(folder, "large.snapshot");
        var start = new ProcessStartInfo(Mgrp, ["dev", "--dir", source, "--osds", "1000", "--pgs", "32768"]);
        await using var dev = await DevPrompt.StartAsync(start, CancellationToken.None);
        var snapshot = new ProcessStartInfo(Mgrp, ["snapshot", "-c", Path.Combine(source, "ceph.conf"), "-o", path]);
        var run = await ToolRun.RunAsync(snapshot, CancellationToken.None);
        return run.ExitCode == 0 ? path : throw new InvalidOperationException($"mgrp snapshot failed: {run.Everything}");
    }

    private static async Task<Start> StartAsync(string folder, params string[] options)
    {
        var directory = Path.Combine(folder, Path.GetRandomFileName());
        var started = Stopwatch.GetTimestamp();
        var info = new ProcessStartInfo(Mgrp, ["dev", "--dir", directory, .. options]);
        await using var dev = await DevPrompt.StartAsync(info, CancellationToken.None);
        var seconds = Stopwatch.GetElapsedTime(started).TotalSeconds;
        var tree = new ProcessTree([dev.Id]);
        return new Start(seconds, tree.CpuSeconds(), tree.MemoryMib(), PeakMib(dev.Id));
    }

    private static double PeakMib(int process)
    {
        var line = File.ReadLines($"/proc/{process}/status").First(static line => line.StartsWith("VmHWM:", StringComparison.Ordinal));
        return double.Parse(line["VmHWM:".Length..^"kB".Length], CultureInfo.InvariantCulture) / 1024;
    }

    private static Samples SamplesOf(List<Start> starts, Func<Start, double> figure)
    {
        var samples = new Samples();
        samples.AddRange(starts.Select(figure));
        return samples;
    }

    private async Task MeasureAsync(Report report, Pace pace, string folder, string snapshot)
    {
        await StartAsync(folder); // Fills the caches for both.
        List<Start> usual = [], replicas = [];
        for (var round = 0; round < pace.StartUps; round++)
        {
            usual.Add(await StartAsync(folder));
            replicas.Add(await StartAsync(folder, "--from", snapshot));
        }

        var usualTime = SamplesOf(usual, static start => start.Seconds);
        var replicaTime = SamplesOf(replicas, static start => start.Seconds);
        var cpuRatio = SamplesOf(replicas, static start => start.CpuSeconds).P50 / SamplesOf(usual, static start => start.CpuSeconds).P50;
        report.Add(Name, "default dev cluster", usualTime, "s");
        report.Add(Name, "replica", replicaTime, "s");
        report.AddFigure(Name, "replica : default", replicaTime.P50 / usualTime.P50, "x", goal: 10, $"CPU time {cpuRatio:0.0}x");
        report.Add(Name, "replica, PSS with modules at READY", SamplesOf(replicas, static start => start.MemoryMib), "MiB", goal: 1024);
        report.Add(Name, "replica, peak RSS of mgrp", SamplesOf(replicas, static start => start.PeakMib), "MiB", goal: 1024);
    }

    private sealed record Start(double Seconds, double CpuSeconds, double MemoryMib, double PeakMib);
}
