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
    private const string Probe = "run --module plugins/probe probe";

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
    public async Task A_changing_command_fails_if_its_data_would_be_discarded_unless_the_user_accepts_that()
    {
        WriteProbe("""{"store": ["*"], "commands": ["osd set"]}""");
        await using var dev = await DevPrompt.StartAsync(Mgrp("dev --dir dev --mgrs 1 --osds 0"), Token);

        var refused = await RunAsync($"{Probe} save", Errno.NotSupported);
        Assert.Equal("", refused.Output);
        Assert.Matches("writes the store .* --temporary-store", refused.Error);
        Assert.Matches("may write the store .* --temporary-store", (await RunAsync($"{Probe} flag --act", Errno.NotSupported)).Error);
        Assert.DoesNotMatch("noout", (await RunAsync("ceph osd dump")).Output);

        Assert.Equal("30", (await RunAsync($"{Probe} days --act")).Output.Trim());
        Assert.Equal("a b", (await RunAsync($"{Probe} echo a --second b")).Output.Trim());
        Assert.Matches("discards what module probe has stored", (await RunAsync($"{Probe} save --temporary-store")).Error);
        await RunAsync($"{Probe} flag --act --temporary-store");
        Assert.Matches("noout", (await RunAsync("ceph osd dump")).Output);

        WriteProbe("""{"commands": ["osd set"]}""");
        await RunAsync($"{Probe} flag --act");
        Assert.Matches("sets an option .* --temporary-store", (await RunAsync($"{Probe} tune --act", Errno.NotSupported)).Error);
    }

    [Fact]
    public async Task A_copy_gets_the_options_of_a_local_sidecar_and_is_refused_if_the_cluster_has_others()
    {
        WriteProbe("""{"commands": ["osd set"]}""");
        await using var dev = await DevPrompt.StartAsync(Mgrp("dev --dir dev --mgrs 1 --osds 0"), Token);
        await using var sidecar = await DevPrompt.StartAsync(Mgrp("sidecar --dir side --plugin-path plugins"), Token);
        await RunAsync("ceph --dir side config set mgr mgr/probe/days 365 --force");
        Assert.Equal("30", (await RunAsync($"{Probe} days")).Output.Trim()); // The sidecar does not run the module yet.

        await RunAsync("ceph --dir side mgr module enable probe");
        Assert.Equal("365", (await RunAsync($"{Probe} days")).Output.Trim());

        await RunAsync("ceph config set mgr mgr/probe/days 7 --force");
        const string Refusal = "differ between the sidecar in .*/side and the cluster; choose with --option days=VALUE";
        Assert.Matches(Refusal, (await RunAsync($"{Probe} days", ExitCode.Failure)).Error);
        Assert.Matches(Refusal, (await RunAsync($"{Probe} flag --act", ExitCode.Failure)).Error);
        Assert.Matches(Refusal, (await RunAsync("module dev plugins/probe -c dev/ceph.conf", ExitCode.Failure)).Error);
        Assert.Equal("9", (await RunAsync($"{Probe} days --option days=9")).Output.Trim());
    }

    [Fact]
    public async Task A_keyword_only_parameter_takes_no_word_by_position_in_a_manager_or_a_sidecar()
    {
        WriteProbe("{}");
        await using var dev = await DevPrompt.StartAsync(Mgrp("dev --dir dev --mgrs 1 --osds 0 --plugin-path plugins"), Token);
        await using var sidecar = await DevPrompt.StartAsync(Mgrp("sidecar --dir side --plugin-path plugins"), Token);

        foreach (var ceph in (string[])["ceph --dir dev", "ceph --dir side"])
        {
            await RunAsync($"{ceph} mgr module enable probe");
            await RunAsync($"{ceph} module wait probe");
            Assert.Equal("a b", (await RunAsync($"{ceph} probe echo a --second b")).Output.Trim());
            await RunAsync($"{ceph} probe echo a b", Errno.Invalid);
        }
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
        Assert.Matches("(?s)cannot run jobs.*balancer off", (await RunAsync("rebalance start --act --temporary-store", Errno.Busy)).Error);
        Assert.Matches("enable the module in 'mgrp sidecar'", (await RunAsync("checkup mute POOL_MIN_SIZE", Errno.NotSupported)).Error);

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

    private void WriteProbe(string capabilities)
    {
        var plugins = Path.Combine(_folder.FullName, "plugins");
        TestModuleHost.WriteFile(plugins, "probe", "plugin.json", $$"""
            {"name": "probe", "version": "1.0.0", "language": "python", "capabilities": {{capabilities}} }
            """);
        TestModuleHost.WriteFile(plugins, "probe", "module.py", """
            from mgr_module import CLIReadCommand, CLIWriteCommand, MgrModule, Option

            class Module(MgrModule):
                MODULE_OPTIONS = [Option("days", type="int", default=30)]

                @CLIReadCommand("probe days")
                def days(self):
                    return 0, str(self.get_module_option("days")), ""

                @CLIWriteCommand("probe echo")
                def echo(self, first: str, *, second: str = ""):
                    return 0, f"{first} {second}", ""

                @CLIWriteCommand("probe save")
                def save(self):
                    self.set_store("last", "now")
                    return 0, "saved", ""

                @CLIWriteCommand("probe tune")
                def tune(self):
                    self.set_module_option("days", 1)
                    return 0, "tuned", ""

                @CLIWriteCommand("probe flag")
                def flag(self):
                    return self.mon_command({"prefix": "osd set", "key": "noout"})
            """);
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
