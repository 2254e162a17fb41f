using System.Text.Json;
using System.Text.Json.Nodes;
using MgrPlatform.Plugins.Diagnose.Slow;

namespace MgrPlatform.Plugins.Diagnose.Tests.Slow;

public sealed class SlowAnalysisTests
{
    private const string Waiting = "9 slow requests (by type [ 'waiting for sub ops' : 9 ] most affected pool [ 'p' : 9 ])";
    private const string Queued = "7 slow requests (by type [ 'delayed' : 1 'queued for pg' : 6 ] most affected pool [ 'p' : 7 ])";

    private readonly SlowCluster _cluster = new();

    [Theory]
    [InlineData(5, "p", true)]
    [InlineData(5, "scratch", false)]
    [InlineData(4, "p", false)]
    public void A_blocked_PG_explains_only_the_slow_requests_of_its_pool_and_OSDs(int osd, string pool, bool explains)
    {
        List<Finding> findings = [new("OSD_DOWN", Harm.BlockedIo, "h0", "") { Blocks = new HashSet<(int, string)> { (osd, pool) } }];

        var others = BlockedRequests.Attribute(findings, [new(5, default, "delayed", 1, new() { PoolName = "p" })], "osd.5 has slow ops");

        Assert.Equal((explains, explains), (others.Count == 0, findings[0].Explains.Contains("SLOW_OPS")));
    }

    [Fact]
    public void A_blocked_PG_does_not_hide_a_hung_disk_in_the_same_pool()
    {
        List<Finding> findings = [new("OSD_DOWN", Harm.BlockedIo, "h0", "") { Blocks = new HashSet<(int, string)> { (5, "p") } }];

        var others = BlockedRequests.Attribute(findings, [new(5, default, "started", 1, new() { PoolName = "p", Type = 1 })], "");

        Assert.Equal(5, Assert.Single(SlowRequestLog.FindClues(others)).Osd);
    }

    [Fact]
    public async Task An_OSD_that_has_stopped_logging_slow_requests_is_not_blamed_for_later_ones()
    {
        _cluster.RaiseSlowOps();
        _cluster.AddLog(9, Queued, secondsAgo: 40);
        _cluster.AddLog(0, Waiting);

        await AssertResultAsync("unexplained SLOW_OPS");
    }

    [Theory]
    [InlineData(4)]
    [InlineData(210, "SLOW_NETWORK h1")]
    public async Task A_high_average_counts_only_while_a_heartbeat_of_the_host_is_still_slow(double latest, params string[] found)
    {
        _cluster.Ping = static (from, to) => (from / 4 == 1) != (to / 4 == 1) ? 300 : 0.5;
        _cluster.LatestPing = (from, to) => (from, to) == (0, 5) ? latest : 0.5;

        await AssertResultAsync(found);
    }

    [Fact]
    public async Task A_healthy_cluster_has_no_finding_and_needs_no_second_sample()
    {
        await AssertResultAsync();

        Assert.Equal(0, _cluster.Samples);
    }

