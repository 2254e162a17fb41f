using System.Net;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json;
using System.Text.Json.Nodes;
using MgrPlatform.Integration.Tests.Kit;
using MgrPlatform.TestKit;
using MgrPlatform.TestKit.Processes;

namespace MgrPlatform.Integration.Tests.Bundled;

/// <summary>The rest plugin in the real host, asked over HTTPS.</summary>
public sealed class RestTests
{
    // Below the ephemeral ports: another process's connection could get one of those before the module listens, or during its reload.
    private const int FirstPort = 26900;
    private const int PortCount = 100;

    [Fact]
    public async Task The_module_serves_HTTPS_only_with_a_key_and_survives_a_reload()
    {
        await using var cluster = await InProcessCluster.StartAsync();
        var address = await MoveToFreePortAsync(cluster);
        Assert.Equal("https", address.Scheme);
        var key = (await cluster.AskAsync("auth_key_create ada")).Trim();
        using var client = await ClientAsync(cluster, address, key);
        using var stranger = await ClientAsync(cluster, address, "wrong");

        var osds = await GetAsync(client, "/api/v2/cluster/osd");
        Assert.Equal([0, 1, 2], osds.EnumerateArray().Select(osd => osd.GetProperty("id").GetInt32()));
        Assert.Equal(HttpStatusCode.Unauthorized, await StatusAsync(stranger, "/api/v2/cluster/osd"));

        // The first report of a metadata server may arrive between the two requests.
        await Eventually.SeeAsync(
            async () => (Http: await GetAsync(client, "/api/v2/command/fs/status"), Direct: await cluster.JsonAsync("fs status")),
            static both => JsonNode.DeepEquals(both.Direct, JsonNode.Parse(both.Http.GetProperty("output").GetRawText())),
            "'fs status' has the same output over HTTPS",
            TestContext.Current.CancellationToken);
        var modules = await GetAsync(client, "/api/v2/command/module/ls");
        Assert.Contains(modules.GetProperty("output").EnumerateArray(), module => module.GetProperty("name").GetString() == "rest");

        await AssertManagerCommandsWorkAsync(cluster, address);
        await AssertOnlyAdministratorsGrantAccessAsync(cluster, client);
        await AssertMonitorCommandsAreValidatedAsync(client);

        await cluster.AskAsync("module reload rest");
        await cluster.UntilTextAsync("module logs rest", "run 1 exited"); // Until then the old code may respond.
        osds = await Eventually.SeeAsync(() => GetAsync(client, "/api/v2/cluster/osd"), reply => reply.ValueKind == JsonValueKind.Array,
            "the reloaded module answers on the same port", TestContext.Current.CancellationToken);
        Assert.Equal(3, osds.GetArrayLength());
        Assert.Equal(address, await UntilServiceAsync(cluster, address.Port));

        await cluster.AskAsync("auth_key_delete ada");
        await Eventually.SeeAsync(
            () => StatusAsync(client, "/api/v2/cluster/osd"), status => status == HttpStatusCode.Unauthorized, "the key works no more",
            TestContext.Current.CancellationToken);
    }

    [Fact]
    [Trait("matrix", "full")]
    public async Task A_disabled_module_stops_listening_and_its_service_is_removed()
    {
        await using var cluster = await InProcessCluster.StartAsync();
        var address = await MoveToFreePortAsync(cluster);

        await cluster.AskAsync("mgr module disable rest");

        await cluster.UntilNotTextAsync("mgr services", "rest");
        using var client = await ClientAsync(cluster, address, "any");
        await Assert.ThrowsAsync<HttpRequestException>(() => client.GetAsync("/api/v2", TestContext.Current.CancellationToken));
    }

    private static async Task AssertManagerCommandsWorkAsync(InProcessCluster cluster, Uri address)
    {
        var key = (await cluster.AskAsync("auth_key_create guest --read-only")).Trim();
        using var guest = await ClientAsync(cluster, address, key, "guest");

        // 'webhook ls' is not on the allow list: it passes because the manager reports that its module has a manifest.
        foreach (var prefix in (string[])["pg stat", "service dump", "webhook ls"])
        {
            var result = await GetAsync(guest, $"/api/v2/cluster/command?prefix={prefix}");
            Assert.NotEqual(JsonValueKind.Null, result.GetProperty("output").ValueKind);
        }
    }

