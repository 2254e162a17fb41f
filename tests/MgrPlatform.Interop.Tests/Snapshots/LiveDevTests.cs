using System.Diagnostics;
using MgrPlatform.Interop.Tests.Clusters;
using MgrPlatform.Modules.Data.Catalog;
using MgrPlatform.TestKit;
using MgrPlatform.TestKit.Ceph;
using MgrPlatform.TestKit.Hosting;
using MgrPlatform.TestKit.Processes;

namespace MgrPlatform.Interop.Tests.Snapshots;

/// <summary><c>mgrp module dev -c</c> and <c>--record</c> next to Ceph's own monitors and manager.</summary>
[Trait("matrix", "full")]
public sealed class LiveDevTests
{
    private const string Secret = "hunter2secret";
    private const string Manifest = """{"name": "probe", "language": "python", "capabilities": {"commands": ["*"]}, "sandbox": {}}""";
    private const string Code = """
        import json
        from mgr_module import CLIReadCommand, CLIWriteCommand, MgrModule
        class Module(MgrModule):
            @CLIReadCommand("probe secrets")
            def secrets(self):
                commands = [{"prefix": prefix} for prefix in ("auth ls", "config-key dump", "config dump", "osd dump")]
                commands += [{"prefix": "config-key get", "key": "planted"}, {"prefix": "osd pool ls", "detail": "detail"}]
                replies = [self.mon_command({**command, "format": "json"}) for command in commands]
                replies.append(self.tell_command("osd", "0", {"prefix": "config show"}))
                return 0, "found %s\n" % "".join(str(int("hunter2" in out or '"key":"A' in out)) for _, out, _ in replies), ""
            @CLIReadCommand("probe daemons")
            def daemons(self):
                osd, mds = (json.loads(self.tell_command(kind, "0", {"prefix": "status"})[1]) for kind in ("osd", "mds"))
                return 0, "first %s %s\n" % (osd["osd_fsid"], mds["id"]), ""
            @CLIWriteCommand("probe change")
            def change(self):
                return self.mon_command({"prefix": "osd set", "key": "noout"})[0], "changed\n", ""
        """;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(CephRelease.Pacific)]
    [InlineData(CephRelease.Tentacle)]
    public async Task A_module_reloads_next_to_Ceph_and_its_recording_has_its_replies_and_no_secret(CephRelease release)
    {
        ClusterFixture.Need(release);
        var plan = new ClusterPlan(release) { HasAllModules = false, Options = $"rgw_ldap_binddn = {Secret}" };
        await using var cluster = await RealCluster.StartAsync(plan, Token);
        await PlantAsync(cluster);
        var (plugin, file) = (Path.Combine(cluster.Folder, "probe"), Path.Combine(cluster.Folder, "probe.snapshot"));
        TestModuleHost.WriteFile(cluster.Folder, "probe", "plugin.json", Manifest);
        TestModuleHost.WriteFile(cluster.Folder, "probe", "module.py", Code);
        await AssertExampleIsRecordedAsync(cluster, file);
        await using (var acting = await DevPrompt.StartAsync(Mgrp("module", "dev", plugin, "-c", cluster.Conf, "--act"), Token))
        {
            await acting.TypeAsync("probe change", "changed", Token);
            Assert.Contains("noout", await cluster.AskAsync("osd dump", Token), StringComparison.Ordinal);
            await cluster.AskAsync("osd unset noout", Token);
        }

        string live;
        await using (var dev = await DevPrompt.StartAsync(Mgrp("module", "dev", plugin, "-c", cluster.Conf, "--record", file), Token))
        {
            await dev.TypeAsync("probe change", "changed", Token);
            Assert.DoesNotContain("noout", await cluster.AskAsync("osd dump", Token), StringComparison.Ordinal);
            Assert.Equal("found 1111111", await dev.TypeAsync("probe secrets", "found ", Token));
            await cluster.AskAsync("mgr fail x", Token);
            TestModuleHost.WriteFile(cluster.Folder, "probe", "module.py", Code.Replace("first", "second", StringComparison.Ordinal));
            await dev.TypeAsync("", "module probe: reloaded", Token);
            live = await dev.TypeAsync("probe daemons", "second ", Token);
            await cluster.KillAsync("mon.a", Token);
        }

        var keyring = await File.ReadAllLinesAsync(cluster.Keyring, Token);
        var keys = keyring.Select(static line => line.Split("key = ")).Where(static parts => parts.Length == 2).ToList();
        Assert.NotEmpty(keys);
        var saved = UnpackedSnapshot.Read(file);
        var texts = keys.Select(static parts => parts[1]).Append(Secret);
        Assert.Empty(texts.SelectMany(text => saved.EntriesWith(text)));
        Assert.Equal(live, await RunAsync("run", "--from", file, "--module", plugin, "probe", "daemons"));
        Assert.Equal("found 0000000", await RunAsync("run", "--from", file, "--module", plugin, "probe", "secrets"));
    }

    [Theory]
    [InlineData(CephRelease.Pacific)]
    [InlineData(CephRelease.Tentacle)]
    public async Task Every_read_of_an_unhealthy_cluster_is_replayed_except_for_listed_secrets(CephRelease release)
    {
        ClusterFixture.Need(release);
        var plan = new ClusterPlan(release) { HasAllModules = false, Options = $"rgw_ldap_binddn = {Secret}" };
        await using var cluster = await RealCluster.StartAsync(plan, Token);
        await PlantAsync(cluster);
        await cluster.AskAsync($"config set global rgw_ldap_searchdn {Secret}", Token);
        await cluster.AskAsync($"osd erasure-code-profile set planted k=2 m=1 note={Secret}", Token);
        await cluster.AskAsync($"log {Secret}", Token);
        await cluster.KillAsync("osd.1", Token);
        await cluster.AskAsync("osd down 1", Token);
        await cluster.UntilOutputAsync("health detail", "OSD_DOWN", Token);
        var script = RepositoryFolder.File("tests/assets/recording/compare.py");
        var compare = new ProcessStartInfo("python3", ["-B", script, cluster.Conf, Secret, .. DocumentNames.Documents])
        {
            WorkingDirectory = cluster.Folder,
        };
        compare.Environment.TryAdd("MGRP", Path.ChangeExtension(Tool.Mgrp.Assembly, null));

        var run = await ToolRun.RunAsync(compare, TimeSpan.FromMinutes(10), Token);

        TestContext.Current.TestOutputHelper!.WriteLine(run.Output);
        Assert.True(run.ExitCode == 0, run.Everything);
    }

    private static async Task PlantAsync(RealCluster cluster)
    {
        await cluster.UntilOutputAsync("mds stat", "up:active", Token);
        await cluster.AskAsync($"config-key set planted {Secret}", Token);
        await cluster.AskAsync($"config set osd rgw_keystone_admin_password {Secret}", Token);
        await cluster.AskAsync($"osd pool application set fsdata cephfs note {Secret}", Token);
        await cluster.UntilCleanAsync(Token);
    }

    private static async Task AssertExampleIsRecordedAsync(RealCluster cluster, string file)
    {
        string[] command = ["--module", RepositoryFolder.File("plugin-sdk/examples/fs_clients"), "-f", "json", "fs", "clients"];
        var live = await RunAsync(["run", "-c", cluster.Conf, "--record", file, .. command]);
        Assert.Equal(live, await RunAsync(["run", "--from", file, .. command]));
    }

    private static ProcessStartInfo Mgrp(params string[] arguments) => MgrpProgram.StartInfo(Tool.Mgrp.Assembly, arguments);

    private static async Task<string> RunAsync(params string[] arguments)
    {
        var run = await ToolRun.RunAsync(Mgrp(arguments), Token);
        Assert.True(run.ExitCode == 0, run.Everything);
        return run.Output.Trim();
    }
}
