using System.Diagnostics;
using MgrPlatform.Benchmarks.Measuring;
using MgrPlatform.TestKit.Ceph;

namespace MgrPlatform.Benchmarks.Ceph;

/// <summary><c>mgrp run</c> of a sandboxed Python module and Ceph's <c>ceph -s</c>, by turns and with the same interpreter.</summary>
internal sealed class SingleCommand : IBenchmark
{
    public static string Module => Path.Combine(AppContext.BaseDirectory, "modules", "stats_py");

    public string Name => "mgrp run";

    public async Task RunAsync(Report report, Pace pace)
    {
        if (CephInstallation.Of(CephRelease.Pacific).FindObstacle() is { } obstacle)
        {
            report.Skip(Name, "", obstacle);
            return;
        }

        var plan = new ClusterPlan(CephRelease.Pacific) { HasFileSystem = false, HasAllModules = false };
        await using var cluster = await RealCluster.StartAsync(plan, CancellationToken.None);
        var (ceph, mgrp) = (new Samples(), new Samples());
        for (var round = 0; round <= pace.Processes; round++)
        {
            var first = Stopwatch.GetTimestamp();
            await Tool.RunAsync("ceph", ["-c", cluster.Conf, "-s"]);
            var second = Stopwatch.GetTimestamp();
            await Tool.RunAsync(Tool.Mgrp, ["run", "-c", cluster.Conf, "--python=/usr/bin/python3", "--module", Module, "count", "osds"]);
            if (round > 0) // The first round fills the page cache.
            {
                ceph.Add(Stopwatch.GetElapsedTime(first, second).TotalMilliseconds);
                mgrp.AddMilliseconds(second);
            }
        }

        report.Add(Name, "ceph -s", ceph);
        report.Add(Name, "a small Python module", mgrp, goal: 2 * ceph.P50, note: $"{mgrp.P50 / ceph.P50:0.00} x ceph -s");
    }
}
