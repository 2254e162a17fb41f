using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json.Nodes;
using MgrPlatform.PluginSdk;
using MgrPlatform.TestKit.Sdk;

namespace MgrPlatform.Plugins.Prometheus.Tests;

/// <summary>With the orchestrator commands of Ceph 20.2. The integration tests have the option of 18.2.</summary>
public sealed class TlsTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task With_a_management_gateway_the_metrics_are_served_with_the_certificate_of_cephadm()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var issued = new CertificateRequest("CN=from cephadm", key, HashAlgorithmName.SHA256)
            .CreateSelfSigned(DateTimeOffset.UtcNow, DateTimeOffset.UtcNow.AddDays(1));
        var pem = new JsonObject { ["cert"] = issued.ExportCertificatePem(), ["key"] = key.ExportECPrivateKeyPem() };
        await using var exporter = await ExporterFixture.StartAsync(setup => AddCephadm(setup, CommandReply.Success(pem.ToJsonString())));
        await exporter.Host.UntilAsync(static host => host.PublishedUri?.StartsWith("https:", StringComparison.Ordinal) == true);
        using var client = new HttpClient(new SocketsHttpHandler
        {
            SslOptions = { RemoteCertificateValidationCallback = (_, shown, _, _) => shown?.GetCertHashString() == issued.Thumbprint },
        });

        var page = await client.GetStringAsync(exporter.Host.PublishedUri + "metrics", Token);

        Assert.Contains("\nceph_health_status 0\n", page, StringComparison.Ordinal);
        Assert.Empty(exporter.Host.Health);
    }

    [Fact]
    public async Task Without_a_certificate_nothing_is_served_and_a_health_check_gives_the_reason()
    {
        await using var host = await FakeModuleHost.StartAsync<PrometheusModule>(static setup =>
        {
            (setup.Options["server_addr"], setup.Options["server_port"]) = ("127.0.0.1", "0");
            AddCephadm(setup, CommandReply.Failure(ErrorCode.Invalid, "no root CA"));
        });

        await host.UntilAsync(static host => host.Health.ContainsKey("PROMETHEUS_NOT_LISTENING"));

        Assert.Null(host.PublishedUri);
        Assert.Matches("requires TLS.*certificates prometheus' failed: no root CA", host.Health["PROMETHEUS_NOT_LISTENING"].Summary);
    }

    private static void AddCephadm(FakeHostSetup setup, CommandReply certificate)
    {
        setup.Documents["mgr_map"] = """{"modules": ["cephadm"]}""";
        setup.AnswerCommand = (_, command) => $"{command["prefix"]}" switch
        {
            "get_command_descriptions" => CommandReply.Success("""{"cmd000": {"sig": ["orch", "get-security-config"]}}"""),
            "orch get-security-config" => CommandReply.Success("""{"security_enabled": true, "mgmt_gw_enabled": true}"""),
            "orch certmgr generate-certificates" => certificate,
            _ => CommandReply.Success("[]"),
        };
    }
}
