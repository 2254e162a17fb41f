using System.Net;
using System.Net.Sockets;

namespace MgrPlatform.Plugins.Prometheus.Tests;

public sealed class HttpTests
{
    private const string Open = "application/openmetrics-text";

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData($"{Open};version=1.0.0,{Open};version=0.0.1;q=0.75,text/plain;version=0.0.4;q=0.5,*/*;q=0.1", "text/plain")]
    [InlineData($"{Open},*/*;q=0.1", "text/plain")]
    [InlineData($"{Open};q=0", "text/plain")]
    [InlineData("application/json", "text/plain")]
    [InlineData(Open, Open)]
    [InlineData($"{Open},text/plain;q=0,*/*", Open)]
    public async Task The_text_format_is_used_whenever_it_is_accepted(string accept, string expected)
    {
        await using var exporter = await ExporterFixture.StartAsync();
        exporter.Client.DefaultRequestHeaders.Add("Accept", accept);

        using var response = await exporter.Client.GetAsync("metrics", Token);

        Assert.Equal(expected, response.Content.Headers.ContentType?.MediaType);
        Assert.Equal(expected == Open, (await response.Content.ReadAsStringAsync(Token)).EndsWith("# EOF\n", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("/", HttpStatusCode.OK)]
    [InlineData("/metrics/", HttpStatusCode.OK)]
    [InlineData("/sd/prometheus/sd-config", HttpStatusCode.OK)]
    [InlineData("/sd/prometheus/rules", HttpStatusCode.NotFound)]
    [InlineData("/nosuch", HttpStatusCode.NotFound)]
    public async Task Only_known_paths_are_found(string path, HttpStatusCode expected)
    {
        await using var exporter = await ExporterFixture.StartAsync();

        using var response = await exporter.Client.GetAsync(path, Token);

        Assert.Equal(expected, response.StatusCode);
    }

    [Fact]
    public async Task Nothing_is_exported_until_the_OSDs_have_reported()
    {
        await using var exporter = await ExporterFixture.StartAsync(static setup => setup.Documents["pg_ready"] = "{}");

        using var response = await exporter.Client.GetAsync("metrics", Token);

        Assert.Equal(HttpStatusCode.ServiceUnavailable, response.StatusCode);
    }

    [Fact]
    public async Task Idle_sockets_do_not_block_a_scrape_and_are_logged_once()
    {
        await using var exporter = await ExporterFixture.StartAsync();
        List<TcpClient> idle = [];
        for (var i = 0; i < 120; i++)
        {
            idle.Add(new TcpClient());
            await idle[i].ConnectAsync(IPAddress.Loopback, exporter.Client.BaseAddress!.Port, Token);
        }

        // Kestrel takes accepted sockets in any order, so only a closed one shows that the limit has been reached.
        await Task.WhenAny(idle.Select(static socket => socket.GetStream().ReadAsync(new byte[1], Token).AsTask()));
        Assert.Contains("ceph_health_status 0", await exporter.ScrapeAsync());

        idle.ForEach(static socket => socket.Dispose());
        await exporter.Host.StopAsync();
        Assert.Single(exporter.Host.Log, static line => line.Message.Contains("limit of 100 connections", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_scraper_that_closes_its_sending_side_gets_the_whole_response()
    {
        await using var exporter = await ExporterFixture.StartAsync();
        using var client = new TcpClient();
        await client.ConnectAsync(IPAddress.Loopback, exporter.Client.BaseAddress!.Port, Token);
        using var reader = new StreamReader(client.GetStream());

        await client.Client.SendAsync("GET /metrics HTTP/1.0\r\n\r\n"u8.ToArray(), Token);
        client.Client.Shutdown(SocketShutdown.Send);

        Assert.EndsWith("_count{method=\"collect\"} 1\n", await reader.ReadToEndAsync(Token), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("[::]")]
    [InlineData("0:0:0:0:0:0:0:0")]
    [InlineData("0.0.0.0")]
    public async Task A_wildcard_address_is_announced_as_the_address_of_the_manager(string address)
    {
        Assert.SkipUnless(Socket.OSSupportsIPv6 || address == "0.0.0.0", "this host has no IPv6");

        await using var exporter = await ExporterFixture.StartAsync(setup => setup.Options["server_addr"] = address);

        Assert.Equal("127.0.0.1", exporter.Client.BaseAddress!.Host);
    }
}
