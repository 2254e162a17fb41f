using System.Text.Json.Nodes;
using MgrPlatform.Integration.Tests.Kit;
using MgrPlatform.TestKit;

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
        Assert.StartsWith("Verdict: unsafe\n- Client I/O is paused.", run.Output, StringComparison.Ordinal);
        Assert.Contains("are estimates", run.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_preview_changes_nothing_and_is_the_same_after_a_failover()
    {
        await using var cluster = await TestCluster.StartAsync(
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
        Assert.Equal(tree, await cluster.AskAsync("osd tree"));
    }

    private static async Task<int> ShardsMovedAsync(TestCluster cluster)
    {
        var reply = await cluster.UntilAsync(
            "preview osd out 3 --format json", static result => result.OutputText.StartsWith('{'), "preview responds");
        return (int)JsonNode.Parse(reply.OutputText)!["shards_moved"]!;
    }
}
