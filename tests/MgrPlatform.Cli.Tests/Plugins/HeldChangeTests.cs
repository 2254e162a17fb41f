using MgrPlatform.Cli.Scaffold;
using MgrPlatform.PluginSdk.Testing;
using MgrPlatform.TestKit;

namespace MgrPlatform.Cli.Tests.Plugins;

/// <summary>A module with the manifest of <c>module new</c> changes the cluster, and then stores that it has done so.</summary>
[Trait("tier", "slow")]
public sealed class HeldChangeTests : IDisposable
{
    private const string Code = """
        from mgr_module import CLIReadCommand, CLIWriteCommand, MgrModule
        from mgrp import every
        class Module(MgrModule):
            @CLIWriteCommand("flag set")
            def apply(self):
                self.check_mon_command({"prefix": "osd set", "key": "noout"})
                self.set_store("state", "applied")
                return 0, "", ""
            @CLIReadCommand("flag state")
            def state(self):
                return 0, self.get_store("state", "waiting"), ""
            @every("1h")
            def repeat(self):
                self.apply()
        """;

    private const string Refusal = "is in observe mode, so nothing was sent";

    private readonly string _folder = Directory.CreateTempSubdirectory("mgrp-").FullName;

    // The fixture starts the first mgrp in the PATH, unless MGRP names one.
    static HeldChangeTests() =>
        Environment.SetEnvironmentVariable("PATH", $"{AppContext.BaseDirectory}:{Environment.GetEnvironmentVariable("PATH")}");

    public HeldChangeTests()
    {
        PluginScaffold.Write(Plugin, "python", SdkDirectory.Of("python"));
        File.WriteAllText(Path.Combine(Plugin, "module.py"), Code);
        var manifest = Path.Combine(Plugin, "plugin.json");
        const string Granted = """ "commands": ["osd set"], "store": ["*"], "documents" """;
        File.WriteAllText(manifest, File.ReadAllText(manifest).Replace("\"documents\"", Granted, StringComparison.Ordinal));
    }

    private string Plugin => Path.Combine(_folder, "flag");

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public async Task A_new_module_does_not_store_a_held_change_as_made()
    {
        await using var cluster = await Cluster.StartAsync(Plugin, new() { Observe = true });

        var error = await Assert.ThrowsAsync<ClusterException>(() => cluster.CephAsync("flag set"));
        Assert.Contains(Refusal, error.Message, StringComparison.Ordinal);
        Assert.Equal("waiting", (await cluster.CephAsync("flag state")).Trim());

        await cluster.CephAsync("module mode flag act");
        await cluster.CephAsync("flag set");
        Assert.Contains("noout", await cluster.CephAsync("osd dump"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Check_does_not_count_a_held_change_as_a_problem()
    {
        var run = await ToolRun.RunMgrpAsync(_folder, "module", "check", Plugin);

        Assert.True(run.ExitCode == 0, run.Everything);
        Assert.Contains("note     schedule repeat failed after a change to the cluster", run.Output, StringComparison.Ordinal);
    }

    [Fact]
    [Trait("matrix", "full")]
    public async Task The_fixtures_of_Python_and_JavaScript_start_in_observe_mode()
    {
        Require.Runtime("node");
        var python = $"""
            from mgrp_cluster import Cluster
            with Cluster("{Plugin}", observe=True) as cluster:
                cluster.ceph("flag set")
            """;
        var script = $$"""
            import { Cluster } from '{{SdkDirectory.Of("javascript")}}/lib/testing/cluster.js';
            const cluster = await Cluster.start('flag', { observe: true });
            await cluster.ceph('flag set').finally(() => cluster.close());
            """;

        var inPython = await ToolRun.RunAsync(SdkDirectory.Of("python"), "python3", "-B", "-c", python);
        var inNode = await ToolRun.RunAsync(_folder, "node", "--input-type=module", "-e", script);

        Assert.Contains(Refusal, inPython.Error, StringComparison.Ordinal);
        Assert.Contains(Refusal, inNode.Error, StringComparison.Ordinal);
    }
}
