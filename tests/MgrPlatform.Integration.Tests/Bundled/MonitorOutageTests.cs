using System.Text.Json.Nodes;
using MgrPlatform.Integration.Tests.Kit;
using MgrPlatform.TestKit;

namespace MgrPlatform.Integration.Tests.Bundled;

/// <summary>Monitors cannot report their own loss, so the manager does, through the modules that work without them.</summary>
public sealed class MonitorOutageTests
{
    private const string Code = "MGR_MONITORS_UNREACHABLE";
    private const string Quorum = """ceph_mon_quorum_status{ceph_daemon="mon.a"}""";
    private const string Check = $$"""ceph_health_detail{name="{{Code}}",severity="HEALTH_ERR"}""";

    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Lost_monitors_show_in_metrics_and_webhooks_until_they_return()
    {
        await using var listener = await PostListener.StartAsync();
        await using var cluster = await InProcessCluster.StartAsync(static options =>
            options with { HasBundledModules = false, PluginPaths = [Bundled("prometheus"), Bundled("webhook")] });
        await cluster.PresetOptionAsync("prometheus", "server_port", "0");
        await cluster.PresetOptionAsync("prometheus", "server_addr", "127.0.0.1");
        await cluster.EnableAsync("prometheus");
        await cluster.EnableAsync("webhook");
        await cluster.AskAsync($"webhook add here {listener.Url} --kind plain --events health");
        var services = JsonNode.Parse((await cluster.UntilTextAsync("mgr services", "http://127")).OutputText)!;
        using var client = new HttpClient { BaseAddress = new Uri($"{services["prometheus"]}") };
        await UntilMetricsAsync(client, $"{Quorum} 1");

        // The timeout is then 7 s instead of 60 s.
        await cluster.AskAsync("config set mgr mon_client_ping_timeout 1");
        await cluster.AskAsync("config set mgr mon_mgr_digest_period 1");
        await cluster.UntilTextAsync("config show mgr.x", "mon_mgr_digest_period");
        await cluster.Dev.Monitors.StopAsync("mon.a", Cancelled);

        await UntilMetricsAsync(client, $"{Quorum} 0", "ceph_health_status 2", $"{Check} 1");
        await listener.UntilAsync(static body => Has(body, "new"), "the webhook fires");

        await cluster.Dev.Monitors.StartAsync("mon.a", Cancelled);

        var recovered = await UntilMetricsAsync(client, $"{Quorum} 1", "ceph_health_status 0");
        Assert.DoesNotContain($"{Check} 1", recovered, StringComparison.Ordinal);
        await listener.UntilAsync(static body => Has(body, "cleared"), "the webhook resolves");
    }

    private static string Bundled(string module) => Path.Combine(AppContext.BaseDirectory, "plugins", module);

    private static bool Has(JsonNode body, string change) =>
        (body["events"]?.AsArray() ?? []).Any(item => $"{item!["code"]}" == Code && $"{item["change"]}" == change);

    private static Task<string> UntilMetricsAsync(HttpClient client, params string[] lines) => Eventually.SeeAsync(
        async () =>
        {
            using var response = await client.GetAsync(new Uri("metrics", UriKind.Relative), Cancelled);
            return await response.Content.ReadAsStringAsync(Cancelled);
        },
        text => !lines.Except(text.Split('\n')).Any(),
        string.Join(", ", lines),
        Cancelled);
}
