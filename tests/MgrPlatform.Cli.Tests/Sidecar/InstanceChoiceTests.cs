using System.Diagnostics;
using MgrPlatform.Commands;
using MgrPlatform.TestKit;
using MgrPlatform.TestKit.Ceph;
using MgrPlatform.TestKit.Hosting;
using Run = MgrPlatform.TestKit.Processes.ToolRun;

namespace MgrPlatform.Cli.Tests.Sidecar;

[Trait("tier", "gate")]
public sealed class InstanceChoiceTests : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("mgrp-");
    private string _conf = "dev/ceph.conf";

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public void Dispose() => _folder.Delete(recursive: true);

    [Fact]
    public async Task The_short_form_shows_the_job_of_the_manager_and_names_the_command_that_stops_it()
    {
        await using var dev = await DevPrompt.StartAsync(Mgrp("dev --dir dev --mgrs 1"), Token);
        Assert.DoesNotMatch("cannot run jobs", (await RunAsync("rebalance plan")).Error);
        Assert.Matches("cannot run jobs", (await RunAsync("rebalance status")).Error);

        await CheckJobsAsync("ceph");
    }

    [Fact]
    [Trait("matrix", "full")]
    public async Task A_copy_of_an_enabled_module_prints_its_report_although_its_store_is_discarded()
    {
        var plugins = Path.Combine(_folder.FullName, "plugins");
        TestModuleHost.WriteFile(plugins, "guard", "plugin.json", """
            {"name": "guard", "version": "1.0.0", "language": "python", "capabilities": {"store": ["*"]}}
            """);
        TestModuleHost.WriteFile(plugins, "guard", "module.py", """
            from mgr_module import CLIWriteCommand, MgrModule

            class Module(MgrModule):
                @CLIWriteCommand("guard report")
                def report(self, text: str = ""):
                    self.set_store("last", "now")
                    return 0, text, ""
            """);
        await using var dev = await DevPrompt.StartAsync(Mgrp("dev --dir dev --mgrs 1 --plugin-path plugins"), Token);
        await RunAsync("ceph mgr module enable guard");
        await Eventually.SeeAsync(() => Run.RunAsync(Mgrp("ceph guard report"), Token), static run => run.ExitCode == 0, "a reply", Token);

        var report = await RunAsync("guard report fine --module plugins/guard");

        Assert.Equal("fine", report.Output.Trim());
        Assert.Matches("discards what module guard has stored", report.Error);
        await RunAsync("run --module plugins/guard guard report", Errno.NotSupported);
    }

    [Fact]
    [Trait("matrix", "full")]
    public async Task Next_to_ceph_mgr_the_short_form_names_its_limits_and_then_finds_a_sidecar()
    {
        var obstacle = CephInstallation.Of(CephRelease.Pacific).FindObstacle();
        Assert.SkipWhen(obstacle is not null, obstacle ?? "");
        await using var cluster = await RealCluster.StartAsync(new ClusterPlan(CephRelease.Pacific) { HasAllModules = false }, Token);
        _conf = cluster.Conf;
        await RunAsync("ceph osd set-require-min-compat-client luminous");
        Assert.Matches("(?s)cannot run jobs.*balancer off", (await RunAsync("rebalance start --act", Errno.Busy)).Error);
        Assert.Matches("discards what module checkup has stored", (await RunAsync("checkup mute POOL_MIN_SIZE")).Error);

        await using var sidecar = await DevPrompt.StartAsync(Mgrp("sidecar --dir side --act"), Token);
        var ceph = $"ceph --dir {_folder.FullName}/side";
        Assert.Matches("mgr module enable rebalance", (await RunAsync($"{ceph} rebalance status", Errno.NotSupported)).Error);
        await RunAsync("ceph balancer off");
        await CheckJobsAsync(ceph);

        await RunAsync($"{ceph} mgr module enable checkup");
        Assert.EndsWith($"  mgrp {ceph} checkup mute ...\n", (await RunAsync("checkup mute POOL_MIN_SIZE", Errno.NotSupported)).Error);
        await RunAsync($"{ceph} checkup mute POOL_MIN_SIZE");
        Assert.Matches("POOL_MIN_SIZE", (await RunAsync("checkup mutes")).Output);
        Assert.Matches("this reply ignores the state", (await RunAsync("checkup mutes --option memory_mib=900")).Error);
    }

    private async Task CheckJobsAsync(string ceph)
    {
        await RunAsync("ceph osd set-require-min-compat-client luminous");
        await RunAsync($"{ceph} mgr module enable rebalance");
        await Eventually.SeeAsync(
            () => Run.RunAsync(Mgrp($"{ceph} rebalance start --continuous"), Token), static run => run.ExitCode == 0, "a job", Token);

        Assert.EndsWith($"  mgrp {ceph} rebalance stop\n", (await RunAsync("rebalance stop --act", Errno.NotSupported)).Error);
        await RunAsync("rebalance stop", Errno.NotSupported);
        Assert.Matches("continuously: running", (await RunAsync("rebalance status")).Output);
    }

    private ProcessStartInfo Mgrp(string arguments)
    {
        var info = MgrpProgram.StartInfo(Path.Combine(AppContext.BaseDirectory, "mgrp.dll"), arguments.Split(' '));
        info.WorkingDirectory = _folder.FullName;
        info.Environment["CEPH_CONF"] = _conf;
        info.Environment["XDG_CACHE_HOME"] = Path.Combine(_folder.FullName, "cache");
        info.Environment.Remove("CEPH_ARGS");
        return info;
    }

    private async Task<Run> RunAsync(string arguments, int exitCode = 0)
    {
        var run = await Run.RunAsync(Mgrp(arguments), Token);
        Assert.True(run.ExitCode == exitCode, $"mgrp {arguments}: {run.Everything}");
        return run;
    }
}
