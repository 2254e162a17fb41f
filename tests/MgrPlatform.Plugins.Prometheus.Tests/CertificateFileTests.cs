using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using MgrPlatform.PluginSdk;
using MgrPlatform.TestKit.Sdk;

namespace MgrPlatform.Plugins.Prometheus.Tests;

public sealed class CertificateFileTests : IDisposable
{
    private static readonly DateTimeOffset Start = DateTimeOffset.UtcNow.AddDays(-1);

    private readonly string _folder = Directory.CreateTempSubdirectory("mgrp-prometheus-").FullName;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private string ServerFile => Path.Combine(_folder, "server.pem");

    private string AuthorityFile => Path.Combine(_folder, "ca.pem");

    [Fact]
    public async Task A_renewed_certificate_is_served_on_the_same_port()
    {
        WriteServer("first");
        await using var exporter = await ExporterFixture.StartAsync(setup => setup.Options["crt_file"] = ServerFile);
        Assert.Equal("CN=first", await ScrapeAsync(exporter, null));

        WriteServer("second");

        // Any change of an option makes the module look at the files now instead of within five seconds.
        for (var entries = 1; await ScrapeAsync(exporter, null) != "CN=second"; entries++)
        {
            Assert.True(entries < 10_000, "the old certificate is still served");
            await exporter.Host.SetOptionAsync("healthcheck_history_max_entries", $"{entries}");
        }

        Assert.Empty(exporter.Host.Health);
    }

    [Fact]
    public async Task A_reload_between_a_new_certificate_and_its_key_keeps_the_previous_certificate()
    {
        var (keyFile, nextKeyFile) = (Path.Combine(_folder, "key.pem"), Path.Combine(_folder, "next-key.pem"));
        WriteServer("first");
        File.Copy(ServerFile, keyFile);
        await using var first = await ExporterFixture.StartAsync(Configure);

        WriteServer("second");
        File.Copy(ServerFile, nextKeyFile);
        await using var second = await ReloadAsync(first);

        Assert.Equal("CN=first", await ScrapeAsync(second, null));
        Assert.Contains(second.Host.Log, static line => line.Message.Contains("does not match", StringComparison.Ordinal));

        File.Move(nextKeyFile, keyFile, overwrite: true);
        await using var third = await ReloadAsync(second);

        Assert.Equal("CN=second", await ScrapeAsync(third, null));

        void Configure(FakeHostSetup setup) => (setup.Options["crt_file"], setup.Options["key_file"]) = (ServerFile, keyFile);

        async Task<ExporterFixture> ReloadAsync(ExporterFixture previous)
        {
            var state = await previous.Host.StopAsync(ShutdownReason.Reload);
            return await ExporterFixture.StartAsync(setup =>
            {
                Configure(setup);
                setup.State = state;
            });
        }
    }

    [Fact]
    public async Task Other_files_that_are_unusable_do_not_get_the_previous_certificate()
    {
        WriteServer("first");
        await File.WriteAllTextAsync(AuthorityFile, "", Token);
        await using var exporter = await ExporterFixture.StartAsync(setup => setup.Options["crt_file"] = ServerFile);

        await exporter.Host.SetOptionAsync("crt_file", AuthorityFile);

        await exporter.Host.UntilAsync(static host => host.Health.ContainsKey("PROMETHEUS_NOT_LISTENING"));
        Assert.Null(exporter.Host.PublishedUri);
    }

    [Fact]
    public async Task With_a_client_CA_only_its_clients_get_metrics()
    {
        using var authority = Issue("ca", null);
        using var impostor = Issue("ca", null);
        using var trusted = Issue("prometheus", authority);
        using var untrusted = Issue("prometheus", impostor);
        WriteServer("server");
        await File.WriteAllTextAsync(AuthorityFile, authority.ExportCertificatePem(), Token);
        await using var exporter = await ExporterFixture.StartAsync(setup =>
            (setup.Options["crt_file"], setup.Options["client_ca_file"]) = (ServerFile, AuthorityFile));

        Assert.Equal("CN=server", await ScrapeAsync(exporter, trusted));
        await Assert.ThrowsAsync<HttpRequestException>(() => ScrapeAsync(exporter, untrusted));
        await Assert.ThrowsAsync<HttpRequestException>(() => ScrapeAsync(exporter, null));
    }

