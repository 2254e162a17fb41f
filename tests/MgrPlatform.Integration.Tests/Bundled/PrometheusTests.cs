using System.IO.Compression;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json.Nodes;
using MgrPlatform.Integration.Tests.Kit;
using MgrPlatform.TestKit;

namespace MgrPlatform.Integration.Tests.Bundled;

/// <summary>The bundled prometheus on the recorded cluster. <c>tests/assets/manager/metrics.sh</c> holds it against Ceph's.</summary>
public sealed class PrometheusTests
{
    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Fact]
    public async Task The_module_exports_cluster_changes_in_both_formats_and_reports_a_listen_failure()
    {
        await using var cluster = await InProcessCluster.StartAsync(static options =>
            options with { HasBundledModules = false, PluginPaths = [Path.Combine(AppContext.BaseDirectory, "plugins", "prometheus")] });
        await cluster.PresetOptionAsync("prometheus", "server_port", "0");
        await cluster.PresetOptionAsync("prometheus", "server_addr", "192.0.2.1");
        await cluster.EnableAsync("prometheus");
        await cluster.UntilTextAsync("health detail", "PROMETHEUS_NOT_LISTENING");
        await cluster.SetOptionAsync("prometheus", "server_addr", "127.0.0.1");
        var services = JsonNode.Parse((await cluster.UntilTextAsync("mgr services", "http://127")).OutputText)!;
        using var client = new HttpClient { BaseAddress = new Uri($"{services["prometheus"]}") };
        var metrics = new Uri("metrics", UriKind.Relative);

        cluster.Dev.Storage.SetCounter("osd.0", "osd.op_w", "5000000001");
        cluster.Dev.Storage.SetLatency("osd.1", 250);
        await cluster.AskAsync("""osd pool create a"b\c 1""");
        await cluster.Dev.Storage.StopAsync("osd.2", Cancelled);
        foreach (var line in (string[])[
            """ceph_osd_op_w{ceph_daemon="osd.0"} 5000000001""", """ceph_osd_commit_latency_ms{ceph_daemon="osd.1"} 250""",
            """ceph_osd_up{ceph_daemon="osd.2"} 0""", """ceph_health_detail{name="OSD_DOWN",severity="HEALTH_WARN"} 1""",
            """name="a\"b\\c",""", """mgrp_module_up{module="prometheus"} 1""", "\nmgrp_manager_", "# TYPE ceph_osd_op_w counter"])
        {
            await Eventually.SeeAsync(ScrapeAsync, text => text.Contains(line, StringComparison.Ordinal), line, Cancelled);
        }

        await cluster.UntilTextAsync("healthcheck history ls", "OSD_DOWN");
        Assert.Equal(
            (await cluster.AskAsync("prometheus file_sd_config")).Trim(),
            await client.GetStringAsync(new Uri("sd/prometheus/sd-config", UriKind.Relative), Cancelled));

        client.DefaultRequestHeaders.Add("Accept", "application/openmetrics-text;version=1.0.0");
        client.DefaultRequestHeaders.Add("Accept-Encoding", "gzip");
        using var zipped = new StreamReader(new GZipStream(await client.GetStreamAsync(metrics, Cancelled), CompressionMode.Decompress));
        var open = (await zipped.ReadToEndAsync(Cancelled)).Split('\n');
        Assert.Equal(["# EOF", ""], open[^2..]);
        Assert.Contains("# TYPE mgrp_module_calls counter", open);
        Assert.Contains("# TYPE ceph_osd_op_w unknown", open);
        Assert.Distinct(open[..^1].Select(static line => line[..line.LastIndexOf(' ')]));

        await AssertSecureStackGetsTlsAsync(cluster);

        async Task<string> ScrapeAsync()
        {
            using var response = await client.GetAsync(metrics, Cancelled);
            return await response.Content.ReadAsStringAsync(Cancelled);
        }
    }

    /// <summary>cephadm 18.2 makes Prometheus trust the CA that it finds under the module's key.</summary>
    private static async Task AssertSecureStackGetsTlsAsync(InProcessCluster cluster)
    {
        await cluster.AskAsync("config set mgr mgr/cephadm/secure_monitoring_stack true --force");
        var services = JsonNode.Parse((await cluster.UntilTextAsync("mgr services", "https://127")).OutputText)!;
        using var root = X509Certificate2.CreateFromPem(await cluster.AskAsync("config-key get mgr/prometheus/root/cert"));
        var policy = new X509ChainPolicy
        {
            TrustMode = X509ChainTrustMode.CustomRootTrust, CustomTrustStore = { root }, RevocationMode = X509RevocationMode.NoCheck,
        };
        using var client = new HttpClient(new SocketsHttpHandler { SslOptions = { CertificateChainPolicy = policy } });

        var page = await client.GetStringAsync(new Uri($"{services["prometheus"]}metrics"), Cancelled);

        Assert.Contains("\nceph_health_status ", page, StringComparison.Ordinal);
    }
}
