using System.Diagnostics;
using System.Text.Json;
using MgrPlatform.TestKit.Ceph;

namespace MgrPlatform.Benchmarks.Ceph;

/// <summary>Shorthands for benchmarks on a <see cref="RealCluster"/> that starts with only monitors.</summary>
internal static class BenchCluster
{
    // Ceph's defaults for pools, which real-cluster.sh changes. As with mgrp monitors, a nearly full disk is ignored.
    private const string CephOptions = """
        osd_pool_default_size = 3
        osd_crush_chooseleaf_type = 1
        mon_data_avail_warn = 0
        mon_data_avail_crit = 0
        """;

    /// <param name="ceph">Null for mgrp monitors.</param>
    public static Task<RealCluster> StartAsync(CephInstallation? ceph, int monitors) => ceph is null
        ? RealCluster.StartAsync(new MgrpMonitorPlan(monitors, Mgrp) { Cipher = "aes" })
        : RealCluster.StartAsync(ClusterPlan.OfMonitors(ceph.Release, monitors) with { Options = CephOptions }, CancellationToken.None);

    public static async Task<Process> StartMgrpManagerAsync(this RealCluster cluster, string name, params string[] arguments)
    {
        var setup = await cluster.PrepareMgrpManagerAsync(name);
        File.SetUnixFileMode(setup.Keyring, UnixFileMode.UserRead | UnixFileMode.UserWrite);
        return cluster.Children.Start($"mgr.{name}", Mgrp([.. setup.Arguments, .. arguments]));
    }

    /// <returns>The index of the leading monitor.</returns>
    public static async Task<int> FindLeaderAsync(this RealCluster cluster)
    {
        await using var client = await cluster.ConnectAsync();
        var status = JsonElement.Parse(await client.DoAsync("quorum_status"));
        return status.GetProperty("quorum_leader_name").GetString()![0] - 'a';
    }

    private static ProcessStartInfo Mgrp(string[] arguments) => new(Tool.Mgrp, arguments);
}
