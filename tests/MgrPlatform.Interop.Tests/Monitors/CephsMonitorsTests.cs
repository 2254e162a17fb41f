using System.Globalization;
using System.Reflection;
using System.Text.Json;
using MgrPlatform.Interop.Tests.Clusters;
using MgrPlatform.TestKit;
using MgrPlatform.TestKit.Ceph;
using MgrPlatform.TestKit.Processes;

namespace MgrPlatform.Interop.Tests.Monitors;

/// <summary>An mgrp monitor that is pointed at a ceph-mon, with that cluster's ID and keys.</summary>
public sealed class CephsMonitorsTests
{
    private const int FirstPort = 29700;
    private const int PortCount = 200;

    private static readonly string Assembly = typeof(CephsMonitorsTests).Assembly.GetCustomAttributes<AssemblyMetadataAttribute>()
        .Single(static attribute => attribute.Key == "MgrpAssembly").Value!;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task An_mgrp_monitor_that_joins_Ceph_monitors_exits_with_an_error_and_leaves_them_intact()
    {
        ClusterFixture.Need(CephRelease.Pacific);
        await using var theirs = await RealCluster.StartAsync(
            new ClusterPlan(CephRelease.Pacific) { Osds = 0, HasManager = false, HasFileSystem = false }, Token);
        var before = await QuorumAsync(theirs);
        var address = before.GetProperty("monmap").GetProperty("mons")[0].GetProperty("public_addrs").GetProperty("addrvec")[0]
            .GetProperty("addr").GetString();
        var data = Path.Combine(theirs.Folder, "ours");
        var port = FreePorts.Some(1, FirstPort, PortCount, [])[0];
        string[] ours = ["--mon", string.Create(CultureInfo.InvariantCulture, $"x=127.0.0.1:{port}")];

        var made = await RunAsync([
            "mon", "mkfs", "--id", "x", "--data", data, "--fsid", theirs.Fsid, "--keyring", theirs.Keyring,
            "--mon", $"a={address}", .. ours,
        ]);
        Assert.True(made.ExitCode == 0, made.Everything);
        var run = await RunAsync(["mon", "run", "--id", "x", "--data", data, "-o", "mon_data_avail_crit=0"]);

        Assert.True(run.ExitCode == 1, run.Everything);
        Assert.Contains("(ceph-mon). An mgrp monitor cannot join its cluster", run.Everything, StringComparison.Ordinal);
        var after = await QuorumAsync(theirs);
        Assert.Equal(before.GetProperty("election_epoch").GetInt32(), after.GetProperty("election_epoch").GetInt32());
        Assert.Equal(1, after.GetProperty("monmap").GetProperty("mons").GetArrayLength());
    }

    private static async Task<JsonElement> QuorumAsync(RealCluster cluster) =>
        JsonElement.Parse(await cluster.AskAsync("quorum_status -f json", Token));

    private static Task<CephRun> RunAsync(string[] words) =>
        CephRun.RunAsync(MgrpProgram.StartInfo(Assembly, words), default, Token);
}
