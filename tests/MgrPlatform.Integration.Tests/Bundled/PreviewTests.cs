using System.Text.Json.Nodes;
using MgrPlatform.Integration.Tests.Kit;
using MgrPlatform.TestKit;
using MgrPlatform.TestKit.Processes;

namespace MgrPlatform.Integration.Tests.Bundled;

public sealed class PreviewTests
{
    private const int Canceled = 125;

    [Fact]
    public async Task An_unsafe_change_to_a_report_prints_its_result_and_fails()
    {
        var report = RepositoryFolder.File("tests/assets/snapshots/report.json.gz");

        var run = await Mgrp.RunAsync(Path.GetTempPath(), ["run", "--from", report, "preview", "osd", "pause"]);

        Assert.Equal(Canceled, run.ExitCode);
        Assert.StartsWith("Verdict: unsafe\nNow: 1 OSD is down: osd.7.\n- Client I/O is paused.", run.Output, StringComparison.Ordinal);
        Assert.Contains("are estimates", run.Error, StringComparison.Ordinal);
    }

    [Theory]
    [Trait("matrix", "full")]
    [InlineData("osd out $ID", "unsafe", 0)]
    [InlineData("osd out $ID", "incomplete", Canceled)]
    [InlineData("osd set $FLAG", "incomplete", 0)]
    [InlineData("osd set $FLAG", "warning", Canceled)]
    [InlineData("osd set noscrub", "warning", 0)]
    public async Task A_script_chooses_which_results_fail(string script, string failOn, int errno)
    {
        await using var cluster = await InProcessCluster.StartAsync(
            static options => options with { IsHeld = false, Osds = 24, Pgs = 256 });
        await cluster.EnableAsync("preview");
        await cluster.UntilTextAsync("preview osd set noout", "Verdict: safe");

        var result = await cluster.SayAsync($"preview --set FLAG=nodown --fail-on {failOn}", script);

        Assert.Equal(-errno, result.Code);
    }

    [Fact]
    [Trait("matrix", "full")]
    public async Task A_preview_changes_nothing_and_is_the_same_after_a_failover()
    {
        await using var cluster = await InProcessCluster.StartAsync(
            static options => options with { IsHeld = false, Managers = 2, Osds = 24, Pgs = 256 });
        await cluster.EnableAsync("preview");
        var tree = await cluster.AskAsync("osd tree");

        var script = await cluster.SayAsync("preview", "ceph osd pause # briefly\r\nceph osd unpause && ceph osd out 3\r\n");
        Assert.Equal(-Canceled, script.Code);
        Assert.Matches("(?s)Temporarily, after 'ceph osd pause'.*\n2 +\\w+ +ceph osd out 3 +marked out osd.3", script.OutputText);
        Assert.Contains("unrecognized pool", (await cluster.SayAsync("preview osd pool set x size 2")).Status, StringComparison.Ordinal);
        await cluster.UntilTextAsync("preview add-hosts 1 node-001", "after balancing");
        var moved = await ShardsMovedAsync(cluster);

        await cluster.FailOverAsync("preview");

        Assert.InRange(moved, 1, int.MaxValue);
        Assert.Equal(moved, await ShardsMovedAsync(cluster));
        await cluster.UntilTextAsync("preview reboot node-001", "Understood as: reboot osd.0, osd.1, osd.2 and mds.");
        Assert.Equal(tree, await cluster.AskAsync("osd tree"));
    }

    [Fact]
    [Trait("matrix", "full")]
    public async Task A_manager_and_a_sidecar_give_the_same_preview_after_a_reload_and_a_monitor_outage()
    {
        var token = TestContext.Current.CancellationToken;
        await using var cluster = await InProcessCluster.StartAsync(
            static options => options with { IsHeld = false, Osds = 24, Pgs = 256 });
        var start = Mgrp.StartInfo(cluster.Folder, "sidecar", "--dir", "side", "-c", cluster.Dev.Directory.Conf);
        await using var sidecar = await DevPrompt.StartAsync(start, token);
        await cluster.EnableAsync("preview");
        await InSidecarAsync("mgr module enable preview");
        var moved = await ShardsMovedAsync(cluster);
        await AssertSameAsync();

        await cluster.AskAsync("module reload preview");
        await InSidecarAsync("module reload preview");
        await AssertSameAsync();

        await cluster.Dev.Monitors.StopAsync("mon.a", token);
        await InSidecarAsync("preview osd out 3", "out of date");
        await cluster.Dev.Monitors.StartAsync("mon.a", token);
        await AssertSameAsync();

        async Task AssertSameAsync()
        {
            Assert.Equal(moved, await ShardsMovedAsync(cluster));
            await InSidecarAsync("preview osd out 3", $" in {moved} shards.");
        }

        Task InSidecarAsync(string command, string text = "") => Eventually.SeeAsync(
            () => cluster.MgrpCephAsync(["--dir", "side", .. command.Split(' ')]),
            run => run.ExitCode is 0 or Canceled && run.Output.Contains(text, StringComparison.Ordinal),
            $"'{command}' prints '{text}'",
            token);
    }

    private static async Task<int> ShardsMovedAsync(InProcessCluster cluster)
    {
        var reply = await cluster.UntilAsync(
            "preview osd out 3 --format json", static result => result.OutputText.StartsWith('{'), "preview responds");
        return (int)JsonNode.Parse(reply.OutputText)!["shards_moved"]!;
    }
}
