using System.Text;
using System.Text.Json;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Features.Actions;
using MgrPlatform.Modules.Features.Routes;
using MgrPlatform.Modules.Tests.Lifecycle;
using MgrPlatform.PluginSdk.Hosting.Frames;
using MgrPlatform.TestKit;
using ModuleCallException = MgrPlatform.PluginSdk.ModuleCallException;

namespace MgrPlatform.Modules.Tests.Routes;

/// <summary>The host's rules for streamed bodies.</summary>
public sealed class RouteStreamTests : StreamingHost
{
    private const string Events = """{"headers": {"content-type": "text/event-stream"}}""";

    [Fact]
    public async Task A_stream_gives_up_its_place_and_sends_no_more_than_its_client_allows()
    {
        var pipe = StreamNext();
        var (_, body) = await CallAsync("GET");
        var writing = WriteAsync(pipe, 5 << 20);
        Assert.Equal((0, 0), (Files.Current!.InFlight, pipe.Progress));

        await using var stream = body.Open();
        await stream.ReadExactlyAsync(new byte[1], Token);
        await Eventually.SeeAsync(() => pipe.IsWaitingForReader, static waits => waits, "the window is full", Token);
        Assert.False(writing.IsCompleted);

        await stream.ReadExactlyAsync(new byte[(5 << 20) - 1], Token);
        Assert.Equal(0, await stream.ReadAsync(new byte[1], Token));
    }

    [Theory]
    [InlineData(9)]
    [InlineData(11)]
    public async Task A_response_that_misses_its_announced_length_is_aborted_and_counted_as_a_failure(int length)
    {
        var pipe = StreamNext("""{"headers": {"content-length": "10"}}""");
        var (head, body) = await CallAsync("GET");
        _ = WriteAsync(pipe, length);

        Assert.Equal(10, (int)head["length"]!);
        await Assert.ThrowsAsync<IOException>(() => CountAsync(body));
        await LoggedAsync("the route 'GET /file' failed: its length is not the 10 bytes");
    }

    [Theory]
    [InlineData("PUT", """{"content-range": "bytes 6-9/10"}""", 400)]
    [InlineData("PUT", """{"content-encoding": "gzip"}""", 415)]
    [InlineData("PUT", """{"content-encoding": "identity"}""", 200)]
    [InlineData("PATCH", """{"content-range": "bytes 6-9/10"}""", 200)]
    [InlineData("PATCH", """{"content-range": "bytes 6-9/10", "content-encoding": "gzip"}""", 415)]
    public async Task A_partial_or_encoded_upload_reaches_only_a_handler_that_declares_it(string method, string headers, int status)
    {
        var (head, _) = await CallAsync(method, new MessageBody { Bytes = "6789"u8.ToArray() }, headers);

        Assert.Equal(status, (int)head["status"]!);
    }

    [Fact]
    public async Task A_stream_is_aborted_when_its_module_exits()
    {
        StreamNext();
        var (_, body) = await CallAsync("GET");

        Files.Current!.Runner.Kill("it has crashed");

        await Assert.ThrowsAsync<IOException>(() => CountAsync(body));
    }

