using System.Net;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json.Nodes;
using MgrPlatform.Integration.Tests.Kit;
using MgrPlatform.TestKit;
using MgrPlatform.TestKit.Hosting;

namespace MgrPlatform.Integration.Tests.Bundled;

/// <summary>A sandboxed module's routes and metrics, through the bundled rest and prometheus.</summary>
public sealed class ModuleRouteTests
{
    private const int Upgrades = 20;

    private const string Code = """
        import time
        from mgr_module import MgrModule
        from mgrp import Counter, route

        class Module(MgrModule):
            calls = Counter('calls_total', 'Calls', labels=['method'])

            @route('GET', '/echo/{word}')
            def read(self, request):
                return self.answer(request)

            @route('POST', '/echo/{word}')
            def write(self, request):
                return self.answer(request)

            @route('GET', '/large')
            def large(self):
                return bytes(8 << 20)

            def answer(self, request):
                time.sleep(0.02)  # So that every upgrade meets a request in progress.
                self.calls.labels(method=request.method).inc()
                return {'version': VERSION, 'word': request.params['word'], 'headers': sorted(request.headers)}
        """;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    [Trait("matrix", "full")]
    public async Task A_route_that_is_polled_through_twenty_upgrades_fails_no_request()
    {
        await using var cluster = await InProcessCluster.StartAsync();
        await cluster.AskAsync("config set mgr mgr/prometheus/server_port 0 --force");
        await cluster.AskAsync("config set mgr mgr/prometheus/server_addr 127.0.0.1 --force");
        await cluster.EnableAsync("prometheus");
        await DeployAsync(cluster, 0, "install");
        var services = JsonNode.Parse((await cluster.UntilAsync(
            "mgr services", static result => result.OutputText.Contains("prometheus", StringComparison.Ordinal)
                && result.OutputText.Contains("\"rest\"", StringComparison.Ordinal), "both listen")).OutputText)!;
        using var client = await ClientAsync(cluster, new Uri($"{services["rest"]}api/v2/module/echo/routes/"));
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(Token);

        HttpMethod[] methods = [HttpMethod.Get, HttpMethod.Get, HttpMethod.Get, HttpMethod.Post];

        // An upgrade can be faster than the TLS handshakes, so each poller gets its first response before one starts.
        var first = await Task.WhenAll(methods.Select(method => PollAsync(client, method, new CancellationToken(canceled: true))));
        var pollers = Task.WhenAll(methods.Select(method => PollAsync(client, method, ending.Token)));
        for (var version = 1; version <= Upgrades && !pollers.IsCompleted; version++)
        {
            await DeployAsync(cluster, version, "upgrade", "echo", "--watch", "0");
        }

        await ending.CancelAsync();
        var seen = first.Zip(await pollers, static (before, during) => before.Concat(during).ToList()).ToList();

        TestContext.Current.SendDiagnosticMessage($"{seen.Sum(static versions => versions.Count)} requests");
        Assert.All(seen, static versions => Assert.Equal(Enumerable.Range(0, Upgrades + 1), versions.Distinct()));
        Assert.All(seen, static versions => Assert.Equal(versions.Order(), versions));
        using var scraper = new HttpClient();
        await Eventually.SeeAsync(
            () => scraper.GetStringAsync(new Uri($"{services["prometheus"]}metrics"), Token),
            static page => page.Contains("\nceph_module_echo_calls_total{method=\"POST\"} ", StringComparison.Ordinal),
            "the module's counter is exported", Token);
    }

    [Fact]
    [Trait("matrix", "full")]
    public async Task Many_large_responses_that_nobody_reads_do_not_bring_rest_down()
    {
        await using var cluster = await InProcessCluster.StartAsync();
        await DeployAsync(cluster, 0, "install");
        var services = JsonNode.Parse((await cluster.UntilTextAsync("mgr services", "\"rest\"")).OutputText)!;
        using var client = await ClientAsync(cluster, new Uri($"{services["rest"]}api/v2/module/echo/routes/"));

        // Together they exceed the 512 MiB that may wait for one key. Sent all at once, they would time out in the module's queue.
        List<HttpResponseMessage> responses = [];
        while (responses.Count < 80)
        {
            responses.Add(await client.GetAsync("large", HttpCompletionOption.ResponseHeadersRead, Token));
        }

        Assert.Equal(
            [HttpStatusCode.OK, HttpStatusCode.TooManyRequests], responses.Select(static one => one.StatusCode).Distinct().Order());
        Assert.Contains("small", await client.GetStringAsync("echo/small", Token), StringComparison.Ordinal);
        Assert.Equal((0, 0), (cluster.Module("rest").Restarts, cluster.Module("echo").Restarts));
        responses.ForEach(static response => response.Dispose());
    }

    /// <returns>The version that handled each request. The last one is sent after the end.</returns>
    private static async Task<List<int>> PollAsync(HttpClient client, HttpMethod method, CancellationToken ending)
    {
        List<int> versions = [];
        for (var isLast = false; !isLast;)
        {
            isLast = ending.IsCancellationRequested;
            using var request = new HttpRequestMessage(method, $"echo/a%2F{versions.Count}");
            using var response = await client.SendAsync(request, Token);
            var text = await response.Content.ReadAsStringAsync(Token);
            Assert.True(response.StatusCode == HttpStatusCode.OK, $"request {versions.Count}: {response.StatusCode} {text}");
            var body = JsonNode.Parse(text)!;
            Assert.Equal(($"a/{versions.Count}", "[]"), ($"{body["word"]}", body["headers"]!.ToJsonString()));
            versions.Add((int)body["version"]!);
        }

        return versions;
    }

    private static async Task DeployAsync(InProcessCluster cluster, int version, params string[] command)
    {
        var manifest = $$"""{"name": "echo", "version": "1.0.{{version}}", "language": "python", "sandbox": {} }""";
        TestModuleHost.WriteFile(cluster.Folder, "echo", "plugin.json", manifest);
        TestModuleHost.WriteFile(cluster.Folder, "echo", "module.py", $"VERSION = {version}\n{Code}\n");
        var packed = await Mgrp.RunAsync(cluster.Folder, "module", "pack", "echo", "--no-check");
        Assert.True(packed.ExitCode == 0, packed.Everything);
        var deployed = await cluster.MgrpCephAsync(["module", .. command, "-i", $"echo-1.0.{version}.mgrp"]);
        Assert.True(deployed.ExitCode == 0, deployed.Everything);
    }

    private static async Task<HttpClient> ClientAsync(InProcessCluster cluster, Uri root)
    {
        var key = (await cluster.AskAsync("auth_key_create ada")).Trim();
        using var trusted = X509Certificate2.CreateFromPem(await cluster.AskAsync("config-key get mgr/rest/crt"));
        var thumbprint = trusted.Thumbprint;
        var handler = new SocketsHttpHandler
        {
            SslOptions = { RemoteCertificateValidationCallback = (_, shown, _, _) => shown?.GetCertHashString() == thumbprint },
        };
        return new HttpClient(handler) { BaseAddress = root, DefaultRequestHeaders = { { "Authorization", $"Bearer ada:{key}" } } };
    }
}
