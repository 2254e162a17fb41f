using MgrPlatform.Integration.Tests.Kit;
using MgrPlatform.TestKit;
using MgrPlatform.TestKit.Ceph;

namespace MgrPlatform.Integration.Tests.Quorum;

/// <summary>Shorthands for tests on a <see cref="RealCluster"/> that has only mgrp monitors.</summary>
internal static class MonitorCluster
{
    public static Task<RealCluster> StartAsync(int monitors) =>
        RealCluster.StartAsync(new MgrpMonitorPlan(monitors, static arguments => Mgrp.StartInfo(AppContext.BaseDirectory, arguments)));

    /// <summary>Waits until more than <paramref name="lines"/> lines of a monitor's log contain a text.</summary>
    public static Task UntilLoggedAsync(this MgrpMonitors monitors, string name, string text, int lines) => Eventually.SeeAsync(
        () => monitors.Logged(name, text),
        count => count > lines,
        $"mon.{name} has logged '{text}'",
        TestContext.Current.CancellationToken);

    /// <summary>A monitor's resident memory, in bytes.</summary>
    public static long Memory(this RealCluster cluster, string name)
    {
        var process = cluster.Children[$"mon.{name}"];
        process.Refresh();
        return process.WorkingSet64;
    }
}
