using System.Net;
using MgrPlatform.TestKit.Sdk;
using Microsoft.Extensions.DependencyInjection;
using UrlProbe;

namespace MgrPlatform.Conformance.Tests;

/// <summary>The example url_probe, with a fake in place of the network.</summary>
public sealed class UrlProbeTests
{
    [Theory]
    [InlineData("http://down http://up", "/ready", 200, """{"url":"http://up","is_up":true""")]
    [InlineData("http://down", "/ready", 503, "No URL responds.")]
    [InlineData("", "/ready", 503, "No URL responds.")]
    [InlineData("http://down", "/probes", 200, """[{"url":"http://down","is_up":false,"detail":"is unreachable: refused""")]
    [InlineData("http://up", "/probes?seconds=0", 400, "between 1 and 20")]
    public async Task The_routes_report_which_URLs_respond(string urls, string path, int status, string body)
    {
        await using var host = await FakeModuleHost.StartAsync<UrlProbeModule>(setup =>
        {
            setup.Options["urls"] = urls;
            setup.ConfigureServices = services => services.AddHttpClient<Prober>().ConfigurePrimaryHttpMessageHandler(() => new Network());
        });

        var response = await host.RequestAsync("GET", path);

        Assert.Equal(status, response.Status);
        Assert.Contains(body, response.Text, StringComparison.Ordinal);
    }

    private sealed class Network : HttpMessageHandler
    {
        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken) =>
            request.RequestUri!.Host == "up"
                ? Task.FromResult(new HttpResponseMessage(HttpStatusCode.OK))
                : throw new HttpRequestException("refused");
    }
}
