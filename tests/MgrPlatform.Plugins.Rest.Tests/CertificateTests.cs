using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using MgrPlatform.TestKit;
using MgrPlatform.TestKit.Sdk;

namespace MgrPlatform.Plugins.Rest.Tests;

public sealed class CertificateTests : IDisposable
{
    private static readonly DateTimeOffset Start = DateTimeOffset.UtcNow.AddDays(-1);

    private readonly string _folder = Directory.CreateTempSubdirectory("mgrp-rest-").FullName;
    private readonly ManualTimeProvider _time = new();
    private readonly X509Certificate2 _root = Issue("root", null, isAuthority: true);
    private readonly X509Certificate2 _intermediate;

    public CertificateTests() => _intermediate = Issue("intermediate", _root, isAuthority: true);

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private string CertificateFile => Path.Combine(_folder, "crt.pem");

    private string KeyFile => Path.Combine(_folder, "key.pem");

    [Theory]
    [InlineData("leaf intermediate", "key")]
    [InlineData("intermediate leaf", "key")]
    [InlineData("key leaf intermediate", null)]
    [InlineData("leaf intermediate key", null)]
    public async Task The_whole_chain_is_sent_however_the_files_are_arranged(string certificateParts, string? keyParts)
    {
        WriteFiles("first", certificateParts);

        await using var rest = await StartAsync(keyParts is null ? "" : KeyFile);

        Assert.Equal(["CN=first", "CN=intermediate"], await ChainAsync(rest.Host));
    }

    [Fact]
    public async Task A_renewed_certificate_is_used_without_closing_connections_and_a_half_written_one_is_not()
    {
        WriteFiles("first");
        await using var rest = await StartAsync(KeyFile);
        using var events = new StreamReader(await rest.Client.GetStreamAsync("/api/v2/events", Token));

        await File.WriteAllTextAsync(KeyFile, KeyOf(_root), Token);
        await AdvanceUntilAsync(() => Task.FromResult(rest.Host.Log.Any(static line =>
            line.Message.StartsWith("Keeping the current certificate", StringComparison.Ordinal))));
        Assert.Equal("CN=first", (await ChainAsync(rest.Host))[0]);
        WriteFiles("second");
        await AdvanceUntilAsync(async () => (await ChainAsync(rest.Host))[0] == "CN=second");

        await rest.Host.NotifyAsync(PluginSdk.NotifyType.Health);
        while (await events.ReadLineAsync(Token) is var line and not "event: health")
        {
            Assert.NotNull(line);
        }
    }

    [Fact]
    public async Task A_certificate_file_that_appears_later_is_used()
    {
        await using var host = await FakeModuleHost.StartAsync<RestModule>(setup =>
            (setup.Time, setup.Options["server_port"], setup.Options["crt_file"]) = (_time, "0", CertificateFile));
        await host.UntilAsync(static host => host.Health.ContainsKey("REST_NOT_LISTENING"));

        WriteFiles("late", "key leaf");

        await AdvanceUntilAsync(() => Task.FromResult(host.PublishedUri is not null && host.Health.IsEmpty));
        Assert.Equal(["CN=late"], await ChainAsync(host));
    }

    [Fact]
    public async Task The_generated_certificate_lasts_at_most_825_days_and_names_every_manager()
    {
        var store = await GenerateAsync(static setup =>
        {
            setup.Options["server_addr"] = "127.0.0.2";
            setup.Options["y/server_addr"] = "192.0.2.7";
            setup.Servers = """[{"hostname": "node2", "services": [{"type": "mgr", "id": "y"}]}, {"hostname": "node3", "services": []}]""";
        });

        using var certificate = X509Certificate2.CreateFromPem(store["crt"]);
        Assert.InRange((certificate.NotAfter - certificate.NotBefore).TotalDays, 365, 825);
        Assert.All(["localhost", "127.0.0.2", "node2", "192.0.2.7"], name => Assert.True(certificate.MatchesHostname(name), name));
        Assert.False(certificate.MatchesHostname("node3"));
    }

