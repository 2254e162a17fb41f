using MgrPlatform.Plugins.Diagnose.Slow;
using MgrPlatform.TestKit.Sdk;

namespace MgrPlatform.Plugins.Diagnose.Tests.Slow;

public sealed class HistoryTests
{
    /// <summary>Clusters have this format in their stores. Never change it; add a sample for a new format.</summary>
    private const string Format1 = """
        {"format":1,"outliers":[{"osd":5,"signal":"commit","severe":true,"since":1798623090,"measured":1798623090,"recent":4095,
        "average":0,"samples":0,"latency":146,"typical":10},{"osd":9,"signal":"replica_write","severe":false,"since":1798600000,
        "measured":1798623000,"recent":0,"average":0.47,"samples":720,"latency":0,"typical":0}]}
        """;

    private readonly SlowCluster _cluster = new() { Latency = static (osd, _) => osd == 5 ? 146 : 10 };

    [Fact]
    public void Format_1_is_read_and_written_unchanged() =>
        Assert.Equal(Format1.ReplaceLineEndings(""), StoredOutliers.Write(StoredOutliers.Read(Format1)));

    [Fact]
    public void The_largest_stored_value_fits_into_one_key()
    {
        var history = new OsdHistory(99_999) { Since = SlowCluster.Now, LastMeasured = SlowCluster.Now, Recent = ushort.MaxValue };
        var outlier = new LastingOutlier(Signal.ReplicaWrite, history with { Average = -1 / 3.0, Latency = 1e9 / 3, Typical = 1e9 / 3 });

        Assert.InRange(StoredOutliers.Write(Enumerable.Repeat(outlier, 10_000)).Length, 0, 64 * 1024);
    }

    [Fact]
    public async Task A_lasting_outlier_raises_the_check_again_in_the_next_run_until_it_recovers()
    {
        await using var first = await _cluster.StartAsync();
        await _cluster.SampleAsync(first, 11);
        Assert.Empty(first.Health);
        Assert.Empty(first.Store);
        await _cluster.SampleAsync(first, 1);
        Assert.Equal("1 OSD is slower than its peers", first.Health[HistoryRecorder.CheckCode].Summary);

        _cluster.Latency = static (_, _) => 10;
        await using var next = await _cluster.StartAsync(first.Store[StoredOutliers.Key]);
        await UntilRaisedAsync(next);
        Assert.Equal(first.Health[HistoryRecorder.CheckCode].Detail, next.Health[HistoryRecorder.CheckCode].Detail);
        Assert.Equal(["SLOW_DISK osd.5"], SlowAnalysisTests.Summarize(await SlowCluster.DiagnoseAsync(next)));

        await _cluster.SampleAsync(next, 12);
        Assert.Empty(next.Health);
        Assert.Empty(StoredOutliers.Read(next.Store[StoredOutliers.Key]));
    }

    [Fact]
    public async Task Statistics_that_have_not_changed_count_once()
    {
        await using var host = await _cluster.StartAsync();

        for (var count = 0; count < 20; count++)
        {
            await host.Module.History.SampleAsync(TestContext.Current.CancellationToken);
        }

        Assert.Null(host.Module.History.Problem);
        Assert.Empty(host.Health);
    }

    [Fact]
    public async Task Stale_statistics_keep_the_check_and_are_reported()
    {
        _cluster.Latency = static (_, _) => 10;
        await using var host = await _cluster.StartAsync(Format1);
        await UntilRaisedAsync(host);
        host.SetDocument("stats_status", """{"collecting": true}""");

        await _cluster.SampleAsync(host, 20);

        Assert.Equal(2, host.Health[HistoryRecorder.CheckCode].Count);
        Assert.Equal(
            ["SLOW_DISK osd.5", "SLOW_OSD osd.9", "skipped slow history"],
            SlowAnalysisTests.Summarize(await SlowCluster.DiagnoseAsync(host)));
    }

    [Fact]
    public async Task An_osd_that_is_out_loses_its_verdict()
    {
        await using var host = await _cluster.StartAsync(Format1);
        await UntilRaisedAsync(host);
        _cluster.Out.UnionWith([5, 9]);

        await _cluster.SampleAsync(host, 1);

        Assert.Empty(host.Health);
    }

    [Theory]
    [InlineData("\"format\":1", "\"format\":2")]
    [InlineData("]}", "")]
    [InlineData("\"osd\":5", "\"osd\":\"5\"")]
    [InlineData("\"osd\":5,", "")]
    [InlineData("commit", "other")]
    [InlineData("4095", "-1")]
    [InlineData("0.47", "1e999")]
    [InlineData("1798600000", "999999999999999999")]
    public async Task An_unreadable_store_starts_an_empty_history_and_is_left_alone(string part, string replacement)
    {
        var stored = Format1.Replace(part, replacement, StringComparison.Ordinal);
        await using var host = await _cluster.StartAsync(stored);

        await _cluster.SampleAsync(host, 1);

        Assert.Empty(host.Module.History.Outliers);
        Assert.Equal(stored, host.Store[StoredOutliers.Key]);
        await host.UntilAsync(static host => host.Log.Any(static line => line.ToString().Contains("unreadable", StringComparison.Ordinal)));
    }

    private static Task UntilRaisedAsync(FakeModuleHost<DiagnoseModule> host) => host.UntilAsync(static host => !host.Health.IsEmpty);
}
