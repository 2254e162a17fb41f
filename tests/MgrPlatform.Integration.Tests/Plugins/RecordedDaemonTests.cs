using System.Text.Json.Nodes;
using MgrPlatform.Integration.Tests.Kit;
using MgrPlatform.TestKit;

namespace MgrPlatform.Integration.Tests.Plugins;

/// <summary>What an author can make the recorded daemons report.</summary>
public sealed class RecordedDaemonTests
{
    [Fact]
    public async Task Clusters_report_identical_metrics_while_playback_is_paused()
    {
        await using var first = await StartAsync();
        await using var second = await StartAsync();
        var held = await MetricsAsync(first);

        Assert.Contains("cephfs:1 {0=m=up:active}", held, StringComparison.Ordinal);
        Assert.Equal(held, await MetricsAsync(second));

        second.Dev.Storage.Playback.IsHeld = false;
        await second.UntilTextAsync("pg stat", " wr, ");
        Assert.NotEqual(held, await MetricsAsync(second));
        Assert.Equal(held, await MetricsAsync(first));
    }

    [Fact]
    public async Task An_OSD_reports_its_configured_latency()
    {
        await using var cluster = await StartAsync();
        var before = await WritesAsync(cluster);

        cluster.Dev.Storage.SetLatency("osd.2", 250);
        cluster.Dev.Storage.Playback.IsHeld = false;

        var table = await cluster.UntilTextAsync("osd perf", "250");
        Assert.Matches(@"(?m)^ *2 +250 +250", table.OutputText);
        Assert.Matches(@"(?m)^ *1 +0 +0", table.OutputText);
        var after = await Eventually.SeeAsync(
            () => WritesAsync(cluster), now => now.Count > before.Count, "it has written", TestContext.Current.CancellationToken);
        Assert.Equal(0.25, (after.Seconds - before.Seconds) / (after.Count - before.Count), precision: 6);
    }

    private static Task<InProcessCluster> StartAsync() => InProcessCluster.StartBareAsync();

    private static async Task<string> CountersAsync(InProcessCluster cluster) => (await cluster.Dev.Admin.Client.Daemons.TellOsdAsync(
        2, """{"prefix":"perf dump"}""", default, Eventually.Limit, TestContext.Current.CancellationToken)).OutputText;

    private static async Task<(double Seconds, long Count)> WritesAsync(InProcessCluster cluster)
    {
        var latency = JsonNode.Parse(await CountersAsync(cluster))!["osd"]!["op_w_latency"]!;
        return (latency["sum"]!.GetValue<double>(), latency["avgcount"]!.GetValue<long>());
    }

    private static async Task<string> MetricsAsync(InProcessCluster cluster) =>
        (await cluster.UntilTextAsync("mds stat", "up:active")).OutputText
        + await cluster.AskAsync("df detail --format json") + await cluster.AskAsync("osd df") + await CountersAsync(cluster);
}
