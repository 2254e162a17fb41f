using System.Collections.Immutable;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json.Nodes;
using MgrPlatform.PluginSdk;
using MgrPlatform.TestKit;
using MgrPlatform.TestKit.Sdk;
using Store = System.Collections.Immutable.ImmutableDictionary<string, string>;

namespace MgrPlatform.Plugins.Rest.Tests;

/// <summary>Each start of the module stands for a manager that becomes active with the store that its predecessor has left.</summary>
public sealed class AuthorityTests
{
    private const string SampleKey = "ca/0123456789abcdef";

    private readonly SkippingTime _time = new();

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private static string Sample => File.ReadAllText(RepositoryFolder.File("tests/assets/rest/authority-format-1.json"));

    [Fact]
    public async Task The_first_file_stays_valid_for_another_manager_and_after_a_renewal()
    {
        var (first, trusted) = await RunAsync([]);
        var (second, _) = await RunAsync(first, "127.0.0.3");
        _time.SkippedDays += 700;

        await using var rest = await StartAsync(second, "127.0.0.4");

        _time.SkippedDays += 200; // The first certificate has expired.
        await ConnectAsync(rest, "127.0.0.4", trusted);
        await ConnectAsync(rest, "127.0.0.4", first["crt"]);
        Assert.Equal((trusted, first["key"]), (await ShowAsync(rest), rest.Host.Store["key"]));
        await Assert.ThrowsAsync<AuthenticationException>(() => ConnectAsync(rest, "other.example.com", trusted));
    }