    [Fact]
    public async Task A_stream_is_aborted_when_a_change_for_it_is_held_back()
    {
        var pipe = StreamNext();
        var (_, body) = await CallAsync("GET");
        var trigger = Host.Get<ActionTriggers>().Describe(Files, Files.Current!.Number, JsonElement.Parse("{}"));

        Host.Get<ActionLog>().Add("files", trigger, "osd out", ModuleAction.Observed);
        pipe.Complete();

        Assert.Contains("observe mode", (await Assert.ThrowsAsync<IOException>(() => CountAsync(body))).Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_idle_download_is_aborted_and_a_quiet_event_stream_is_not()
    {
        var events = StreamNext(Events);
        _ = CountAsync((await CallAsync("GET")).Body);
        var download = StreamNext();
        _ = CountAsync((await CallAsync("GET")).Body);
        var unread = StreamNext(Events);
        await CallAsync("GET");

        var waited = await AdvanceUntilAsync(Task.WhenAll(download.Ended, unread.Ended), 15);

        Assert.True(waited.TotalSeconds >= 60, $"{waited}");
        Assert.Equal((-Errno.TimedOut, -Errno.TimedOut), (download.Failure!.Errno, unread.Failure!.Errno));
        Assert.False(events.Ended.IsCompleted);
    }

    [Fact]
    public async Task A_reload_waits_briefly_for_a_download_while_the_old_run_handles_changes()
    {
        var (old, events) = (Files.Current!, StreamNext(Events));
        await CallAsync("GET");
        var endless = StreamNext();
        await CallAsync("GET");
        var finishing = StreamNext();
        var (_, body) = await CallAsync("GET");
        var loaded = new TaskCompletionSource();
        Host.Starting = () => loaded.TrySetResult();

        var reloading = Files.ReloadAsync(Token);
        await loaded.Task;
        Handler = static call => call.Reply("""{"status": 201}""", MessageBody.Empty);
        Assert.Equal(201, (int)(await CallAsync("POST")).Head["status"]!);
        _ = WriteAsync(finishing, 3 << 20);
        Assert.Equal(3 << 20, await CountAsync(body));
        Assert.Same(old, Files.Current);

        var waited = await AdvanceUntilAsync(Task.WhenAll(endless.Ended, events.Ended), 0.5);
        Assert.True(waited.TotalSeconds >= 5, $"{waited}");
        Assert.Equal((-Errno.TryAgain, -Errno.TryAgain), (endless.Failure!.Errno, events.Failure!.Errno));
        await AdvanceUntilAsync(old.Drained, 0.1);
        Assert.Null(await reloading);
        old.Runner.Kill("it has exited");
    }

    [Fact]
    public async Task An_upload_that_a_reload_aborts_has_the_reason_in_its_response_and_in_the_log()
    {
        const string Reason = "was aborted: module 'files' is being reloaded or stopped";
        var (old, reached) = (Files.Current!, new TaskCompletionSource());
        Handler = call =>
        {
            SucceedAnyway(call);
            reached.SetResult();
        };
        var sending = CallAsync("PUT", new MessageBody { Pipe = new BodyPipe() });
        await reached.Task;

        var reloading = Files.ReloadAsync(Token);
        await AdvanceUntilAsync(sending, 0.1);

        var (head, body) = await sending;
        Assert.Equal((503, "1"), ((int)head["status"]!, $"{head["headers"]!["retry-after"]}"));
        Assert.Equal($"the request {Reason}; retry later", $"{JsonElement.Parse(body.Bytes.Span).GetProperty("detail")}");
        await LoggedAsync($"a request to the route 'PUT /file' {Reason}");
        await AdvanceUntilAsync(old.Drained, 0.1);
        Assert.Null(await reloading);
        old.Runner.Kill("it has exited");
    }

    [Fact]
    public async Task A_large_response_that_was_returned_whole_outlasts_its_run()
    {
        Handler = static call => call.Reply("{}", new MessageBody { Bytes = new byte[3 << 20] });
        var (head, body) = await CallAsync("GET");
        var old = Files.Current!;

        Assert.Null(await Files.ReloadAsync(Token));
        await old.Drained.WaitAsync(Eventually.Limit, Token);
        old.Runner.Kill("it has exited");

        Assert.Equal((3 << 20, 3 << 20), ((int)head["length"]!, await CountAsync(body)));
    }

    [Fact]
    public async Task A_key_that_has_too_many_streams_is_refused_and_others_are_not()
    {
        List<BodyPipe> pipes = [];
        Handler = call =>
        {
            pipes.Add(new BodyPipe());
            call.Reply("{}", new MessageBody { Pipe = pipes[^1] });
        };
        for (var i = 0; i < StreamLimits.MaxPerClient; i++)
        {
            Assert.Equal(200, await StatusAsync("GET"));
        }

        Assert.Equal(429, await StatusAsync("GET"));
        Assert.True(pipes[^1].Ended.IsCompleted);

        // A change that has been made must not be reported as refused.
        Assert.Equal(200, await StatusAsync("POST"));
        var calls = pipes.Count;
        Assert.Equal((429, 429, calls), (await StatusAsync("POST"), await StatusAsync("PUT"), pipes.Count));
        Assert.Equal(200, await StatusAsync("GET", key: "b"));

        pipes.ForEach(static pipe => pipe.Cancel());
        await Eventually.SeeAsync(() => StatusAsync("GET"), static status => status == 200, "the streams are over", Token);
    }

    [Fact]
    public async Task An_upload_is_not_read_before_it_is_allowed_and_takes_no_place()
    {
        var (pipe, received) = (new BodyPipe(), new TaskCompletionSource<FakeRunner.Call>());
        var upload = new MessageBody { Pipe = pipe };
        await Assert.ThrowsAsync<ModuleCallException>(() => CallAsync("PUT", upload, mayWrite: false));
        Assert.Equal(413, (int)(await CallAsync("PUT", upload, length: 3_000_001)).Head["status"]!);
        Assert.Equal(413, (int)(await CallAsync("POST", upload, length: (1 << 20) + 1)).Head["status"]!);
        Assert.Equal(0, pipe.Progress);
        Handler = received.SetResult;

        var sending = CallAsync("PUT", upload, length: 3_000_000);
        _ = WriteAsync(pipe, 3_000_000);
        var call = await received.Task;

        Assert.Equal((3_000_000, 0), (await CountAsync(call.Body!), Files.Current!.InFlight));
        Assert.False(call.Parameters.TryGetProperty("deadline_ms", out _));
        call.Reply("""{"status": 201}""", MessageBody.Empty);
        Assert.Equal(201, (int)(await sending).Head["status"]!);
    }

    [Theory]
    [InlineData("PUT", 3_000_001, 413)]
    [InlineData("POST", (1 << 20) + 1, 413)]
    [InlineData("POST", 1 << 20, 200)]
    public async Task A_body_of_unknown_length_has_the_limit_of_its_route(string method, int length, int status)
    {
        var pipe = new BodyPipe();
        Handler = SucceedAnyway;
        _ = WriteAsync(pipe, length);

        Assert.Equal(status, (int)(await CallAsync(method, new MessageBody { Pipe = pipe })).Head["status"]!);
    }

    [Theory]
    [InlineData("PUT", true)]
    [InlineData("PUT", false)]
    [InlineData("POST", true)]
    public async Task An_incomplete_upload_fails_whatever_its_handler_returns(string method, bool isAborted)
    {
        var pipe = new BodyPipe();
        Handler = SucceedAnyway;
        var sending = CallAsync(method, new MessageBody { Pipe = pipe }, length: 10);
        await pipe.WriteAsync(new byte[5], Token);

        if (isAborted)
        {
            pipe.Abort(new ModuleCallException(-Errno.InputOutput, "the client has left"));
        }

        pipe.Complete();
        Assert.Equal(-Errno.InputOutput, (await Assert.ThrowsAsync<ModuleCallException>(() => sending)).Errno);
    }

    [Fact]
    public async Task A_handler_that_takes_a_stream_and_hangs_is_abandoned_at_the_idle_limit()
    {
        FakeRunner.Call? hanging = null;
        Handler = call => hanging = call;
        var sending = CallAsync("PUT", new MessageBody { Pipe = new BodyPipe() });

        Assert.True((await AdvanceUntilAsync(sending, 15)).TotalSeconds >= 60);

        Assert.Equal(-Errno.TimedOut, (await Assert.ThrowsAsync<ModuleCallException>(() => sending)).Errno);
        var late = new BodyPipe();
        hanging!.Reply("{}", new MessageBody { Pipe = late });
        await late.Ended.WaitAsync(Eventually.Limit, Token);
    }

    [Theory]
    [InlineData("POST", "", "c3a9")]
    [InlineData("POST", """, "content-encoding": "identity" """, "c3a9")]
    [InlineData("POST", """, "content-encoding": "gzip" """, "e9")]
    [InlineData("POST", """, "content-range": "bytes 3-3/4" """, "e9")]
    [InlineData("PUT", "", "e9")]
    public async Task Only_a_whole_and_plain_body_is_converted_to_UTF_8(string method, string header, string expected)
    {
        Handler = static call => call.Reply("{}", call.Body!);

        var (_, body) = await CallAsync(
            method, new MessageBody { Bytes = new byte[] { 0xE9 } }, $$"""{"content-type": "text/plain; charset=latin1"{{header}}}""");

        Assert.Equal(expected, Convert.ToHexStringLower(body.Bytes.Span));
    }

    [Theory]
    [InlineData("{}", 200, 0, 100)]
    [InlineData("""{"range": "bytes=90-"}""", 206, 90, 10)]
    [InlineData("""{"range": "bytes=0-0"}""", 206, 0, 1)]
    [InlineData("""{"range": "bytes=50-999"}""", 206, 50, 50)]
    [InlineData("""{"range": "bytes=-7"}""", 206, 93, 7)]
    [InlineData("""{"range": "bytes=-700"}""", 206, 0, 100)]
    [InlineData("""{"range": "bytes=100-"}""", 416, 0, 0)]
    [InlineData("""{"range": "bytes=-0"}""", 416, 0, 0)]
    [InlineData("""{"range": "bytes=1-2,4-5"}""", 200, 0, 100)]
    [InlineData("""{"range": "bytes=9-1"}""", 200, 0, 100)]
    [InlineData("""{"range": "bytes=90-", "if-range": "\"f4240-64\""}""", 206, 90, 10)]
    [InlineData("""{"range": "bytes=90-", "if-range": "Thu, 01 Jan 1970 00:00:01 GMT"}""", 206, 90, 10)]
    [InlineData("""{"range": "bytes=90-", "if-range": "\"other\""}""", 200, 0, 100)]
    [InlineData("""{"range": "bytes=90-", "if-range": "W/\"f4240-64\""}""", 200, 0, 100)]
    [InlineData("""{"range": "bytes=90-", "if-match": "\"other\""}""", 412, 0, 0)]
    [InlineData("""{"range": "bytes=90-", "if-match": "\"a\", \"f4240-64\""}""", 206, 90, 10)]
    [InlineData("""{"range": "bytes=90-", "if-unmodified-since": "Thu, 01 Jan 1970 00:00:00 GMT"}""", 412, 0, 0)]
    public async Task A_file_serves_the_range_that_its_conditions_allow(string headers, int status, long offset, long length)
    {
        var pipe = StreamNext("""{"file": {"size": 100, "modified_ms": 1000}}""");

        var (head, body) = await CallAsync("GET", headers: headers);

        Assert.Equal((status, status < 400), ((int)head["status"]!, body.Pipe is not null));
        Assert.Equal(status >= 400, pipe.Ended.IsCompleted);
        if (status < 400)
        {
            Assert.Equal((offset, length, length), (pipe.Range!.Value.Offset, pipe.Range.Value.Length, (long)head["length"]!));
        }

        var range = status switch { 206 => $"bytes {offset}-{offset + length - 1}/100", 416 => "bytes */100", _ => null };
        Assert.Equal(range, (string?)head["headers"]!["content-range"]);
    }

    [Fact]
    public async Task A_caller_without_frames_gets_a_stream_whole_but_no_event_stream()
    {
        const string Request = """{"module": "files", "method": "GET", "path": "/file"}""";
        _ = WriteAsync(StreamNext(), 2_000_000);
        var reply = await Host.CallAsync(Gateway, "call_route", Request);
        var events = StreamNext(Events);

        await Assert.ThrowsAsync<ModuleCallException>(() => Host.CallAsync(Gateway, "call_route", Request));

        Assert.Equal((2_000_000, true), (Convert.FromBase64String($"{reply["body_base64"]}").Length, events.Ended.IsCompleted));
    }

    [Fact]
    public async Task A_runner_without_frames_is_warned_and_gets_a_short_body_whole()
    {
        Host.HasFrames = false;
        var old = Files.Current!;
        await Files.ReloadAsync(Token);
        old.Runner.Kill("it has exited");
        Handler = static call => call.Reply($$"""{"body": {{call.Parameters.GetProperty("body").GetRawText()}}}""");
        var pipe = new BodyPipe();
        _ = WriteAsync(pipe, 3);

        Assert.Equal("\0\0\0", Encoding.UTF8.GetString((await CallAsync("PUT", new MessageBody { Pipe = pipe })).Body.Bytes.Span));
        Assert.Equal([true, true], Files.Current!.Declarations.Warnings.Select(static text => text.Contains("streams need a runner")));
    }

    private static void SucceedAnyway(FakeRunner.Call call) =>
        _ = CountAsync(call.Body!).ContinueWith(_ => call.Reply("{}", MessageBody.Empty), TaskScheduler.Default);

    private async Task<int> StatusAsync(string method, string key = "a") => (int)(await CallAsync(method, key: key)).Head["status"]!;

    private Task<bool> LoggedAsync(string text) => Eventually.SeeAsync(
        () => Files.Log.Tail(9).Any(line => line.Text.Contains(text, StringComparison.Ordinal)), static seen => seen, text, Token);
}
