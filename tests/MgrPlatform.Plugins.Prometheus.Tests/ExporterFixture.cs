using MgrPlatform.PluginSdk;
using MgrPlatform.TestKit.Sdk;

namespace MgrPlatform.Plugins.Prometheus.Tests;

/// <summary>The module in a test host with a cluster of two monitors, three OSDs and two pools, and a client for it.</summary>
internal sealed class ExporterFixture(FakeModuleHost<PrometheusModule> host) : IAsyncDisposable
{
    public const string Monitors = """
        "monmap": {"mons": [{"rank": 0, "name": "a", "public_addr": "10.0.0.1:6789/0"}, {"rank": 1, "name": "b"}]}
        """;

    private static readonly Dictionary<string, string> Documents = new()
    {
        ["pg_ready"] = """{"pg_ready": true}""",
        ["health"] = """{"status": "HEALTH_OK", "checks": {}}""",
        ["mon_status"] = $$"""{"quorum": [1], {{Monitors}} }""",
        ["mgr_ips"] = """{"ips": ["127.0.0.1"]}""",
        ["mgr_map"] = """{"active_name": "x", "standbys": [{"name": "y"}]}""",
        ["fs_map"] = "{}",
        ["df"] = """{"stats": {"total_bytes": 3000}, "pools": [{"id": 1, "stats": {"stored": 70, "wr": 5}}]}""",
        ["osd_pool_stats"] = "{}",
        ["pool_stats"] = "{}",
        ["daemon_health_metrics"] = "{}",
        ["pg_summary"] = """{"by_pool": {"1": {"active+clean": 6, "active+undersized+degraded": 2}}}""",
        ["osd_map"] = """
            {"flags": "noout,sortbitwise", "erasure_code_profiles": {"small": {"k": "2", "m": "1"}},
             "pools": [{"pool": 1, "pool_name": "a\"b\\c\n", "type": 1, "size": 3},
                       {"pool": 2, "pool_name": "coded", "type": 3, "erasure_code_profile": "small"}],
             "osds": [{"osd": 0, "up": 1, "in": 1, "weight": 0.5, "public_addr": "[::1]:6800/1", "cluster_addr": "10.0.1.1:6801/1"},
                      {"osd": 1, "up": 0, "in": 1, "weight": 1, "public_addr": "10.0.0.2:6800/1"},
                      {"osd": 2, "up": 0, "in": 0, "weight": 0, "public_addr": "-"}]}
            """,
        ["osd_map_crush"] = """{"devices": [{"id": 0, "class": "ssd"}, {"id": 1, "class": "hdd"}, {"id": 2}]}""",
        ["osd_metadata"] = """{"0": {"hostname": "node1", "bluestore_bdev_dev_node": "/dev/sda"}, "1": {}, "2": {}}""",
        ["osd_usage"] = "[[0, 1000, 900, 12, 13, 8]]",
    };

    public FakeModuleHost<PrometheusModule> Host => host;

    public HttpClient Client { get; } = new() { BaseAddress = new Uri(host.PublishedUri!), Timeout = TimeSpan.FromSeconds(30) };

    public static async Task<ExporterFixture> StartAsync(Action<FakeHostSetup>? change = null)
    {
        var host = await FakeModuleHost.StartAsync<PrometheusModule>(setup =>
        {
            (setup.Options["server_addr"], setup.Options["server_port"]) = ("127.0.0.1", "0");
            setup.Servers = """[{"hostname": "node1", "services": [{"type": "mgr", "id": "x"}, {"type": "osd", "id": "0"}]}]""";
            setup.AnswerCommand = static (_, _) => CommandReply.Success("""
                [{"name": "rest", "state": "running", "cpu_seconds": 0, "rss_bytes": 0, "calls": 4, "failures": 0, "timeouts": 0,
                  "latency_p50_ms": 0, "latency_p99_ms": 250, "restarts": 0},
                 {"name": "idle", "state": "disabled"},
                 {"name": "broken", "state": "failed", "cpu_seconds": 0, "rss_bytes": 0, "calls": 0, "failures": 0, "timeouts": 0,
                  "latency_p50_ms": 0, "latency_p99_ms": 0, "restarts": 0}]
                """);
            foreach (var (name, json) in Documents)
            {
                setup.Documents[name] = json;
            }

            change?.Invoke(setup);
        });
        await host.UntilAsync(static host => host.PublishedUri is not null);
        return new ExporterFixture(host);
    }

    public async Task<string[]> ScrapeAsync() =>
        (await Client.GetStringAsync("metrics", TestContext.Current.CancellationToken)).Split('\n');

    public async ValueTask DisposeAsync()
    {
        Client.Dispose();
        await host.DisposeAsync();
    }
}