    [Fact]
    public async Task A_slow_disk_is_named_with_its_serial_number()
    {
        _cluster.Latency = static (osd, _) => osd == 5 ? 146 : 10;
        _cluster.Metadata = static osd => new JsonObject { ["bluestore_bdev_devices"] = "sdb", ["device_ids"] = $"sdb=ACME_X1_S{osd}" };

        var report = (await AssertResultAsync("SLOW_DISK osd.5")).ToString();

        Assert.Contains("The disk of osd.5 in h1 (sdb, ACME_X1_S5) is slow.", report, StringComparison.Ordinal);
        Assert.Contains("In each of 3 samples, osd.5 is an outlier with a commit latency of 146 ms", report, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_BlueStore_alert_counts_as_evidence_and_not_as_a_cause()
    {
        _cluster.Latency = static (osd, _) => osd == 5 ? 146 : 10;
        _cluster.Raise("BLUESTORE_SLOW_OP_ALERT", "2 OSD(s)", " osd.5 observed slow operation indications", " osd.9 observed slow");

        var finding = (await AssertResultAsync("SLOW_DISK osd.5")).At("findings")[0];

        Assert.Equal("BLUESTORE_SLOW_OP_ALERT", Assert.Single(finding.Items("explains")).GetString());
    }

    [Fact]
    public async Task A_spike_is_dismissed_by_the_next_sample()
    {
        _cluster.Latency = static (osd, sample) => osd == 5 && sample == 0 ? 900 : 10;

        await AssertResultAsync();

        Assert.Equal(1, _cluster.Samples);
    }

    [Fact]
    public async Task A_backfill_target_is_not_blamed()
    {
        _cluster.Latency = static (osd, _) => osd == 5 ? 146 : 10;
        _cluster.BusyPgs.Add(JsonNode.Parse("""{"state": "active+remapped+backfilling", "up": [0, 5], "acting": [0, 9]}"""));

        await AssertResultAsync();
    }

    [Theory]
    [InlineData("0", new[] { 5 }, "SLOW_DISK osd.5")]
    [InlineData("0", new[] { 4, 5, 6, 7 }, "SLOW_HOST h1")]
    [InlineData("0", new[] { 1, 5, 9 })]
    [InlineData("1", new[] { 5 })]
    public async Task A_latency_of_zero_is_a_measurement_only_on_flash(string rotational, int[] active, params string[] found)
    {
        _cluster.Latency = (osd, _) => active.Contains(osd) ? 15 : 0;
        _cluster.Metadata = _ => new JsonObject { ["rotational"] = rotational };

        await AssertResultAsync(found);
    }

    [Fact]
    public async Task Osds_without_a_db_device_are_not_compared_with_those_that_have_one()
    {
        _cluster.Latency = static (osd, _) => osd < 4 ? 30 : 1;
        _cluster.Metadata = static osd => new JsonObject { ["bluefs_dedicated_db"] = osd < 4 ? "0" : "1" };

        await AssertResultAsync();
    }

    [Theory]
    [InlineData(new[] { 4, 5 }, "SLOW_DB_DEVICE h1:nvme2n1")]
    [InlineData(new[] { 4, 6 }, "SLOW_DISK osd.4", "SLOW_DISK osd.6")]
    [InlineData(new[] { 4, 5, 6, 7 }, "SLOW_HOST h1")]
    [InlineData(new[] { 0, 4, 5, 6 }, "SLOW_HOST h1", "SLOW_DISK osd.0")]
    public async Task Slow_osds_are_grouped_by_db_device_and_host(int[] slow, params string[] found)
    {
        _cluster.Latency = (osd, _) => slow.Contains(osd) ? 200 : 10;
        _cluster.Metadata = static osd => new JsonObject { ["bluefs_dedicated_db"] = "1", ["bluefs_db_devices"] = $"nvme{osd / 2}n1" };

        await AssertResultAsync(found);
    }

    [Theory]
    [InlineData(Queued)]
    [InlineData("64 slow requests (by type [ 'started' : 37 'waiting for sub ops' : 27 ] most affected pool [ 'p' : 64 ])")]
    [InlineData("slow request osd_repop(client.41.0:5 1.1f e20/18) initiated 2026-12-30T09:30:50.1+0000 currently started")]
    public async Task The_log_distinguishes_the_slow_OSD_from_those_that_wait_for_it(string line)
    {
        _cluster.RaiseSlowOps();
        _cluster.AddLog(0, Queued, secondsAgo: 40);
        _cluster.AddLog(0, Waiting);
        _cluster.AddLog(5, line);

        await AssertResultAsync("SLOW_OSD osd.5");
    }

    [Theory]
    [InlineData(Waiting, 1)]
    [InlineData(Queued, 600)]
    [InlineData("9 slow requests (by type [ 'delayed' : 9 ] most affected pool [ 'p' : 9 ])", 1)]
    [InlineData("9 slow requests (by type [ 'started' : 9 ] most affected pool [ 'ec' : 9 ])", 1)]
    [InlineData("slow request osd_op(client.4.0:5 1.1f 1:::x currently queued for pg:head) initiated 0 currently waiting for sub ops", 1)]
    public async Task Slow_ops_stay_unexplained_if_the_log_names_no_culprit(string line, int secondsAgo)
    {
        _cluster.RaiseSlowOps();
        _cluster.AddLog(5, line, secondsAgo);

        await AssertResultAsync("unexplained SLOW_OPS");
    }

    [Theory]
    [InlineData(true, false, "NETWORK_MTU")]
    [InlineData(true, true, "PG_AVAILABILITY")]
    [InlineData(false, false, "PG_AVAILABILITY")]
    public async Task The_MTU_is_suspected_only_if_dead_and_slow_OSDs_were_ruled_out(bool hasLatency, bool watchFailed, string reported)
    {
        _cluster.HasManager = hasLatency;
        await using var host = await _cluster.StartAsync();
        var cluster = new ClusterData(host.Module.Host, TestContext.Current.CancellationToken);
        var laggy = new LaggyPgs(new Symptom("PG_AVAILABILITY", "2 PGs are laggy"), [[0, 4, 8], [1, 5, 9]]);
        var diagnosis = new Diagnosis { Laggy = laggy, Unexplained = { laggy.Symptom }, HasUncheckedOsds = watchFailed };

        await new SlowAnalysis(host.Module.History).RunAsync(cluster, diagnosis);

        var findings = diagnosis.Findings.Select(static finding => finding.Id);
        Assert.Equal([reported], findings.Concat(diagnosis.Unexplained.Select(static symptom => symptom.Id)));
    }

    [Fact]
    public async Task Queues_in_many_hosts_blame_none_of_them()
    {
        _cluster.RaiseSlowOps();
        Array.ForEach([0, 5, 9], osd => _cluster.AddLog(osd, Queued));

        await AssertResultAsync("unexplained SLOW_OPS");
    }

    [Fact]
    public async Task A_queue_behind_a_slow_disk_is_not_a_second_cause()
    {
        _cluster.RaiseSlowOps();
        _cluster.AddLog(0, Queued);
        _cluster.Latency = static (osd, sample) => osd != 5 ? 10 : sample == 0 ? 5985 : 0;

        await AssertResultAsync("SLOW_DISK osd.5");
    }

    [Fact]
    public async Task A_small_delay_does_not_explain_slow_ops()
    {
        _cluster.RaiseSlowOps();
        _cluster.Latency = static (osd, _) => osd == 5 ? 60 : 10;

        await AssertResultAsync("SLOW_DISK osd.5", "unexplained SLOW_OPS");
    }

    [Fact]
    public async Task Without_a_manager_the_log_still_names_the_culprit()
    {
        _cluster.HasManager = false;
        _cluster.AddLog(5, Queued);

        await AssertResultAsync("SLOW_OSD osd.5", "skipped slow latency");
    }

    [Theory]
    [InlineData(146, "SLOW_DISK osd.5")]
    [InlineData(60)]
    public async Task The_single_sample_of_a_snapshot_must_show_a_high_latency(double latency, params string[] found)
    {
        _cluster.Kind = "snapshot";
        _cluster.Latency = (osd, _) => osd == 5 ? latency : 10;

        await AssertResultAsync(found);
    }

    [Theory]
    [InlineData(5, 5, "SLOW_OSD osd.5")]
    [InlineData(4, 7, "SLOW_NETWORK h1")]
    [InlineData(16, 23, "SLOW_NETWORK r2")]
    [InlineData(0, 11, "unexplained OSD_SLOW_PING_TIME_BACK")]
    [InlineData(-1, -1)]
    public async Task Slow_heartbeats_name_the_side_that_they_have_in_common(int first, int last, params string[] found)
    {
        bool IsInside(int osd) => osd >= first && osd <= last;
        _cluster.Ping = (from, to) => IsInside(from) != IsInside(to) ? 1800 : 0.5;
        _cluster.Raise("OSD_SLOW_PING_TIME_BACK", "Slow", $"Slow OSD heartbeats on back from osd.12 [] to osd.{last} [] 1800.000 msec");

        await AssertResultAsync(found);
    }

    [Theory]
    [InlineData(new[] { 21, 21, 21 }, "SLOW_OSD osd.21")]
    [InlineData(new[] { 21, 22, 21 }, "SLOW_NETWORK h2")]
    [InlineData(new[] { 21, 22, 35 }, "unexplained OSD_SLOW_PING_TIME_BACK")]
    public async Task A_large_cluster_uses_the_slowest_heartbeats_of_the_health_check(int[] targets, string found)
    {
        var cluster = new SlowCluster(hosts: 60, osdsPerHost: 10);
        cluster.Raise("OSD_SLOW_PING_TIME_BACK", "Slow", targets.Select(static (osd, index) =>
            $"Slow OSD heartbeats on back from osd.{index + 1}00 [dc1,r5] to osd.{osd} [dc1,r1] 1118.001 msec possibly improving"));

        Assert.Equal([found], Summarize(await cluster.DiagnoseAsync()));
    }

    [Theory]
    [Trait("matrix", "full")]
    [InlineData(100)]
    [InlineData(1000)]
    public async Task Every_slow_host_of_a_large_cluster_is_one_finding_in_the_sample_and_the_history(int hosts)
    {
        var cluster = new SlowCluster(hosts, osdsPerHost: 10) { Latency = static (osd, _) => osd % 100 < 10 ? 200 : 10 };
        await using var host = await cluster.StartAsync();
        await cluster.SampleAsync(host, 12);

        var found = Summarize(await SlowCluster.DiagnoseAsync(host));

        Assert.Equal(Enumerable.Range(0, hosts / 10).Select(static index => $"SLOW_HOST h{index * 10}"), found);
        Assert.Equal(hosts, host.Health[HistoryRecorder.CheckCode].Count);
    }

    [Theory]
    [InlineData("bluestore.commit_lat")]
    [InlineData("bluestore.txc_commit_lat")]
    public void Counters_give_the_latency_of_a_period_unless_the_osd_restarted(string path)
    {
        var groups = JsonElement.Parse($$"""
            [{"type": "mon", "ids": ["a"], "starts": [0], "counters": []},
             {"type": "osd", "ids": ["3", "4"], "starts": [0, 5], "counters": [
                {"path": "osd.op_latency", "type": 5}, {"path": "osd.op_w", "type": 10}, {"path": "{{path}}", "type": 5}]}]
            """);
        var earlier = WriteCounters.ReadAll(groups, [9, 9, 10, 1_000_000, 20, 9, 9, 10, 1_000_000, 20]);
        var later = WriteCounters.ReadAll(groups, [9, 9, 12, 121_000_000, 24, 9, 9, 1, 9_000_000, 2]);

        var period = WriteCounters.Between(earlier, later);

        Assert.Equal(new WriteCounters(new TimeCounter(120_000_000, 4), default), period[3]);
        Assert.Equal(default, period[4]);
    }

    [Fact]
    public void Counters_show_slow_flash_and_excuse_a_hot_spot()
    {
        var osds = Enumerable.Range(0, 6).ToList();
        var topology = new Topology(osds.Select(static osd => new OsdPlace(osd, $"h{osd}", null, "default", "ssd", OsdHardware.Unknown)));
        var writes = osds.ToDictionary(static osd => osd, static _ => new WriteCounters(new TimeCounter(30_000_000, 100), default));
        writes[1] = new WriteCounters(new TimeCounter(200_000_000, 100), default);
        writes[2] = new WriteCounters(new TimeCounter(2_000_000_000, 1000), default);
        var sample = new LatencySample([], osds.ToDictionary(static osd => osd, static _ => 100)) { Writes = writes };

        var outlier = sample.Compare(Signal.Commit, topology, new HashSet<int>()).Single(static one => one.Standing == Standing.Outlier);

        Assert.Equal((1, 2.0, 0.3), (outlier.Reading.Osd, outlier.Reading.Latency, outlier.Typical));
    }

    internal static IEnumerable<string> Summarize(JsonElement report) =>
    [
        .. report.Items("findings").Select(static finding => $"{finding.Text("id")} {finding.Text("subject")}"),
        .. report.Items("unexplained").Select(static symptom => $"unexplained {symptom.Text("id")}"),
        .. report.Items("skipped").Select(static part => $"skipped {part.Text("id")}"),
    ];

    private async Task<JsonElement> AssertResultAsync(params string[] expected)
    {
        var report = await _cluster.DiagnoseAsync();
        Assert.True(expected.SequenceEqual(Summarize(report)), report.ToString());
        return report;
    }
}
