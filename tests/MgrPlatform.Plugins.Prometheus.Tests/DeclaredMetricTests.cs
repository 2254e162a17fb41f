namespace MgrPlatform.Plugins.Prometheus.Tests;

public sealed class DeclaredMetricTests
{
    private const string Document = """
        {"flaps": [
           {"name": "seen_total", "type": "counter", "help": "Two\nlines", "labels": ["osd"], "series": [{"labels": ["a\"b"], "value": 5}]},
           {"name": "level", "type": "gauge", "help": "Level", "labels": [], "series": [{"labels": [], "value": -1.7976931348623157e308}]},
           {"name": "wait_seconds", "type": "histogram", "help": "Wait", "labels": ["osd"], "buckets": [0.1, 1],
            "series": [{"labels": ["3"], "counts": [2, 0, 1], "sum": 7.5}]}],
         "flaps_wait": [{"name": "seconds_count", "type": "gauge", "help": "", "labels": [], "series": [{"labels": [], "value": 9}]}]}
        """;

    [Fact]
    public async Task The_metrics_of_modules_are_exported_and_one_whose_name_is_taken_is_logged_once()
    {
        await using var exporter = await ExporterFixture.StartAsync(static setup => setup.Documents["module_metrics"] = Document);

        await exporter.ScrapeAsync();
        var lines = await exporter.ScrapeAsync();

        Assert.Equal(
            """
            # HELP ceph_module_flaps_seen_total Two\nlines
            # TYPE ceph_module_flaps_seen_total counter
            ceph_module_flaps_seen_total{osd="a\"b"} 5
            # HELP ceph_module_flaps_level Level
            # TYPE ceph_module_flaps_level gauge
            ceph_module_flaps_level -1.7976931348623157E+308
            # HELP ceph_module_flaps_wait_seconds Wait
            # TYPE ceph_module_flaps_wait_seconds histogram
            ceph_module_flaps_wait_seconds_bucket{osd="3",le="0.1"} 2
            ceph_module_flaps_wait_seconds_bucket{osd="3",le="1"} 2
            ceph_module_flaps_wait_seconds_bucket{osd="3",le="+Inf"} 3
            ceph_module_flaps_wait_seconds_sum{osd="3"} 7.5
            ceph_module_flaps_wait_seconds_count{osd="3"} 3
            """.Split('\n'),
            lines.Where(static line => line.Contains("ceph_module_", StringComparison.Ordinal)));
        await exporter.Host.StopAsync();
        Assert.Single(exporter.Host.Log, static line => line.Message.EndsWith("_count of module flaps_wait", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("true", "hrgsea")]
    [InlineData("false", "14200")]
    public async Task A_gateway_has_the_instance_id_used_by_the_exporter_of_its_counters(string excludeCounters, string expected)
    {
        await using var exporter = await ExporterFixture.StartAsync(setup =>
        {
            setup.Options["exclude_perf_counters"] = excludeCounters;
            setup.Servers = """
                [{"hostname": "n1", "services": [{"type": "rgw", "id": "9100", "name": "s3.n1.hrgsea"},
                  {"type": "rgw", "id": "14200", "name": "s3.n1.hrgsea"}, {"type": "rgw", "id": "4100", "name": "manual"}]}]
                """;
        });

        var lines = await exporter.ScrapeAsync();

        Assert.Equal(
            [Line("s3.n1.hrgsea", expected), Line("s3.n1.hrgsea", "9100"), Line("manual", "4100")],
            lines.Where(static line => line.StartsWith("ceph_rgw_metadata", StringComparison.Ordinal)));

        static string Line(string name, string id) =>
            $$"""ceph_rgw_metadata{ceph_daemon="rgw.{{name}}",hostname="n1",ceph_version="",instance_id="{{id}}"} 1""";
    }
}