    private static async Task AssertMonitorCommandsAreValidatedAsync(HttpClient fullKey)
    {
        var token = TestContext.Current.CancellationToken;
        foreach (var (weight, isValid) in new[] { ("&weight=1.5", false), ("", false), ("&weight=1", true) })
        {
            using var response = await fullKey.PostAsync($"/api/v2/cluster/command?prefix=osd+reweight&id=osd.1{weight}", null, token);
            var body = await response.Content.ReadAsStringAsync(token);
            Assert.Equal(isValid ? HttpStatusCode.OK : HttpStatusCode.BadRequest, response.StatusCode);
            Assert.Equal(!isValid, body.Contains("the argument", StringComparison.Ordinal));
        }

        using var noOsds = new StringContent("""{"prefix": "osd in", "ids": []}""", null, "application/json");
        using var nothingDone = await fullKey.PostAsync("/api/v2/cluster/command", noOsds, token);
        Assert.Equal(HttpStatusCode.OK, nothingDone.StatusCode);
    }

    private static async Task AssertOnlyAdministratorsGrantAccessAsync(InProcessCluster cluster, HttpClient fullKey)
    {
        var keyring = Path.Combine(cluster.Folder, "writer.keyring");
        var created = await cluster.MgrpCephAsync(
            "auth", "get-or-create", "client.writer", "mon", "allow r", "mgr", "allow rw", "-o", keyring);
        Assert.Equal(0, created.ExitCode);

        var refused = await cluster.MgrpCephAsync("-n", "client.writer", "-k", keyring, "auth_key_create", "stolen");
        using var own = await fullKey.PostAsync(
            "/api/v2/command/auth_key_create?key_name=bob", null, TestContext.Current.CancellationToken);

        Assert.Equal(13, refused.ExitCode);
        Assert.Equal(HttpStatusCode.OK, own.StatusCode);
        Assert.Equal(["ada", "bob", "guest"], (await cluster.JsonAsync("auth_key_list")).AsObject().Select(key => key.Key));
    }

    private static async Task<Uri> MoveToFreePortAsync(InProcessCluster cluster)
    {
        var port = FreePorts.Some(1, FirstPort, PortCount, [])[0];
        await cluster.SetOptionAsync("rest", "server_port", port);
        return await UntilServiceAsync(cluster, port);
    }

    /// <summary>The module announces its address after it listens, and after the address of the console.</summary>
    private static async Task<Uri> UntilServiceAsync(InProcessCluster cluster, int port) => new(await Eventually.SeeAsync(
        async () => $"{(await cluster.JsonAsync("mgr services"))["rest"]}",
        address => address.EndsWith($":{port}/", StringComparison.Ordinal),
        $"the service rest has port {port}",
        TestContext.Current.CancellationToken));

    private static async Task<HttpClient> ClientAsync(InProcessCluster cluster, Uri address, string key, string name = "ada")
    {
        // Nobody has signed the certificate that was generated: the client trusts just the one in the module's store.
        var trusted = X509Certificate2.CreateFromPem(await cluster.AskAsync("config-key get mgr/rest/crt"));
        var client = new HttpClient(new SocketsHttpHandler
        {
            SslOptions =
            {
                RemoteCertificateValidationCallback = (_, shown, _, _) => trusted.RawDataMemory.Span.SequenceEqual(shown!.GetRawCertData()),
            },
        })
        {
            BaseAddress = address,
        };
        client.DefaultRequestHeaders.Add("Authorization", $"Bearer {name}:{key}");
        return client;
    }

    /// <summary>Null while nobody listens: between the old code's port and the new code's is a moment.</summary>
    private static async Task<HttpStatusCode?> StatusAsync(HttpClient client, string path)
    {
        try
        {
            using var reply = await client.GetAsync(path, TestContext.Current.CancellationToken);
            return reply.StatusCode;
        }
        catch (HttpRequestException)
        {
            return null;
        }
    }

    /// <summary>The answer's JSON; undefined while nobody listens.</summary>
    private static async Task<JsonElement> GetAsync(HttpClient client, string path)
    {
        try
        {
            using var reply = await client.GetAsync(path, TestContext.Current.CancellationToken);
            var text = await reply.Content.ReadAsStringAsync(TestContext.Current.CancellationToken);
            Assert.True(reply.IsSuccessStatusCode, $"{path}: {reply.StatusCode} {text}");
            return JsonElement.Parse(text);
        }
        catch (HttpRequestException)
        {
            return default;
        }
    }
}
