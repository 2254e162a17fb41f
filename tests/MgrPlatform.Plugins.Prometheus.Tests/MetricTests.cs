using System.Collections.Concurrent;
using System.IO.Pipelines;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Text;
using System.Text.Json;
using MgrPlatform.Plugins.Prometheus.Images;
using MgrPlatform.Plugins.Prometheus.Metrics;
using MgrPlatform.PluginSdk;
using MgrPlatform.TestKit;
using MgrPlatform.TestKit.Sdk;

namespace MgrPlatform.Plugins.Prometheus.Tests;

public sealed class MetricTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_scrape_has_the_state_of_the_cluster_and_no_series_twice()
    {
        await using var exporter = await ExporterFixture.StartAsync();

        var lines = await exporter.ScrapeAsync();

        Assert.Empty("""
            ceph_health_status 0
            ceph_mon_quorum_status{ceph_daemon="mon.a"} 0
            ceph_mon_quorum_status{ceph_daemon="mon.b"} 1
            ceph_mgr_status{ceph_daemon="mgr.x"} 1
            ceph_mgr_status{ceph_daemon="mgr.y"} 0
            ceph_osd_flag_noout 1
            ceph_osd_flag_nodeep_scrub 0
            ceph_osd_weight{ceph_daemon="osd.0"} 0.5
            ceph_osd_up{ceph_daemon="osd.1"} 0
            ceph_osd_in{ceph_daemon="osd.1"} 1
            ceph_osd_commit_latency_ms{ceph_daemon="osd.0"} 12
            ceph_osd_apply_latency_ms{ceph_daemon="osd.0"} 13
            ceph_disk_occupation_human{ceph_daemon="osd.0",device="/dev/sda",instance="node1"} 1
            ceph_cluster_total_bytes 3000
            ceph_pool_stored{pool_id="1"} 70
            # TYPE ceph_pool_wr counter
            ceph_pg_total{pool_id="1"} 8
            ceph_pg_active{pool_id="1"} 8
            ceph_pg_clean{pool_id="1"} 6
            ceph_pg_degraded{pool_id="1"} 2
            ceph_pool_metadata{pool_id="1",name="a\"b\\c\n",type="replicated",description="replica:3",compression_mode="none"} 1
            ceph_pool_metadata{pool_id="2",name="coded",type="erasure",description="ec:2+1",compression_mode="none"} 1
            mgrp_module_up{module="rest"} 1
            mgrp_module_up{module="broken"} 0
            mgrp_module_latency_p99_seconds{module="rest"} 0.25
            """.Split('\n').Except(lines));
        Assert.DoesNotContain(lines, static line => line.Contains("osd.2", StringComparison.Ordinal)); // It has never started.
        Assert.DoesNotContain("""mgrp_module_up{module="idle"} 0""", lines);
        Assert.Distinct(lines[..^1].Select(static line => line[..line.LastIndexOf(' ')]));
    }

    [Fact]
    public async Task Without_monitors_no_monitor_is_in_quorum_and_the_health_check_is_exported()
    {
        // The history cannot be stored then.
        await using var exporter = await ExporterFixture.StartAsync(static setup => setup.Denied.Add("set_store"));
        exporter.Host.SetDocument("mon_status", $$"""{"quorum": [], {{ExporterFixture.Monitors}} }""");
        exporter.Host.SetDocument(
            "health", """{"status": "HEALTH_ERR", "checks": {"MGR_MONITORS_UNREACHABLE": {"severity": "HEALTH_ERR"}}}""");

        var lines = await exporter.ScrapeAsync();

        Assert.Contains("""ceph_mon_quorum_status{ceph_daemon="mon.b"} 0""", lines);
        Assert.Contains("""ceph_health_detail{name="MGR_MONITORS_UNREACHABLE",severity="HEALTH_ERR"} 1""", lines);
        Assert.Contains("ceph_health_status 2", lines);
        Assert.All(exporter.Host.SentCommands, static sent => Assert.Equal(CephTarget.Mgr, sent.Target));
    }

    [Fact]
    public async Task Counters_get_the_names_labels_and_units_of_Ceph()
    {
        const string Groups = """
            [{"type": "osd", "ids": ["0"], "starts": [0], "counters": [
               {"path": "osd.op_w", "type": 10, "priority": 5}, {"path": "osd.op_latency", "type": 5, "priority": 5},
               {"path": "osd.unimportant", "type": 2, "priority": 0}, {"path": "mds_mem.ino+", "type": 2, "priority": 5}]},
             {"type": "rgw", "ids": ["4151"], "starts": [5], "counters": [{"path": "rgw.req", "type": 10, "priority": 5}]}]
            """;
        ulong[] values = [ulong.MaxValue, 1_500_000_000, 3, 99, 7, 8];
        using var file = new MemoryStream(
            [.. Encoding.UTF8.GetBytes(Groups.ReplaceLineEndings("") + "\n"), .. MemoryMarshal.AsBytes(values.AsSpan())]);
        using var table = ReadTable(file);
        using var output = new MemoryStream();
        var (counters, writer) = (new CounterMetrics(table), new MetricWriter(PipeWriter.Create(output), isOpenMetrics: false));

        counters.AddDaemons(16);
        await counters.WriteAsync(writer, Token);
        await writer.EndAsync(Token);

        Assert.Equal(
            """
            # TYPE ceph_osd_op_w counter
            ceph_osd_op_w{ceph_daemon="osd.0"} 18446744073709551615
            # TYPE ceph_osd_op_latency_sum counter
            ceph_osd_op_latency_sum{ceph_daemon="osd.0"} 1.5
            # TYPE ceph_osd_op_latency_count counter
            ceph_osd_op_latency_count{ceph_daemon="osd.0"} 3
            # TYPE ceph_mds_mem_ino_plus gauge
            ceph_mds_mem_ino_plus{ceph_daemon="osd.0"} 7
            # TYPE ceph_rgw_req counter
            ceph_rgw_req{instance_id="4151"} 8
            """.Split('\n'),
            Encoding.UTF8.GetString(output.ToArray()).TrimEnd().Split('\n')
                .Where(static line => !line.StartsWith("# HELP", StringComparison.Ordinal)));
    }

    [Fact]
    public void The_history_follows_the_severity_of_a_check_and_counts_each_time_it_is_raised()
    {
        static HealthHistory Step(HealthHistory history, string checks) => HealthHistory.Parse(
            history.With(JsonElement.Parse($$"""{"checks": { {{checks}} } }"""), DateTimeOffset.UnixEpoch, max: 10).ToJson());

        var warned = Step(HealthHistory.Parse("damaged"), """ "A": {"severity": "HEALTH_WARN"} """);
        var failed = Step(warned, """ "A": {"severity": "HEALTH_ERR"} """);
        var cleared = Step(failed, "");
        var again = Step(cleared, """ "A": {"severity": "HEALTH_WARN"} """);

        Assert.Equal(
            [("HEALTH_WARN", 1, true), ("HEALTH_ERR", 1, true), ("HEALTH_ERR", 1, false), ("HEALTH_WARN", 2L, true)],
            new[] { warned, failed, cleared, again }.Select(static history => history.Checks["A"])
                .Select(static check => (check.Severity, check.Count, check.Active)));
    }

    [Fact]
    public async Task The_history_of_a_monitor_outage_is_stored_only_after_it()
    {
        const string Code = "MGR_MONITORS_UNREACHABLE";
        await using var exporter = await ExporterFixture.StartAsync(static setup =>
            setup.Documents["health"] = $$"""{"status": "HEALTH_ERR", "checks": {"{{Code}}": {"severity": "HEALTH_ERR"} } }""");
        using var timeout = new CancellationTokenSource(TimeSpan.FromSeconds(30));
        while (!(await exporter.Host.CommandAsync("healthcheck history ls")).Output.Contains(Code, StringComparison.Ordinal))
        {
            timeout.Token.ThrowIfCancellationRequested();
            await Task.Yield();
        }

        Assert.DoesNotContain(HealthHistory.Key, exporter.Host.Store.Keys);

        exporter.Host.SetDocument("health", """{"status": "HEALTH_OK", "checks": {}}""");
        await exporter.Host.UntilAsync(static host => host.Store.ContainsKey(HealthHistory.Key));

        var check = HealthHistory.Parse(exporter.Host.Store[HealthHistory.Key]).Checks[Code];
        Assert.Equal((1L, false), (check.Count, check.Active));
    }

    [Fact]
    public async Task A_check_that_appears_while_the_history_is_cleared_does_not_bring_the_old_ones_back()
    {
        const string Stored = """{"OLD":{"name":"OLD","severity":"HEALTH_WARN","first_seen":0,"last_seen":60,"count":2,"active":false}}""";
        var (monitors, isCleared, writes) = (new TaskCompletionSource(), new TaskCompletionSource(), new ConcurrentQueue<string>());
        await using var exporter = await ExporterFixture.StartAsync(setup =>
        {
            setup.Store[HealthHistory.Key] = Stored;
            setup.BeforeStoreWrite = key =>
            {
                writes.Enqueue(key);
                return writes.Count == 1 ? monitors.Task : isCleared.Task;
            };
        });
        var clearing = exporter.Host.CommandAsync("healthcheck history clear");
        await Eventually.SeeAsync(() => writes.Count, static count => count == 1, "the write has begun", Token);

        exporter.Host.SetDocument("health", """{"status": "HEALTH_WARN", "checks": {"NEW": {"severity": "HEALTH_WARN"}}}""");
        await Eventually.SeeAsync(() => writes.Count + exporter.Host.WaitingTransactions, static count => count == 2, "NEW is seen", Token);
        monitors.SetResult();
        await clearing;
        isCleared.SetResult();

        await exporter.Host.UntilAsync(static host => host.Store[HealthHistory.Key].Contains("NEW", StringComparison.Ordinal));
        Assert.Equal(["NEW"], HealthHistory.Parse(exporter.Host.Store[HealthHistory.Key]).Checks.Keys);
    }

    [Fact]
    public async Task The_history_is_listed_as_a_table_or_as_JSON()
    {
        const string Stored = """{"A":{"name":"A","severity":"HEALTH_WARN","first_seen":0,"last_seen":60,"count":2,"active":false}}""";
        await using var exporter = await ExporterFixture.StartAsync(static setup => setup.Store["health_history"] = Stored);

        Assert.Equal(
            """
            Healthcheck Name          First Seen (UTC)      Last seen (UTC)       Count  Active
            A                         1970/01/01 00:00:00   1970/01/01 00:01:00       2    No
            1 health check(s) listed

            """,
            (await exporter.Host.CommandAsync("healthcheck history ls")).Output);
        Assert.Equal(Stored, (await exporter.Host.CommandAsync("healthcheck history ls", format: "json")).Output);
    }

    [Theory]
    [InlineData("rbd", "", true)]
    [InlineData("rbd\r\n", "inner", true)]
    [InlineData("other\u00a0rbd", "", true)]
    [InlineData("\uFEFFrbd, other", "", true)]
    [InlineData("*", "inner", true)]
    [InlineData("*/inner", "inner", true)]
    [InlineData("rbd/", "inner", true)]
    [InlineData("rbd/inner", "", false)]
    [InlineData("rbd2", "", false)]
    [InlineData("", "", false)]
    public void Pools_are_selected_however_the_option_is_spelled(string option, string space, bool isIncluded) =>
        Assert.Equal(isIncluded, new PoolSelection(option).Includes("rbd", space));

    [Fact]
    public async Task A_selected_pool_that_is_not_an_RBD_pool_is_logged()
    {
        await using var exporter = await ExporterFixture.StartAsync(static setup => setup.Options["rbd_stats_pools"] = "typo/a coded *");

        await exporter.Host.UntilAsync(static host =>
            host.Log.Any(static line => line.Message.EndsWith("application enabled: typo, coded", StringComparison.Ordinal)));

        Assert.Contains("ceph_health_status 0", await exporter.ScrapeAsync());
    }

    [Fact]
    public async Task A_missing_librados_key_waits_for_the_next_listing_instead_of_being_retried()
    {
        await using var exporter = await ExporterFixture.StartAsync(static setup => setup.Options["rbd_stats_pools"] = "*");

        await exporter.Host.UntilAsync(static host => host.Log.Any(IsRefusal));

        Assert.StartsWith("Cannot list RBD images", Assert.Single(exporter.Host.Log, IsRefusal).Message, StringComparison.Ordinal);

        static bool IsRefusal(LoggedLine line) => line.Message.Contains("get_rados", StringComparison.Ordinal);
    }

    [UnsafeAccessor(UnsafeAccessorKind.Constructor)]
    private static extern ModuleCounterTable ReadTable(Stream file);
}
