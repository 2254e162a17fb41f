using MgrPlatform.Interop.Tests.Clusters;
using MgrPlatform.TestKit;
using MgrPlatform.TestKit.Ceph;

namespace MgrPlatform.Interop.Tests.Manager;

/// <summary>
/// Modules of 18.2 under our manager, with that release's Python and libraries: what they do in ceph-mgr's own process, and how a real
/// cluster answers what they ask of it.
/// </summary>
public sealed class CephModulesTests
{
    private const string Probe = """
        from mgr_module import CLICommand, MgrModule

        class Module(MgrModule):
            @CLICommand('probe', perm='rw')
            def probe(self) -> tuple:
                foreign = self.get_foreign_ceph_option
                try:
                    foreign('mon', 'osd_memory_tarqet')
                except KeyError:
                    unknown = 'KeyError'
                self.set_device_wear_level('disk', 0.25)
                return 0, repr((foreign('osd.0', 'osd_memory_target_autotune'), foreign('osd.1', 'osd_memory_target_autotune'),
                                foreign('osd.0', 'osd_memory_target'), foreign('mds', 'mds_max_snaps_per_dir'), unknown,
                                self.get_ceph_option('mgr_pool'), self.add_osd_perf_query({}))), ''
        """;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    [Trait("matrix", "full")]
    public async Task Snapshot_schedules_and_disk_wear_are_stored_in_the_cluster_and_options_are_typed()
    {
        ClusterFixture.Need(CephRelease.Reef);
        await using var cluster = await RealCluster.StartAsync(
            new ClusterPlan(CephRelease.Reef)
            {
                HasManager = false,
                Options = ReleaseModules.ClassFolder,
            },
            Token);
        await cluster.AskAsync("config set osd osd_memory_target_autotune true", Token);
        await cluster.AskAsync("config set osd.0 osd_memory_target_autotune false", Token);
        await cluster.AskAsync("config set osd.0 osd_memory_target 6G", Token);
        var modules = new ReleaseModules(cluster, "devicehealth", "snap_schedule");
        WriteProbe(modules.Folder);
        await using var ours = await ManagerProcess.StartAsync(cluster, "y", Token, modules.Arguments);
        await ours.UntilAvailableAsync(Token);

        await cluster.AskAsync("mgr module enable probe --force", Token);
        var probed = await cluster.UntilDoneAsync("probe", Token);
        Assert.Equal("(False, True, 6442450944, 100, 'KeyError', True, None)", probed.Text.Trim());
        Assert.Equal("{\"wear_level\": \"0.25\"}", (await cluster.AskAsync("config-key get device/disk", Token)).Trim());
        await cluster.UntilDoneAsync("device scrape-daemon-health-metrics osd.0", Token); // Needs the database of devicehealth.

        await cluster.AskAsync("mgr module enable snap_schedule --force", Token);
        await cluster.UntilDoneAsync("fs snap-schedule add / 1h", Token);
        await cluster.AskAsync("mgr fail y", Token);
        await ours.UntilAvailableAsync(Token);
        var kept = await cluster.UntilDoneAsync("fs snap-schedule status /", Token);
        Assert.Contains("\"schedule\": \"1h\"", kept.Text, StringComparison.Ordinal);
        Assert.DoesNotContain("MGR_MODULE_ERROR", await cluster.AskAsync("health detail", Token), StringComparison.Ordinal);
    }

    private static void WriteProbe(string modules)
    {
        var probe = Directory.CreateDirectory(Path.Combine(modules, "probe")).FullName;
        File.WriteAllText(Path.Combine(probe, "__init__.py"), "from .module import Module\n");
        File.WriteAllText(Path.Combine(probe, "module.py"), Probe);
    }
}
