using System.Text.Json;
using MgrPlatform.Plugins.Rebalance.Jobs;
using MgrPlatform.Plugins.Rebalance.Planning;
using MgrPlatform.Plugins.Rebalance.Steps;
using MgrPlatform.PluginSdk;
using MgrPlatform.PluginSdk.Documents;
using MgrPlatform.PluginSdk.Hosting.Json;
using MgrPlatform.PluginSdk.Hosting.PlainForm;

namespace MgrPlatform.Plugins.Rebalance.Tests.Jobs;

/// <summary>What jobs read: options, Ceph's settings and their own stored data.</summary>
public sealed class JobInputTests
{
    private static readonly StoredJson Json = new(JsonForm.Attributes);

    [Theory]
    [InlineData("night")]
    [InlineData("22:00")]
    [InlineData("22:00-25:00")]
    [InlineData("22:00-22:00")]
    [InlineData("22:00-06:00 Mars/Olympus")]
    public void An_invalid_window_is_an_error(string text) =>
        Assert.Contains(text, Assert.Throws<CommandException>(() => TimeWindow.Parse(text)).Message, StringComparison.Ordinal);

    [Fact]
    public void A_window_is_in_its_time_zone() =>
        Assert.True(TimeWindow.Parse("09:00-10:00 Asia/Tokyo")!.Contains(DateTimeOffset.UnixEpoch));

    [Theory]
    [InlineData("jewel", false)]
    [InlineData("unknown", false)]
    [InlineData("luminous", true)]
    [InlineData("tentacle", true)]
    public void Upmaps_need_luminous_clients(string release, bool isAllowed)
    {
        var error = Record.Exception(() => Preconditions.RequireUpmaps(new OsdMapDocument { RequireMinCompatClient = release }));
        Assert.Equal(isAllowed, error is null);
    }

    [Theory]
    [InlineData(0, """{"active": true, "mode": "upmap"}""", ErrorCode.Busy)]
    [InlineData(0, """{"active": true, "mode": "none"}""", null)]
    [InlineData(0, """{"active": false, "mode": "upmap"}""", null)]
    [InlineData(ErrorCode.NotSupported, "", null)]
    [InlineData(ErrorCode.TimedOut, "", ErrorCode.TryAgain)]
    public void The_balancer_must_be_known_to_be_off(int errno, string status, int? expected)
    {
        var error = (CommandException?)Record.Exception(() => Preconditions.RequireBalancerOff(new CommandReply(-errno, status, "")));
        Assert.Equal(expected, -error?.Errno);
    }

    [Fact]
    public void Drained_osds_of_format_1_are_read_without_those_that_were_replaced_or_purged()
    {
        var stored = Json.Read<DrainedOsds>("""{"format":1,"osds":{"1":"8e1f6a10","2":"00c0ffee","3":"0badcafe"}}""")!;
        var osd = new Osd { Id = 1, Uuid = "2f1b1c52-0d0e-4a5b-9d53-7d3c8e1f6a10" };
        var map = new OsdMapDocument { Osds = [osd, osd with { Id = 2 }] };

        Assert.Equal(1, Assert.Single(stored.FindIn(map)));
        Assert.Throws<CommandException>(() => (stored with { Format = 2 }).FindIn(map));
    }

    [Fact]
    public void A_job_state_of_format_1_is_read_whole()
    {
        var job = JsonElement.Parse("""
            {"state": {"format": 1, "drain": [3, 4], "drained_before": [3], "device_class": "hdd", "pool": "rbd", "max_bytes": 9,
                       "are_listed": true, "continuous": true, "has_pending_moves": true, "bytes_left": 7, "progress": 0.5}}
            """);

        var written = JsonElement.Parse(Json.Write(JobRunner.StateOf(new Job(job, Json)))!.ToJsonString());

        Assert.All(
            job.GetProperty("state").EnumerateObject(),
            member => Assert.True(JsonElement.DeepEquals(member.Value, written.GetProperty(member.Name)), $"{written}"));
        Assert.Throws<CommandException>(static () => JobRunner.StateOf(new Job(JsonElement.Parse("""{"state": {"format": 2}}"""), Json)));
    }

    [Fact]
    public void A_journal_page_of_format_1_is_read_whole()
    {
        var page = Json.Read<Journal.Page>("""{"format":1,"remaps":["1.2f 3,-1,5 4,-1,5 1798600000 cancel"]}""")!;

        var entry = Journal.Entry.Parse(Assert.Single(page.Remaps));

        Assert.Equal(("1.2f", true, 1798600000), (entry.Remap.Pg, entry.Remap.IsCancellation, entry.Time.ToUnixTimeSeconds()));
        Assert.Equal([3, -1, 5, 4, -1, 5], entry.Remap.From.Concat(entry.Remap.To));
        Assert.Equal(page.Remaps[0], entry.ToString());
    }

    [Fact]
    public void The_preview_shows_unknown_usage_as_unknown()
    {
        var cluster = FakeCluster.Uniform(hosts: 4).AddPool("data", 32, new FakeRule()).Fill(0.5);
        cluster.Osds[2].HasReported = false;
        var view = new ClusterView(cluster.ToModel(), new PlanOptions(), default);

        var preview = UsagePreview.Of(view, new JobState(), null, TestContext.Current.CancellationToken);

        Assert.Contains(new UsagePreview.Row(2, "hdd", null, null), preview.Osds);
        Assert.Equal(new PlanSummary(null, null, null, null, null, null), preview.Summary);
    }

    [Fact]
    public void The_preview_has_the_same_gain_as_the_plan()
    {
        var view = new ClusterView(FakeCluster.Mixed(seed: 1).ToModel(), new PlanOptions(), default);
        var plan = BalancePlanner.Plan(view.Model, view.Options, TestContext.Current.CancellationToken);

        var preview = UsagePreview.Of(view, new JobState(), null, TestContext.Current.CancellationToken);

        Assert.True(preview.Summary.Gain > 0);
        Assert.Equal(plan.Space.Sum(static space => space.Now?.UsableBytes), preview.Summary.UsableNow);
        Assert.Equal(plan.Space.Sum(static space => space.After?.UsableBytes), preview.Summary.UsableNow + preview.Summary.Gain);
    }
}
