using System.Net;
using System.Net.Sockets;
using System.Text;
using MgrPlatform.PluginSdk;

namespace MgrPlatform.Plugins.Rest.Tests;

public sealed class HttpTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("""{"url": "a", "url": "b"}""")]
    [InlineData("""{"url": "a", "x": {"y": 1, "y": 2}}""")]
    [InlineData("""{"url": "\ud800"}""")]
    [InlineData("""{"\udc00": "a"}""")]
    [InlineData("{\"url\": \"\u00ff\"}")] // Sent as one byte, which is not UTF-8.
    [InlineData("""{"url": [[[[[[[[[[[[[[[[]]]]]]]]]]]]]]]]}""")]
    public async Task A_malformed_body_is_a_bad_request_and_is_not_sent_to_the_manager(string body)
    {
        await using var rest = await RestFixture.StartAsync();
        using var content = new ByteArrayContent(Encoding.Latin1.GetBytes(body));

        using var response = await rest.Client.PostAsync("/api/v2/command/webhook/add", content, Token);

        Assert.Equal(HttpStatusCode.BadRequest, response.StatusCode);
        Assert.DoesNotContain(rest.Host.SentCommands, static sent => sent.Prefix == "webhook add");
    }

    [Theory]
    [InlineData("cluster/osd/0", """{"reweight": 1e999}""")]
    [InlineData("cluster/pool/2", """{"crush_ruleset": 4294967296}""")]
    public async Task A_number_that_is_too_large_is_a_bad_request(string path, string body)
    {
        await using var rest = await RestFixture.StartAsync();

        Assert.Equal(HttpStatusCode.BadRequest, (await rest.SendAsync("PATCH", path, body)).Status);
    }

    [Fact]
    public async Task A_body_may_begin_with_a_byte_order_mark()
    {
        await using var rest = await RestFixture.StartAsync();

        Assert.Equal(HttpStatusCode.NotModified, (await rest.SendAsync("PATCH", "cluster/osd_config", "\uFEFF{\"noout\": true}")).Status);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public async Task HEAD_has_the_status_and_type_of_GET_and_no_body(int httpVersion)
    {
        await using var rest = await RestFixture.StartAsync(static setup => setup.Options["ssl"] = "true");

        foreach (var path in (string[])["/api/v2/cluster/osd", "/api/v2/events", "/api/v2/nowhere", "/console/"])
        {
            using var get = await SendAsync(HttpMethod.Get, path);
            using var head = await SendAsync(HttpMethod.Head, path);
            Assert.Equal((get.StatusCode, get.Content.Headers.ContentType), (head.StatusCode, head.Content.Headers.ContentType));
            Assert.Empty(await head.Content.ReadAsByteArrayAsync(Token));
        }

        async Task<HttpResponseMessage> SendAsync(HttpMethod method, string path)
        {
            using var request = new HttpRequestMessage(method, path)
            {
                Version = httpVersion == 2 ? HttpVersion.Version20 : HttpVersion.Version11,
                VersionPolicy = HttpVersionPolicy.RequestVersionExact,
            };
            return await rest.Client.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, Token);
        }
    }

    [Fact]
    public async Task Idle_sockets_neither_block_new_clients_nor_end_an_event_stream()
    {
        await using var rest = await RestFixture.StartAsync();
        using var events = new StreamReader(await rest.Client.GetStreamAsync("/api/v2/events", Token));
        List<TcpClient> idle = [];
        for (var i = 0; i < 220; i++)
        {
            idle.Add(new TcpClient());
            await idle[i].ConnectAsync(IPAddress.Loopback, rest.Client.BaseAddress!.Port, Token);
        }

        await rest.GetAsync("session");

        await rest.Host.NotifyAsync(NotifyType.Health);
        foreach (var line in (string[])[": listening", "", "id: 1"])
        {
            Assert.Equal(line, await events.ReadLineAsync(Token));
        }

        idle.ForEach(static socket => socket.Dispose());
    }

    [Fact]
    public async Task The_address_to_listen_on_may_be_a_host_name()
    {
        await using var rest = await RestFixture.StartAsync(static setup => setup.Options["server_addr"] = "LocalHost");

        Assert.Equal("ada", (string?)(await rest.GetAsync("session"))["name"]);
    }

    [Fact]
    public async Task Without_monitors_the_status_explains_the_health_check_and_does_not_wait_for_them()
    {
        await using var rest = await RestFixture.StartAsync(static setup => setup.Documents["health"] = """
            {"json": "{\"checks\": {\"MGR_MONITORS_UNREACHABLE\": {\"summary\": {\"message\": \"mgr.x has no monitor\"}}}}"}
            """);

        var (status, problem) = await rest.SendAsync("GET", "cluster/status");

        Assert.Equal(HttpStatusCode.ServiceUnavailable, status);
        Assert.StartsWith(
            "MGR_MONITORS_UNREACHABLE: mgr.x has no monitor. The monitors have lost quorum",
            $"{problem!["detail"]}", StringComparison.Ordinal);
        Assert.Empty(rest.Host.SentCommands);
    }
}
