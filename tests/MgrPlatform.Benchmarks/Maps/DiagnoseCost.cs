using System.Text.Json;
using MgrPlatform.Benchmarks.Ceph;
using MgrPlatform.Benchmarks.Measuring;
using MgrPlatform.DevCluster.Replicas;

namespace MgrPlatform.Benchmarks.Maps;

/// <summary>The CPU time of a whole run of <c>diagnose</c> on a snapshot with a rack down, compared with <c>checkup</c>.</summary>
internal sealed class DiagnoseCost : IBenchmark
{
    public string Name => "diagnose";

    public async Task RunAsync(Report report, Pace pace)
    {
        var folder = Directory.CreateTempSubdirectory("mgrp-bench-").FullName;
        try
        {
            var (snapshot, small) = await MeasureAsync(folder, 1020, 32_768);
            var checkup = await AdvisorCost.CpuSecondsAsync(Tool.Mgrp, ["run", "--from", snapshot, "checkup"]);
            report.AddFigure(Name, "1,020 OSDs, 32,768 PGs: checkup", checkup, "s");
            report.AddFigure(Name, "1,020 OSDs, 32,768 PGs: diagnose", small, "s", checkup);
            var (_, large) = await MeasureAsync(folder, 10_000, 262_144);
            report.AddFigure(Name, "10,000 OSDs, 262,144 PGs: diagnose", large, "s", small * 10_000 / 1020, "the goal is linear growth");
        }
        finally
        {
            Directory.Delete(folder, recursive: true);
        }
    }

    private static async Task<(string Snapshot, double Seconds)> MeasureAsync(string folder, int osds, int pgs)
    {
        var snapshot = Path.Combine(folder, $"{osds}-rack-down.snapshot");
        await using (var file = File.Create(snapshot))
        {
            RackFailure.Write(file, ClusterGenerator.Generate(osds, pgs, DateTimeOffset.UtcNow));
        }

        // A run that skipped its analysis would be fast too.
        var diagnosis = JsonElement.Parse(await Tool.RunAsync(Tool.Mgrp, ["run", "--from", snapshot, "diagnose", "-f", "json"]));
        var subject = diagnosis.GetProperty("findings").EnumerateArray().Select(static finding => $"{finding.GetProperty("subject")}");
        if (subject.FirstOrDefault() != RackFailure.Rack || diagnosis.GetProperty("skipped").GetArrayLength() > 0)
        {
            throw new InvalidOperationException($"diagnose did not name {RackFailure.Rack}, or skipped an analysis: {diagnosis}");
        }

        return (snapshot, await AdvisorCost.CpuSecondsAsync(Tool.Mgrp, ["run", "--from", snapshot, "diagnose"]));
    }
}
