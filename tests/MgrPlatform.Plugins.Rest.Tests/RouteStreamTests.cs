using System.IO.Pipelines;
using System.Net;
using System.Net.Sockets;
using System.Text;
using System.Text.Json.Nodes;
using MgrPlatform.PluginSdk;
using MgrPlatform.TestKit;

namespace MgrPlatform.Plugins.Rest.Tests;

/// <summary>Streamed bodies between a client and a module.</summary>
public sealed class RouteStreamTests
{
    private const string Path = "/api/v2/module/files/routes/file";

    private readonly ManualTimeProvider _time = new(DateTimeOffset.UtcNow);
    private readonly Pipe _module = new();

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("1.1", null)]
    [InlineData("1.1", "5")]
    [InlineData("1.0", null)]
    public async Task A_response_that_fails_after_its_last_byte_is_incomplete_for_the_client(string version, string? length)
    {
        await using var rest = await StartAsync(length is null ? [] : [("content-length", length)]);
        using var request = new HttpRequestMessage(HttpMethod.Get, Path) { Version = Version.Parse(version) };
        using var response = await rest.Client.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, Token);
        var reading = response.Content.ReadAsByteArrayAsync(Token);

        await _module.Writer.WriteAsync("12345"u8.ToArray(), Token);
        await _module.Writer.CompleteAsync(new IOException("the module has failed"));

        await Assert.ThrowsAsync<HttpRequestException>(() => reading);
    }

    [Fact]
    public async Task A_quiet_event_stream_gets_comments_only_between_lines_and_ends_with_its_key()
    {
        await using var rest = await StartAsync([("content-type", "text/event-stream")]);
        using var reader = new StreamReader(await rest.Client.GetStreamAsync(Path, Token));
        var (start, comment) = (new char[7], reader.ReadLineAsync(Token).AsTask());
        await AdvanceUntilAsync(comment);
        Assert.Equal(":", await comment);

        await _module.Writer.WriteAsync("data: a"u8.ToArray(), Token);
        while (reader.Peek() == ':')
        {
            await reader.ReadLineAsync(Token);
        }

        await reader.ReadBlockAsync(start, Token);
        _time.Advance(TimeSpan.FromMinutes(1));
        await _module.Writer.WriteAsync("b\n"u8.ToArray(), Token);
        Assert.Equal("data: ab", new string(start) + await reader.ReadLineAsync(Token));

        await rest.Host.CommandAsync("auth_key_delete", new JsonObject { ["key_name"] = "ada" });
        var ending = reader.ReadToEndAsync(Token);
        await AdvanceUntilAsync(ending);
        await Assert.ThrowsAnyAsync<IOException>(() => ending);
    }

    [Fact]
    public async Task A_client_that_leaves_cancels_the_modules_stream()
    {
        await using var rest = await StartAsync([]);
        using (var client = await SendRawAsync(rest, "GET", ""))
        {
            await client.Client.ReceiveAsync(new byte[1], Token);
        }

        await Eventually.SeeAsync(
            async () => (await _module.Writer.FlushAsync(Token)).IsCompleted, static isClosed => isClosed, "it is closed", Token);
    }

    [Fact]
    public async Task A_body_is_not_requested_if_the_request_is_refused()
    {
        await using var rest = await StartAsync(static (_, _) => throw new ModuleCallException(-ErrorCode.NotFound, "no such route"));
        using var client = await SendRawAsync(rest, "PUT", "Content-Length: 5\r\nExpect: 100-continue\r\n");

        using var reader = new StreamReader(client.GetStream());

        Assert.Equal("HTTP/1.1 404 Not Found", await reader.ReadLineAsync(Token));
    }

    [Theory]
    [InlineData("Content-Length: 9000000\r\n", "12345")]
    [InlineData("Transfer-Encoding: chunked\r\n", "5\r\n12345\r\n")]
    public async Task An_upload_whose_client_leaves_fails_in_the_module(string header, string sent)
    {
        var (begun, outcome) = (new TaskCompletionSource(), new TaskCompletionSource<Exception?>());
        await using var rest = await StartAsync(async (_, body) =>
        {
            await body.ReadExactlyAsync(new byte[5], Token);
            begun.SetResult();
            outcome.SetResult(await Record.ExceptionAsync(() => body.CopyToAsync(Stream.Null, Token)));
            throw new ModuleCallException(-ErrorCode.InputOutput, "aborted");
        });
        using var client = await SendRawAsync(rest, "PUT", header, sent);
        await begun.Task.WaitAsync(Eventually.Limit, Token);

        client.Client.Shutdown(SocketShutdown.Send);

        Assert.IsType<IOException>(await outcome.Task.WaitAsync(Eventually.Limit, Token));
    }

    [Fact]
    public async Task The_headers_of_ranges_encodings_and_events_pass()
    {
        string[] sent = ["content-encoding", "content-range", "if-range", "last-event-id"];
        var headers = new Dictionary<string, string> { ["content-encoding"] = "br", ["vary"] = "Accept" };
        await using var rest = await StartAsync((call, _) => Task.FromResult<(RouteCallResult, Stream?)>(
            (new(200, headers, Encoding.UTF8.GetBytes(string.Join(' ', call.Headers.Keys.Order(StringComparer.Ordinal)))), null)));
        var lines = string.Concat(sent.Select(static name => $"{name}: a\r\n"));
        using var client = await SendRawAsync(rest, "GET", $"Connection: close\r\n{lines}");

        using var reader = new StreamReader(client.GetStream());
        var response = await reader.ReadToEndAsync(Token);

        Assert.EndsWith(string.Join(' ', sent), response, StringComparison.Ordinal);
        Assert.Matches("(?is)content-encoding: br.*vary: Accept", response);
    }

    private static async Task<TcpClient> SendRawAsync(RestFixture rest, string method, string headers, string body = "")
    {
        var client = new TcpClient();
        await client.ConnectAsync(IPAddress.Loopback, rest.Client.BaseAddress!.Port, Token);
        var key = rest.Client.DefaultRequestHeaders.ToString().ReplaceLineEndings("\r\n");
        var head = $"{method} {Path} HTTP/1.1\r\nHost: localhost\r\n{key}";
        await client.Client.SendAsync(Encoding.ASCII.GetBytes($"{head}{headers}\r\n{body}"), Token);
        return client;
    }

    private Task<RestFixture> StartAsync((string, string)[] headers) => StartAsync((_, _) =>
        Task.FromResult<(RouteCallResult, Stream?)>((new(200, headers.ToDictionary(), []), _module.Reader.AsStream())));

    private Task<RestFixture> StartAsync(Func<RouteCall, Stream, Task<(RouteCallResult, Stream?)>> answer) =>
        RestFixture.StartAsync(setup => (setup.Time, setup.AnswerRouteStream) = (_time, answer));

    private Task<bool> AdvanceUntilAsync(Task done) => Eventually.SeeAsync(
        () =>
        {
            _time.Advance(TimeSpan.FromSeconds(done.IsCompleted ? 0 : 5));
            return done.IsCompleted;
        },
        static isDone => isDone, "it has happened", Token);
}
