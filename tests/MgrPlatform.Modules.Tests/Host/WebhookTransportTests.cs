using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json.Nodes;
using MgrPlatform.TestKit;
using MgrPlatform.TestKit.Hosting;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;

namespace MgrPlatform.Modules.Tests.Host;

/// <summary>The HTTP client of the webhook plugin on both engines, with a proxy and receivers on loopback.</summary>
public sealed class WebhookTransportTests
{
    // The plugin's own code, with the environment as an argument: a test cannot change the environment of its process.
    private const string Poster = """
        import { defineModule } from 'mgrp';
        import { retryAfterMs } from './lib/delivery.mjs';
        import { post } from './lib/post.mjs';
        import { parseCertificates, parseHeaders } from './lib/settings.mjs';

        async function send({ url, ca, env }) {
          const target = { url, secret: '', ca: parseCertificates(ca), headers: parseHeaders('X-Org: o1\nX-Token: swordfish') };
          const { status, body, retryAfter } = await post(target, '{}', { timeoutMs: 60000, env });
          return `${status} ${body} ${retryAfterMs(retryAfter, 0)}`;
        }

        const handler = ({ json }) => send(JSON.parse(json)).catch((error) => `failed: ${error.message}`);
        export default defineModule({ commands: { 'post name=json,type=CephString': { desc: 'Post', handler } } });
        """;

    private const string Accepted = "202 POST o1 *** ?[2J 30000";

    [Theory]
    [InlineData("node")]
    [InlineData("jint")]
    public async Task Proxies_custom_headers_and_a_custom_CA_work(string engine)
    {
        Require.Runtime(engine);
        using X509Certificate2 ca = NewCa("ours"), otherCa = NewCa("other"), certificate = Issue(ca);
        await using var server = await StartReceiversAsync(certificate);
        var (http, https) = (server.Urls.First(), server.Urls.Last());
        await using var proxy = new ForwardProxy(new Uri(http).Port, new Uri(https).Port);
        await using var test = await StartPosterAsync(engine);
        var through = $"http://{ForwardProxy.Login}@{proxy.Address}";

        Assert.Equal(Accepted, await PostAsync(https, ca));
        Assert.Matches("^failed: .*certificate", await PostAsync(https, null));
        Assert.Matches("^failed: .*certificate", await PostAsync(https, otherCa));
        Assert.Equal(Accepted, await PostAsync(https, ca, ("https_proxy", through), ("no_proxy", "127.0.0.0/8")));
        Assert.Equal(Accepted, await PostAsync(http, null, ("https_proxy", through)));
        Assert.Empty(proxy.Forwarded);

        Assert.Equal(Accepted, await PostAsync(http, null, ("http_proxy", through)));
        Assert.Equal(Accepted, await PostAsync(https, ca, ("HTTPS_PROXY", through)));
        Assert.Matches("^failed: .*certificate", await PostAsync(https, otherCa, ("https_proxy", through)));
        Assert.Equal(["POST", "CONNECT", "CONNECT"], proxy.Forwarded);

        // The certificate is for 127.0.0.1, which is also the proxy's address. It must be checked against the receiver's name.
        var byName = https.Replace("127.0.0.1", "localhost", StringComparison.Ordinal);
        Assert.Matches("^failed: .*(altnames|NameMismatch)", await PostAsync(byName, ca, ("https_proxy", through)));
        Assert.EndsWith(
            $"CONNECT was refused with status 407 (through the proxy http://{proxy.Address})",
            await PostAsync(https, ca, ("https_proxy", $"me:wrong@{proxy.Address}")),
            StringComparison.Ordinal);

        async Task<string> PostAsync(string origin, X509Certificate2? trusted, params (string Name, string Value)[] variables)
        {
            var env = new JsonObject(variables.Select(static variable => KeyValuePair.Create(variable.Name, (JsonNode?)variable.Value)));
            var json = new JsonObject { ["url"] = $"{origin}/hook", ["ca"] = trusted?.ExportCertificatePem() ?? "", ["env"] = env };
            var result = await test.CallAsync("post", ("json", json.ToJsonString()));
            Assert.True(result.IsSuccess, result.Status);
            return result.OutputText;
        }
    }

    private static async Task<TestModuleHost> StartPosterAsync(string engine)
    {
        var test = await TestModuleHost.StartAsync((plugins, backend) =>
        {
            foreach (var file in Directory.GetFiles(RepositoryFolder.File("plugins/webhook/lib")))
            {
                TestModuleHost.WriteFile(plugins, "poster", $"lib/{Path.GetFileName(file)}", File.ReadAllText(file));
            }

            var manifest = $$"""
                {"name": "poster", "sandbox": false, "language": "javascript", "entry": "index.mjs", "engine": "{{engine}}"}
                """;
            TestModuleHost.WriteFile(plugins, "poster", "plugin.json", manifest);
            TestModuleHost.WriteFile(plugins, "poster", "index.mjs", Poster);
            backend.Enable("poster");
        });
        await test.UntilRunningAsync("poster");
        return test;
    }

    private static async Task<WebApplication> StartReceiversAsync(X509Certificate2 certificate)
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore().ConfigureKestrel(kestrel =>
        {
            kestrel.Listen(IPAddress.Loopback, 0);
            kestrel.Listen(IPAddress.Loopback, 0, listen => listen.UseHttps(certificate));
        });
        var server = builder.Build();
        server.Run(static http =>
        {
            var headers = http.Request.Headers;
            http.Response.StatusCode = headers["X-Token"] == "swordfish" ? 202 : 401;
            http.Response.Headers.RetryAfter = "Thu, 01 Jan 1970 00:00:30 GMT";
            var echo = $"{http.Request.Method} {headers["X-Org"]} {headers["X-Token"]}\n\u001b[2J";
            http.Response.ContentLength = echo.Length; // So it is one write: the client waits only 2 s for the end of a body.
            return http.Response.WriteAsync(echo, http.RequestAborted);
        });
        await server.StartAsync(TestContext.Current.CancellationToken);
        return server;
    }

    private static X509Certificate2 NewCa(string name)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest($"CN={name}", key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(X509BasicConstraintsExtension.CreateForCertificateAuthority());
        return request.CreateSelfSigned(DateTimeOffset.UtcNow.AddDays(-1), DateTimeOffset.UtcNow.AddDays(1));
    }

    private static X509Certificate2 Issue(X509Certificate2 ca)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=receiver", key, HashAlgorithmName.SHA256);
        var names = new SubjectAlternativeNameBuilder();
        names.AddIpAddress(IPAddress.Loopback);
        request.CertificateExtensions.Add(names.Build());
        using var issued = request.Create(ca, ca.NotBefore, ca.NotAfter, [1]);
        return issued.CopyWithPrivateKey(key);
    }
}