    [Fact]
    public async Task A_running_server_renews_its_certificate_and_follows_the_names_of_the_service()
    {
        await using var rest = await StartAsync([]);
        var (trusted, first, own) = (await ShowAsync(rest), rest.Host.Store["crt"], rest.Host.PublishedUri);
        _time.SkippedDays += 700;
        await AdvanceUntilAsync(() => rest.Host.Store["crt"] != first);

        await rest.Host.SetOptionAsync("server_names", "API.example.com, 192.0.2.9,*");
        await rest.Host.SetOptionAsync("public_url", "https://ceph.example.com");

        await rest.Host.UntilAsync(static host => host.PublishedUri == "https://ceph.example.com/");
        await AdvanceUntilAsync(async () => await Record.ExceptionAsync(() => ConnectAsync(rest, "ceph.example.com", trusted)) is null);
        await ConnectAsync(rest, "api.example.com", trusted);
        await ConnectAsync(rest, "192.0.2.9", trusted);
        AssertLogged(rest, "'*' in mgr/rest/server_names is ignored");

        await rest.Host.SetOptionAsync("public_url", "https://ada:secret@ceph.example.com");
        await rest.Host.UntilAsync(host => host.PublishedUri == own);
        AssertLogged(rest, "mgr/rest/public_url is ignored");
        Assert.StartsWith("mgr/rest/public_url is ignored", rest.Host.Health["REST_OPTION_IGNORED"].Summary, StringComparison.Ordinal);
        Assert.DoesNotContain(rest.Host.Log, static line => line.Message.Contains("secret", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_name_with_a_final_dot_is_valid_without_it()
    {
        await using var rest = await StartAsync([], change: static setup => setup.Options["server_names"] = "api.example.com.");

        Assert.Contains("api.example.com", DnsNamesOf(rest.Host.Store["crt"]));
        Assert.DoesNotContain(DnsNamesOf(rest.Host.Store["crt"]), static name => name.EndsWith('.'));
    }

    [Fact]
    public async Task A_stored_certificate_with_a_final_dot_is_issued_again()
    {
        var (first, trusted) = await RunAsync(Store.Empty.Add(SampleKey, Sample));
        var record = JsonNode.Parse(Sample)!;
        using var issuer = X509Certificate2.CreateFromPem($"{record["certificate"]}", $"{record["key"]}");
        using var current = X509Certificate2.CreateFromPem(first["crt"]);
        var request = new CertificateRequest(current.SubjectName, current.PublicKey, HashAlgorithmName.SHA256);
        var names = new SubjectAlternativeNameBuilder();
        DnsNamesOf(first["crt"]).Append("api.example.com.").ToList().ForEach(names.AddDnsName);
        names.AddIpAddress(IPAddress.Loopback);
        names.AddIpAddress(IPAddress.IPv6Loopback);
        request.CertificateExtensions.Add(names.Build());
        using var dotted = request.Create(issuer, _time.GetUtcNow(), current.NotAfter, [1]);

        var (store, printed) = await RunAsync(first.SetItem("crt", $"{dotted.ExportCertificatePem()}\n{trusted}"));

        Assert.Contains("api.example.com", DnsNamesOf(store["crt"]));
        Assert.Equal(trusted, printed);
    }

    [Fact]
    public async Task The_file_from_a_time_when_the_clock_was_ahead_works_after_its_correction()
    {
        _time.SkippedDays = 30;
        var (first, trusted) = await RunAsync([]);
        _time.SkippedDays = 0;

        await using var rest = await StartAsync(first);

        await ConnectAsync(rest, "localhost", trusted);
    }

    [Fact]
    public async Task A_stored_CA_that_is_not_valid_yet_gets_an_earlier_start_and_keeps_its_key()
    {
        var (first, trusted) = await RunAsync(Store.Empty.Add(SampleKey, Sample));
        using var sample = X509Certificate2.CreateFromPem(trusted);
        _time.SkippedDays = (sample.NotBefore.ToUniversalTime() - _time.GetUtcNow().UtcDateTime).Days - 30;

        await using var rest = await StartAsync(first);

        await ConnectAsync(rest, "localhost", await ShowAsync(rest));
        AssertLogged(rest, "The CA's certificate was not valid before");
        _time.SkippedDays += 60;
        await ConnectAsync(rest, "localhost", trusted);
    }

    [Fact]
    public async Task A_self_signed_certificate_is_kept_until_the_switch_and_the_printed_file_works_on_both_sides()
    {
        var old = SelfSigned();
        await using var rest = await StartAsync(old, change: static setup => setup.Options["server_names"] = "api.example.com");
        var trusted = await ShowAsync(rest);
        Assert.Equal(old["crt"], rest.Host.Store["crt"]);
        await ConnectAsync(rest, "127.0.0.1", old["crt"]);
        await ConnectAsync(rest, "127.0.0.1", trusted);
        AssertLogged(rest, "The certificate lacks api.example.com");

        Assert.True((await rest.Host.CommandAsync("rest cert use-ca")).IsSuccess);

        await AdvanceUntilAsync(async () => await Record.ExceptionAsync(() => ConnectAsync(rest, "api.example.com", trusted)) is null);
        Assert.Equal(old["key"], rest.Host.Store["key"]);
        Assert.Equal("the CA is already in use", (await rest.Host.CommandAsync("rest cert use-ca")).Status);
    }

    [Theory]
    [InlineData(700, "127.0.0.1", false)]
    [InlineData(800, "127.0.0.1", true)]
    [InlineData(0, "127.0.0.3", true)]
    public async Task Without_the_switch_a_renewal_is_self_signed_and_keeps_the_key(int days, string address, bool isRenewed)
    {
        var old = SelfSigned();
        _time.SkippedDays += days;

        var (store, _) = await RunAsync(old, address);

        using var certificate = X509Certificate2.CreateFromPem(store["crt"], old["key"]);
        Assert.Equal((isRenewed, certificate.Subject), (store["crt"] != old["crt"], certificate.Issuer));
        Assert.True(certificate.MatchesHostname(address) && certificate.MatchesHostname("127.0.0.1"));
    }

    [Fact]
    public async Task The_CA_survives_a_manager_that_stores_a_self_signed_certificate()
    {
        var (first, trusted) = await RunAsync([]);
        var old = SelfSigned();
        await using var rest = await StartAsync(first.SetItems(old));
        await ConnectAsync(rest, "127.0.0.1", old["crt"]);

        await rest.Host.CommandAsync("rest cert use-ca");

        Assert.Equal(trusted, await ShowAsync(rest));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(2)]
    public async Task The_late_write_of_a_replaced_manager_does_not_change_what_clients_trust(int writesInTime)
    {
        List<string> order = [];
        var (replaced, _) = await RunAsync([], change: setup => setup.BeforeStoreWrite = key =>
        {
            order.Add(key);
            return Task.CompletedTask;
        });
        var writes = order.Where(static key => key != "auth").Select(key => KeyValuePair.Create(key, replaced[key])).ToList();
        Assert.Equal(3, writes.Count);
        _time.Timers.Advance(TimeSpan.FromSeconds(5));
        var (successor, trusted) = await RunAsync(writes.Take(writesInTime).ToImmutableDictionary());

        await using var rest = await StartAsync(successor.SetItems([writes[writesInTime]]), "127.0.0.3");

        await ConnectAsync(rest, "127.0.0.3", trusted);
    }

    [Fact]
    public async Task The_certificate_and_its_key_are_stored_together_and_after_the_CA()
    {
        var beforeKey = Store.Empty;
        var (replaced, _) = await RunAsync([], change: setup => setup.BeforeStoreWrite = key =>
        {
            beforeKey = key == "key" ? setup.Store.ToImmutableDictionary() : beforeKey;
            return Task.CompletedTask;
        });
        Assert.DoesNotContain("crt", beforeKey.Keys);
        var (successor, trusted) = await RunAsync(beforeKey);

        // ceph-mon has accepted the transaction of the replaced manager late.
        await using var rest = await StartAsync(successor.SetItem("crt", replaced["crt"]).SetItem("key", replaced["key"]));

        await ConnectAsync(rest, "127.0.0.1", trusted);
    }

    [Theory]
    [InlineData("crt", false)]
    [InlineData("key", true)]
    public async Task Removing_the_certificate_revokes_the_CA_and_removing_the_key_does_not(string removed, bool staysTrusted)
    {
        var (first, trusted) = await RunAsync([]);

        await using var rest = await StartAsync(first.Remove(removed));

        Assert.NotEqual(first["key"], rest.Host.Store["key"]);
        Assert.Equal(staysTrusted, await Record.ExceptionAsync(() => ConnectAsync(rest, "localhost", trusted)) is null);
        Assert.Single(rest.Host.Store.Keys, static key => key.StartsWith("ca/", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_stored_CA_of_format_1_is_used()
    {
        var (_, trusted) = await RunAsync(Store.Empty.Add(SampleKey, Sample));

        Assert.Equal($"{JsonNode.Parse(Sample)!["certificate"]}\n", trusted);
    }

    [Theory]
    [InlineData("\"format\":1", "\"format\":2")]
    [InlineData("{", "[")]
    [InlineData("PRIVATE", "PUBLIC")]
    public async Task An_unreadable_CA_is_reported_and_not_replaced(string part, string damage)
    {
        var (first, trusted) = await RunAsync(Store.Empty.Add(SampleKey, Sample));
        var damaged = first.SetItem(SampleKey, Sample.Replace(part, damage, StringComparison.Ordinal));
        _time.SkippedDays += 700;

        await using var rest = await StartAsync(damaged);

        await ConnectAsync(rest, "localhost", trusted);
        Assert.Equal(damaged, rest.Host.Store.ToImmutableDictionary());
        AssertLogged(rest, $"Cannot renew the certificate: its CA in mgr/rest/{SampleKey}");
    }

    [Fact]
    public async Task A_renewal_during_a_monitor_outage_writes_once_and_does_not_keep_the_server_from_starting()
    {
        var (first, trusted) = await RunAsync([]);
        var (monitors, writes) = (new TaskCompletionSource(), 0);
        _time.SkippedDays += 700;

        var starting = StartAsync(first, change: setup => setup.BeforeStoreWrite = _ =>
        {
            Interlocked.Increment(ref writes);
            return monitors.Task;
        });
        await AdvanceUntilAsync(() => starting.IsCompleted);
        await using var rest = await starting;
        await ConnectAsync(rest, "localhost", trusted);
        var showing = ShowAsync(rest);
        await AdvanceUntilAsync(() => showing.IsCompleted);
        Assert.Equal(trusted, await showing);
        AssertLogged(rest, "Cannot renew the certificate: the monitors have not stored it yet");

        monitors.SetResult();
        await rest.Host.UntilAsync(host => host.Store["crt"] != first["crt"]);
        Assert.Equal(1, writes);
    }

    [Fact]
    public async Task No_private_key_is_logged_or_printed_and_only_an_administrator_can_switch()
    {
        await using var rest = await StartAsync(SelfSigned());
        CommandReply[] replies =
        [
            await rest.Host.CommandAsync("rest cert show"),
            await rest.Host.CommandAsync("rest cert use-ca"),
            await rest.Host.CommandAsync("rest cert show"),
        ];

        var shown = string.Join('\n', [
            .. replies.Select(static reply => reply.Output + reply.Status), .. rest.Host.Log.Select(static line => line.Message),
            rest.Host.Store["crt"]]);
        Assert.DoesNotContain("PRIVATE", shown, StringComparison.Ordinal);
        var command = rest.Host.Declarations["commands"]!.AsArray()
            .Single(static one => $"{one}".Contains("use-ca\"", StringComparison.Ordinal));
        Assert.Equal("*", $"{command!["perm"]}");
    }

    [Fact]
    public async Task Without_a_generated_certificate_the_commands_fail()
    {
        await using var rest = await RestFixture.StartAsync(withKey: false);

        Assert.Equal(-ErrorCode.Invalid, (await rest.Host.CommandAsync("rest cert show")).Code);
        Assert.Equal(-ErrorCode.Invalid, (await rest.Host.CommandAsync("rest cert use-ca")).Code);
        Assert.False(rest.Host.Store.ContainsKey("crt"));
    }

    [Theory]
    [InlineData("GET", "/healthz", HttpStatusCode.OK)]
    [InlineData("HEAD", "/healthz", HttpStatusCode.OK)]
    [InlineData("POST", "/healthz", HttpStatusCode.Unauthorized)]
    [InlineData("GET", "/healthz/detail", HttpStatusCode.Unauthorized)]
    public async Task The_health_path_needs_no_key_and_has_no_content(string method, string path, HttpStatusCode expected)
    {
        await using var rest = await RestFixture.StartAsync(withKey: false);
        using var request = new HttpRequestMessage(new HttpMethod(method), path);

        using var response = await rest.Client.SendAsync(request, Token);

        Assert.Equal((expected, expected == HttpStatusCode.OK), (response.StatusCode, response.Content.Headers.ContentLength == 0));
    }

    private static void AssertLogged(RestFixture rest, string start) =>
        Assert.Contains(rest.Host.Log, line => line.Message.StartsWith(start, StringComparison.Ordinal));

    private static List<string> DnsNamesOf(string pem)
    {
        using var certificate = X509Certificate2.CreateFromPem(pem);
        return [.. certificate.Extensions.OfType<X509SubjectAlternativeNameExtension>().Single().EnumerateDnsNames()];
    }

    private static async Task<string> ShowAsync(RestFixture rest) => (await rest.Host.CommandAsync("rest cert show")).Output;

    /// <summary>What 0.10.0 stores.</summary>
    private Store SelfSigned()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=node1,O=MgrPlatform", key, HashAlgorithmName.SHA256);
        var names = new SubjectAlternativeNameBuilder();
        names.AddIpAddress(IPAddress.Loopback);
        request.CertificateExtensions.Add(names.Build());
        using var certificate = request.CreateSelfSigned(_time.GetUtcNow().AddDays(-1), _time.GetUtcNow().AddDays(820));
        return Store.Empty.Add("crt", certificate.ExportCertificatePem()).Add("key", key.ExportPkcs8PrivateKeyPem());
    }

    private Task<RestFixture> StartAsync(Store store, string address = "127.0.0.1", Action<FakeHostSetup>? change = null) =>
        RestFixture.StartAsync(
            setup =>
            {
                (setup.Time, setup.Options["ssl"], setup.Options["server_addr"]) = (_time, "true", address);
                store.ToList().ForEach(setup.Store.Add);
                change?.Invoke(setup);
            },
            withKey: false);

    private async Task<(Store Store, string Trusted)> RunAsync(
        Store store, string address = "127.0.0.1", Action<FakeHostSetup>? change = null)
    {
        await using var rest = await StartAsync(store, address, change);
        return (rest.Host.Store.ToImmutableDictionary(), await ShowAsync(rest));
    }

    private async Task ConnectAsync(RestFixture rest, string name, string trusted)
    {
        var policy = new X509ChainPolicy
        {
            TrustMode = X509ChainTrustMode.CustomRootTrust,
            RevocationMode = X509RevocationMode.NoCheck,
            VerificationTime = _time.GetUtcNow().LocalDateTime,
            VerificationTimeIgnored = false,
        };
        policy.CustomTrustStore.ImportFromPem(trusted);
        using var client = new TcpClient(rest.Client.BaseAddress!.Host, rest.Client.BaseAddress.Port);
        await using var tls = new SslStream(client.GetStream());
        await tls.AuthenticateAsClientAsync(new() { TargetHost = name, CertificateChainPolicy = policy, AllowTlsResume = false }, Token);
    }

    private Task<bool> AdvanceUntilAsync(Func<bool> condition) => AdvanceUntilAsync(() => Task.FromResult(condition()));

    private Task<bool> AdvanceUntilAsync(Func<Task<bool>> condition) => Eventually.SeeAsync(
        () =>
        {
            _time.Timers.Advance(TimeSpan.FromSeconds(5));
            return condition();
        },
        static isMet => isMet,
        "the module has looked at its certificate",
        Token);

    /// <summary>Skips days without firing the module's periodic timers millions of times.</summary>
    private sealed class SkippingTime : TimeProvider
    {
        public ManualTimeProvider Timers { get; } = new(DateTimeOffset.UtcNow);

        public int SkippedDays { get; set; }

        public override DateTimeOffset GetUtcNow() => Timers.GetUtcNow().AddDays(SkippedDays);

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
            Timers.CreateTimer(callback, state, dueTime, period);
    }
}
