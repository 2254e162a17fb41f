using System.Diagnostics;
using System.Runtime.InteropServices;
using MgrPlatform.TestKit;
using MgrPlatform.TestKit.Ceph;
using MgrPlatform.TestKit.Processes;

namespace MgrPlatform.Interop.Tests.Sidecar;

/// <summary>The example <c>image_backup</c> with real images. The steps and checks are in <c>exports.py</c>.</summary>
[Trait("tier", "gate")]
public sealed class ImageBackupTests
{
    private const string Options = """
        osd_pool_default_size = 1
        osd_pool_default_pg_autoscale_mode = off
        osd_class_dir = /usr/lib/x86_64-linux-gnu/rados-classes
        paxos_propose_interval = 0.05
        mgr_stats_period = 1
        """;

    // The module needs the bindings of the cluster's release, so mgrp gets that release's /usr. The .NET runtime may be below /usr too.
    private const string WithRelease = """
        mkdir -p dotnet
        mount --bind "$1" dotnet
        mount --bind "$2/usr" /usr
        shift 2
        DOTNET_ROOT=$PWD/dotnet PATH=$PATH:$PWD/dotnet exec "$@"
        """;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(CephRelease.Pacific)]
    [InlineData(CephRelease.Tentacle)]
    public async Task Twenty_exports_run_four_at_a_time_and_survive_a_reload_a_kill_and_the_loss_of_their_host(CephRelease release)
    {
        var obstacle = CephInstallation.Of(release).FindObstacle();
        Assert.SkipWhen(obstacle is not null, obstacle ?? "");
        var plan = new ClusterPlan(release) { Osds = 1, HasFileSystem = false, HasAllModules = false, Options = Options };
        await using var cluster = await RealCluster.StartAsync(plan, Token);

        await RunAsync(cluster, "sidecar");
        await cluster.KillAsync("mgr.x", Token);
        await cluster.AskAsync("mgr fail x", Token);
        await RunAsync(cluster, "manager");
    }

    private static async Task RunAsync(RealCluster cluster, string host)
    {
        var ceph = CephInstallation.Of(cluster.Plan.Release);
        var dotnet = Path.GetFullPath("../../..", RuntimeEnvironment.GetRuntimeDirectory());
        string[] command = ["/usr/bin/python3", RepositoryFolder.File("tests/assets/image-backup/exports.py"), ShellScript.Mgrp];
        var info = ceph.IsChroot
            ? new ProcessStartInfo("unshare", ["-m", "sh", "-ec", WithRelease, "-", dotnet, ceph.Root, .. command, cluster.Conf, host])
            : new ProcessStartInfo(command[0], [.. command[1..], cluster.Conf, host]);
        info.WorkingDirectory = cluster.Folder;
        var run = await ToolRun.RunAsync(info, TimeSpan.FromMinutes(15), Token);
        Assert.True(run.ExitCode == 0, $"in a {host}: {run.Everything}");
    }
}