    [Fact]
    public async Task An_intermediate_CA_admits_only_its_own_valid_clients_and_one_refusal_is_logged()
    {
        using var root = Issue("root", null);
        using var monitoring = Issue("monitoring", root, isAuthority: true);
        using var laptops = Issue("laptops", root, isAuthority: true);
        using var namesake = Issue("monitoring", root, isAuthority: true);
        using var trusted = Issue("prometheus", monitoring);
        using var laptop = Issue("laptop", laptops);
        using var wronglySigned = Issue("prometheus", namesake);
        using var expired = Issue("prometheus", monitoring, days: 0.5);
        using var onlyServer = Issue("prometheus", monitoring, usage: "1.3.6.1.5.5.7.3.1");
        WriteServer("server");
        await File.WriteAllTextAsync(AuthorityFile, monitoring.ExportCertificatePem(), Token);
        await using var exporter = await ExporterFixture.StartAsync(setup =>
            (setup.Options["crt_file"], setup.Options["client_ca_file"]) = (ServerFile, AuthorityFile));

        Assert.Equal("CN=server", await ScrapeAsync(exporter, trusted));
        foreach (var refused in (X509Certificate2?[])[laptop, wronglySigned, expired, onlyServer, null])
        {
            await Assert.ThrowsAsync<HttpRequestException>(() => ScrapeAsync(exporter, refused));
        }

        await exporter.Host.UntilAsync(static host => host.Log.Any(IsRefusal));
        var logged = Assert.Single(exporter.Host.Log, IsRefusal);
        Assert.Contains("has issued its certificate 'CN=laptop'", logged.Message, StringComparison.Ordinal);

        static bool IsRefusal(LoggedLine line) => line.Message.StartsWith("Refused the client", StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_client_loses_its_connection_when_its_CA_is_removed(bool isServerFileDamaged)
    {
        using var authority = Issue("ca", null);
        using var next = Issue("next", null);
        using var own = Issue("prometheus", authority);
        WriteServer("server");
        await File.WriteAllTextAsync(AuthorityFile, authority.ExportCertificatePem(), Token);
        await using var exporter = await ExporterFixture.StartAsync(setup =>
            (setup.Options["crt_file"], setup.Options["client_ca_file"]) = (ServerFile, AuthorityFile));
        using var client = CreateClient(own, static _ => { });
        var url = exporter.Host.PublishedUri + "metrics";
        await client.GetStringAsync(url, Token);

        if (isServerFileDamaged)
        {
            await File.WriteAllTextAsync(ServerFile, "", Token);
        }

        await File.WriteAllTextAsync(AuthorityFile, next.ExportCertificatePem(), Token);

        await Assert.ThrowsAsync<HttpRequestException>(async () =>
        {
            for (var entries = 1; entries < 10_000; entries++)
            {
                await exporter.Host.SetOptionAsync("healthcheck_history_max_entries", $"{entries}");
                await client.GetStringAsync(url, Token);
            }
        });
    }

    [Theory]
    [InlineData("missing.pem", "", "cannot read .*missing.pem")]
    [InlineData("server.pem", "empty.pem", "empty.pem has no PEM certificate")]
    [InlineData("", "server.pem", "client_ca_file needs TLS")]
    public async Task Unusable_files_never_fall_back_to_plain_HTTP(string server, string authority, string expected)
    {
        WriteServer("server");
        await File.WriteAllTextAsync(Path.Combine(_folder, "empty.pem"), "", Token);
        await using var host = await FakeModuleHost.StartAsync<PrometheusModule>(setup =>
        {
            (setup.Options["server_addr"], setup.Options["server_port"]) = ("127.0.0.1", "0");
            setup.Options["crt_file"] = server.Length > 0 ? Path.Combine(_folder, server) : "";
            setup.Options["client_ca_file"] = authority.Length > 0 ? Path.Combine(_folder, authority) : "";
        });

        await host.UntilAsync(static host => host.Health.ContainsKey("PROMETHEUS_NOT_LISTENING"));

        Assert.Null(host.PublishedUri);
        Assert.Matches(expected, host.Health["PROMETHEUS_NOT_LISTENING"].Summary);
    }

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    /// <summary>Returns the subject of the server's certificate.</summary>
    private static async Task<string?> ScrapeAsync(ExporterFixture exporter, X509Certificate2? own)
    {
        string? subject = null;
        using var client = CreateClient(own, shown => subject = shown);
        var page = await client.GetStringAsync(exporter.Host.PublishedUri + "metrics", Token);
        Assert.Contains("\nceph_health_status 0\n", page, StringComparison.Ordinal);
        return subject;
    }

    private static HttpClient CreateClient(X509Certificate2? own, Action<string> onServerSubject) => new(new SocketsHttpHandler
    {
        SslOptions =
        {
            // A selection from a list would withhold the certificates that are not meant for clients.
            ClientCertificateContext = own is null ? null : SslStreamCertificateContext.Create(own, null, offline: true),
            RemoteCertificateValidationCallback = (_, shown, _, _) =>
            {
                onServerSubject(shown?.Subject ?? "");
                return shown is not null;
            },
        },
    });

    private static X509Certificate2 Issue(
        string name, X509Certificate2? issuer, bool isAuthority = false, double days = 90, string? usage = null)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest($"CN={name}", key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(issuer is null || isAuthority, false, 0, true));
        if (usage is not null)
        {
            request.CertificateExtensions.Add(new X509EnhancedKeyUsageExtension([new Oid(usage)], critical: false));
        }

        if (issuer is null)
        {
            return request.CreateSelfSigned(Start, Start.AddDays(90));
        }

        using var issued = request.Create(issuer, Start, Start.AddDays(days), RandomNumberGenerator.GetBytes(8));
        return issued.CopyWithPrivateKey(key);
    }

    private void WriteServer(string name)
    {
        using var certificate = Issue(name, null);
        using var key = certificate.GetECDsaPrivateKey()!;
        File.WriteAllText(ServerFile, certificate.ExportCertificatePem() + "\n" + key.ExportPkcs8PrivateKeyPem());
    }
}
