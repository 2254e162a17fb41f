using System.Diagnostics;
using System.Runtime.CompilerServices;
using System.Text;
using MgrPlatform.PluginSdk.Hosting.Frames;
using MgrPlatform.TestKit.Sdk;
using Microsoft.AspNetCore.Http;

namespace MgrPlatform.PluginSdk.Tests;

public sealed class RouteStreamTests
{
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(30);

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_stream_that_can_seek_sends_the_range_of_the_host_from_its_position_and_is_disposed()
    {
        await using var host = await FakeModuleHost.StartAsync<Files>();
        var (result, body) = await host.OpenRouteAsync(new RouteCall("files", "GET", "/seekable"), MessageBody.Empty);

        body!.Pipe!.Range = (2, 3);

        Assert.Equal(("""{"size":9}""", "345"), (result["file"]!.ToJsonString(), await ReadAsync(body)));
        Assert.False(host.Module.Source.CanRead);
    }

    [Theory]
    [InlineData("/small", false, 1000)]
    [InlineData("/bytes", false, 3 << 20)]
    [InlineData("/large", true, 3 << 20)]
    [InlineData("/synchronous", true, 3 << 20)]
    public async Task A_result_of_ASP_NET_Core_is_a_stream_unless_it_is_whole_or_short(string path, bool isStream, int length)
    {
        await using var host = await FakeModuleHost.StartAsync<Files>();

        var (_, body) = await host.OpenRouteAsync(new RouteCall("files", "GET", path), MessageBody.Empty);

        Assert.Equal((isStream, length), (body!.Pipe is not null, (await ReadAsync(body)).Length));
    }

