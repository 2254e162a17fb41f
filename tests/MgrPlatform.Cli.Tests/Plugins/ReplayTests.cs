using System.Text.Json.Nodes;
using MgrPlatform.Commands;
using MgrPlatform.PluginSdk.Testing;
using MgrPlatform.TestKit;

namespace MgrPlatform.Cli.Tests.Plugins;

/// <summary>The example <c>fs_clients</c> with its recording, in each tool that replays one.</summary>
[Trait("tier", "slow")]
[Trait("matrix", "full")]
public sealed class ReplayTests : IDisposable
{
    private static readonly string Example = RepositoryFolder.File("plugin-sdk/examples/fs_clients");
    private static readonly string Recording = Path.Combine(Example, "tests", "clients.snapshot");

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("mgrp-");

    // The fixture starts the first mgrp in the PATH, unless MGRP names one.
    static ReplayTests() =>
        Environment.SetEnvironmentVariable("PATH", $"{AppContext.BaseDirectory}:{Environment.GetEnvironmentVariable("PATH")}");

    public void Dispose() => _folder.Delete(recursive: true);

    [Fact]
    public async Task The_Python_tests_of_the_example_pass() =>
        AssertRun(0, "Ran 2 tests", await ToolRun.RunAsync(Example, "python3", "-B", "-m", "unittest", "discover", "tests"));

    [Fact]
    public async Task The_JavaScript_fixture_replays_and_supplies_replies()
    {
        Require.Runtime("node");
        var script = $$"""
            import { Cluster } from '{{SdkDirectory.Of("javascript")}}/lib/testing/cluster.js';
            const cluster = await Cluster.start('.', { snapshot: 'tests/clients.snapshot' });
            const recorded = await cluster.json('fs clients');
            await cluster.setReply('session ls', [{ id: 7, num_caps: 1 }]);
            console.log(recorded[0].host, (await cluster.json('fs clients'))[0].client);
            await cluster.close();
            """;

        AssertRun(0, "build-1 client.7", await ToolRun.RunAsync(Example, "node", "--input-type=module", "-e", script));
    }

    [Fact]
    public async Task Recorded_and_supplied_replies_outlast_a_failover_a_reload_and_a_monitor_outage()
    {
        await using var cluster = await Cluster.StartAsync(Example, new() { Snapshot = Recording });
        await cluster.FailoverAsync();
        await cluster.CephAsync("module reload fs_clients");
        Assert.Contains("build-1", await cluster.CephAsync("fs clients"), StringComparison.Ordinal);

        await cluster.SetReplyAsync(new JsonObject { ["prefix"] = "session ls" }, errno: Errno.TimedOut, message: "planted");
        await cluster.PromptAsync("stop mon.a");
        await cluster.PromptAsync("start mon.a");
        await cluster.FailoverAsync();

        Assert.Equal(Errno.TimedOut, (await Assert.ThrowsAsync<ClusterException>(() => cluster.CephAsync("fs clients"))).Errno);
        await Assert.ThrowsAsync<ClusterException>(() => cluster.SetReplyAsync("session ls", daemon: "a"));
    }

    [Fact]
    public async Task A_missing_reply_fails_the_check_only_if_it_has_a_recording()
    {
        foreach (var file in (string[])["module.py", "plugin.json"])
        {
            var text = await File.ReadAllTextAsync(Path.Combine(Example, file), TestContext.Current.CancellationToken);
            await File.WriteAllTextAsync(
                Path.Combine(_folder.CreateSubdirectory("fs_clients").FullName, file),
                text.Replace("session ls", "client ls", StringComparison.Ordinal),
                TestContext.Current.CancellationToken);
        }

        AssertRun(0, "note +command fs clients.*no recorded reply", await MgrpAsync("module", "check", Example));
        AssertRun(0, "ran +command fs clients", await MgrpAsync("module", "check", Example, "--from", Recording));
        AssertRun(1, "no recorded reply to 'client ls'", await MgrpAsync("module", "check", "fs_clients", "--from", Recording));
    }

    [Theory]
    [InlineData("run --from tests/clients.snapshot --module . fs clients", 0, "build-1")]
    [InlineData("run --from tests/clients.snapshot --record x fs clients", 2, "--record needs a cluster")]
    [InlineData("module dev . --act", 2, "--act needs an existing cluster")]
    [InlineData("module dev . --record x", 2, "--record needs an existing cluster")]
    [InlineData("module dev . -c none.conf --osds 4", 2, "--osds is for a dev cluster")]
    public async Task A_command_line_uses_either_a_cluster_or_a_file(string line, int code, string expected) =>
        AssertRun(code, expected, await ToolRun.RunMgrpAsync(Example, line.Split(' ')));

    private static void AssertRun(int code, string pattern, ToolRun run)
    {
        Assert.True(run.ExitCode == code, run.Everything);
        Assert.Matches(pattern, run.Everything);
    }

    private Task<ToolRun> MgrpAsync(params string[] arguments) => ToolRun.RunMgrpAsync(_folder.FullName, arguments);
}