    [Fact]
    public async Task A_manager_at_a_new_address_adds_it_and_keeps_the_key_and_the_other_names()
    {
        var first = await GenerateAsync(static setup => setup.Options["server_addr"] = "127.0.0.2");

        var second = await GenerateAsync(static setup => setup.Options["server_addr"] = "127.0.0.3", first);

        using var certificate = X509Certificate2.CreateFromPem(second["crt"]);
        Assert.True(certificate.MatchesHostname("127.0.0.2") && certificate.MatchesHostname("127.0.0.3"));
        Assert.Equal(first["key"], second["key"]);
    }

    [Fact]
    public async Task The_generated_certificate_is_renewed_before_it_expires()
    {
        var first = await GenerateAsync(setup => setup.Time = _time);
        _time.Advance(TimeSpan.FromDays(800));

        var second = await GenerateAsync(setup => setup.Time = _time, first);

        using var certificate = X509Certificate2.CreateFromPem(second["crt"]);
        Assert.InRange((certificate.NotAfter - _time.GetUtcNow()).TotalDays, 365, 825);
    }

    public void Dispose()
    {
        _root.Dispose();
        _intermediate.Dispose();
        Directory.Delete(_folder, recursive: true);
    }

    private static async Task<IDictionary<string, string>> GenerateAsync(
        Action<FakeHostSetup> change, IDictionary<string, string>? store = null)
    {
        FakeHostSetup? used = null;
        await using var rest = await RestFixture.StartAsync(setup =>
        {
            setup.Options["ssl"] = "true";
            store?.ToList().ForEach(setup.Store.Add);
            change(used = setup);
        }, withKey: false);
        return used!.Store;
    }

    private static X509Certificate2 Issue(string name, X509Certificate2? issuer, bool isAuthority)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest($"CN={name}", key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(isAuthority, false, 0, true));
        if (issuer is null)
        {
            return request.CreateSelfSigned(Start, Start.AddDays(90));
        }

        using var issued = request.Create(issuer, Start, Start.AddDays(90), RandomNumberGenerator.GetBytes(8));
        return issued.CopyWithPrivateKey(key);
    }

    private static string KeyOf(X509Certificate2 certificate)
    {
        using var key = certificate.GetECDsaPrivateKey()!;
        return key.ExportPkcs8PrivateKeyPem();
    }

    /// <summary>The subjects of the certificates that the server sends.</summary>
    private static async Task<List<string>> ChainAsync(FakeModuleHost<RestModule> host)
    {
        var uri = new Uri(host.PublishedUri!);
        List<string> subjects = [];
        using var client = new TcpClient(uri.Host, uri.Port);
        await using var tls = new SslStream(client.GetStream(), false, (_, certificate, chain, _) =>
        {
            subjects.AddRange(chain!.ChainElements.Select(static element => element.Certificate.Subject));
            return certificate is not null;
        });
        await tls.AuthenticateAsClientAsync("localhost");
        return subjects;
    }

    private async Task AdvanceUntilAsync(Func<Task<bool>> condition)
    {
        using var limit = new CancellationTokenSource(TimeSpan.FromSeconds(30));
        while (!await condition())
        {
            limit.Token.ThrowIfCancellationRequested();
            _time.Advance(TimeSpan.FromSeconds(1));
            await Task.Yield();
        }
    }

    private Task<RestFixture> StartAsync(string keyFile) => RestFixture.StartAsync(setup =>
    {
        (setup.Options["ssl"], setup.Options["crt_file"], setup.Options["key_file"]) = ("true", CertificateFile, keyFile);
        setup.Time = _time;
    });

    private void WriteFiles(string name, string parts = "leaf intermediate")
    {
        using var leaf = Issue(name, _intermediate, isAuthority: false);
        File.WriteAllText(KeyFile, KeyOf(leaf));
        File.WriteAllLines(CertificateFile, parts.Split(' ').Select(part => part switch
        {
            "leaf" => leaf.ExportCertificatePem(),
            "intermediate" => _intermediate.ExportCertificatePem(),
            _ => KeyOf(leaf),
        }));
    }
}