    [Theory]
    [InlineData("/throws", "it broke")]
    [InlineData("/cancels", "cancel")]
    public async Task A_result_that_fails_after_its_first_bytes_aborts_its_stream(string path, string trace)
    {
        await using var host = await FakeModuleHost.StartAsync<Files>();
        var (_, body) = await host.OpenRouteAsync(new RouteCall("files", "GET", path), MessageBody.Empty);

        await Assert.ThrowsAsync<IOException>(() => ReadAsync(body!));

        Assert.Contains(trace, body!.Pipe!.Failure!.Traceback, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("/pipe", "a pipe or socket")]
    [InlineData("/written", "Position")]
    public async Task A_stream_that_would_only_look_complete_is_refused(string path, string advice)
    {
        await using var host = await FakeModuleHost.StartAsync<Files>();

        var error = await Assert.ThrowsAnyAsync<Exception>(
            () => host.OpenRouteAsync(new RouteCall("files", "GET", path), MessageBody.Empty));

        Assert.Contains(advice, error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_event_stream_responds_before_its_first_event_and_its_token_is_cancelled_with_it()
    {
        await using var host = await FakeModuleHost.StartAsync<Files>();

        var (result, body) = await host.OpenRouteAsync(new RouteCall("files", "GET", "/events"), MessageBody.Empty);
        body!.Dispose();

        Assert.Equal("text/event-stream", $"{result["headers"]!["content-type"]}");
        await host.Module.Stopped.Task.WaitAsync(Limit, Token);
    }

    [Theory]
    [InlineData(false, "5")]
    [InlineData(true, "incomplete")]
    public async Task A_handler_reads_its_request_as_a_stream_and_gets_an_error_if_that_is_aborted(bool isAborted, string expected)
    {
        await using var host = await FakeModuleHost.StartAsync<Files>();
        var pipe = new BodyPipe();
        var handling = host.OpenRouteAsync(new RouteCall("files", "PUT", "/upload"), new MessageBody { Pipe = pipe });

        await pipe.WriteAsync(new byte[5], Token);
        if (isAborted)
        {
            pipe.Abort(new ModuleCallException(-ErrorCode.InputOutput, "the client has left"));
        }

        pipe.Complete();
        Assert.Equal(expected, await ReadAsync((await handling).Body!));
        Assert.Contains(
            """:10,"body_headers":["Content-Range"]""", host.Declarations["routes"]!.ToJsonString(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("content-encoding", "br", 415)]
    [InlineData("content-encoding", "identity", 200)]
    [InlineData("content-range", "bytes 0-1/9", 400)]
    public async Task An_encoded_or_partial_body_is_not_read_as_JSON(string header, string value, int status)
    {
        await using var host = await FakeModuleHost.StartAsync<Files>();
        var call = new RouteCall("files", "POST", "/json") { Headers = new Dictionary<string, string> { [header] = value } };

        Assert.Equal(status, (await host.CallRouteAsync(call with { Body = "{}"u8.ToArray() })).Status);
    }

    private static Task<string> ReadAsync(MessageBody body) => new StreamReader(body.Open()).ReadToEndAsync(Token).WaitAsync(Limit, Token);

    internal sealed class Files : MgrModule
    {
        public MemoryStream Source { get; } = new("0123456789"u8.ToArray()) { Position = 1 };

        public TaskCompletionSource Stopped { get; } = new();

        [ModuleRoute("GET", "/small")]
        public static IResult Small() => Results.Stream(new MemoryStream(new byte[1000]));

        [ModuleRoute("GET", "/pipe")]
        public static Stream Pipe() =>
            Process.Start(new ProcessStartInfo("false") { RedirectStandardOutput = true })!.StandardOutput.BaseStream;

        [ModuleRoute("GET", "/written")]
        public static Stream Written() => new MemoryStream(new byte[3]) { Position = 3 };

        [ModuleRoute("GET", "/bytes")]
        public static IResult Bytes() => Results.Bytes(new byte[3 << 20]);

        [ModuleRoute("GET", "/large")]
        public static IResult Large() => Results.Stream(new MemoryStream(new byte[3 << 20]));

        [ModuleRoute("GET", "/synchronous")]
        public static IResult Synchronous() => Results.Stream(static body =>
        {
            body.Write(new byte[3 << 20]);
            return Task.CompletedTask;
        });

        [ModuleRoute("GET", "/throws")]
        public static IResult Throws() => Results.Stream(static async body =>
        {
            await body.WriteAsync(Encoding.UTF8.GetBytes("start"), Token);
            throw new InvalidOperationException("it broke");
        });

        [ModuleRoute("GET", "/cancels")]
        public static IResult Cancels() => Results.Stream(new TimingOut());

        [ModuleRoute("POST", "/json")]
        public static int Count(Dictionary<string, int> values) => values.Count;

        [ModuleRoute("PUT", "/upload", MaxBodyBytes = 10, BodyHeaders = ["Content-Range"])]
        public static async Task<string> UploadAsync(Stream body)
        {
            using var copy = new MemoryStream();
            return await Record.ExceptionAsync(() => body.CopyToAsync(copy, Token)) is IOException ? "incomplete" : $"{copy.Length}";
        }

        [ModuleRoute("GET", "/seekable")]
        public Stream Seekable() => Source;

        [ModuleRoute("GET", "/events")]
        public IResult Events(CancellationToken cancellationToken) => TypedResults.ServerSentEvents(WaitAsync(cancellationToken));

        private async IAsyncEnumerable<string> WaitAsync([EnumeratorCancellation] CancellationToken cancellationToken)
        {
            await Task.Delay(Timeout.Infinite, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            Stopped.SetResult();
            yield break;
        }
    }

    /// <summary>Fails as the body of an HttpClient does, which ASP.NET Core takes for a client that has left.</summary>
    private sealed class TimingOut() : MemoryStream(new byte[3 << 20])
    {
        public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default) =>
            Position > 0 ? throw new OperationCanceledException() : base.ReadAsync(buffer, cancellationToken);

        public override Task CopyToAsync(Stream destination, int bufferSize, CancellationToken cancellationToken) =>
            CopyAsync(destination, cancellationToken);

        private static async Task CopyAsync(Stream destination, CancellationToken cancellationToken)
        {
            await destination.WriteAsync(new byte[1], cancellationToken);
            throw new OperationCanceledException();
        }
    }
}
