using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using MgrPlatform.Modules.Data.Settings;
using MgrPlatform.Modules.Runs.Runtimes.Rpc;
using MgrPlatform.PluginSdk;

namespace MgrPlatform.Modules.Tests.Runtimes;

public sealed class RpcConnectionTests : IAsyncDisposable
{
    private static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(20);
    private readonly ScriptedHandler _handler = new();
    private readonly Stream _theirs;
    private readonly StreamReader _lines;
    private readonly Stream _ours;
    private RpcConnection? _connection;

    public RpcConnectionTests()
    {
        (_ours, _theirs) = DuplexPipe.Create();
        _lines = new StreamReader(_theirs, new UTF8Encoding(false));
    }

    public async ValueTask DisposeAsync()
    {
        await _theirs.DisposeAsync();
        if (_connection is not null)
        {
            await _connection.DisposeAsync();
        }

        await _ours.DisposeAsync();
        _lines.Dispose();
    }

    [Fact]
    public async Task An_outgoing_request_gets_its_response()
    {
        var connection = Start();
        var call = connection.Begin("command", writer => writer.WriteNumber("x", 1));

        var request = await ReadAsync();
        await SendAsync($$$"""{"jsonrpc":"2.0","id":{{{request["id"]}}},"result":{"retval":0}}""");

        Assert.Equal("command", (string?)request["method"]);
        Assert.Equal(1, (int?)request["params"]!["x"]);
        Assert.Equal(0, (await call.Reply.WaitAsync(WaitTimeout, TestContext.Current.CancellationToken)).GetProperty("retval").GetInt32());
        Assert.Equal(0, connection.CallsInFlight);
    }

    [Fact]
    public async Task A_message_is_written_by_its_sender_without_a_thread_switch()
    {
        var connection = Start();
        var buffer = new byte[1024];
        for (var message = 0; message < 100; message++)
        {
            connection.Notify("options", static _ => { });

            var read = _theirs.ReadAsync(buffer, TestContext.Current.CancellationToken);
            Assert.True(read.IsCompleted);
            Assert.Equal((byte)'\n', buffer[await read - 1]);
        }
    }

    [Fact]
    public async Task Responses_may_arrive_out_of_order()
    {
        var connection = Start();
        var first = connection.Begin("a", static _ => { });
        var second = connection.Begin("b", static _ => { });
        var (one, two) = ((await ReadAsync())["id"], (await ReadAsync())["id"]);

        await SendAsync($$"""{"id":{{two}},"result":"b"}""", $$"""{"id":{{one}},"result":"a"}""", """{"id":99,"result":"nobody asked"}""");

        Assert.Equal("a", (await first.Reply.WaitAsync(WaitTimeout, TestContext.Current.CancellationToken)).GetString());
        Assert.Equal("b", (await second.Reply.WaitAsync(WaitTimeout, TestContext.Current.CancellationToken)).GetString());
        Assert.False(connection.Ended.IsCompleted);
    }

    [Fact]
    public async Task An_error_carries_errno_traceback_file_and_line()
    {
        var call = Start().Begin("initialize", static _ => { });
        var id = (await ReadAsync())["id"];

        await SendAsync(
            $$$$"""{"id":{{{{id}}}},"error":{"code":-32000,"message":"bad","data":{"errno":-2,"file":"module.py","line":3,"traceback":"T"}}}""");

        var error = await Assert.ThrowsAsync<ModuleCallException>(
            () => call.Reply.WaitAsync(WaitTimeout, TestContext.Current.CancellationToken));
        Assert.Equal((-2, "bad (module.py, line 3)", "T"), (error.Errno, error.Message, error.Traceback));
    }

    [Theory]
    [InlineData("""{"id":1,"error":{"code":-32601,"message":"no such method"}}""", -38, "no such method")]
    [InlineData("""{"id":1,"error":{"message":"cannot be negated","data":{"errno":-2147483648}}}""", -22, "cannot be negated")]
    [InlineData("""{"id":1,"error":{"code":"x"}}""", -22, "no reason given")]
    [InlineData("""{"id":1,"error":5}""", -22, "the response has neither result nor error")]
    [InlineData("""{"id":1}""", -22, "the response has neither result nor error")]
    public async Task An_incomplete_error_response_fails_only_its_call(string reply, int errno, string message)
    {
        var connection = Start();
        var call = connection.Begin("ping", static _ => { });
        await ReadAsync();

        await SendAsync(reply);

        var error = await Assert.ThrowsAsync<ModuleCallException>(
            () => call.Reply.WaitAsync(WaitTimeout, TestContext.Current.CancellationToken));
        Assert.Equal((errno, message), (error.Errno, error.Message));
        Assert.False(connection.Ended.IsCompleted);
    }

    [Theory]
    [InlineData("""{"id":7,"method":"echo","params":{"text":"ä"}}""", """{"jsonrpc":"2.0","id":7,"result":{"text":"ä"}}""")]
    [InlineData(
        """{"id":7,"method":"nonsense"}""",
        """{"jsonrpc":"2.0","id":7,"error":{"code":-32601,"message":"the host does not know nonsense","data":{"errno":-38}}}""")]
    [InlineData(
        """{"id":7,"method":"refuse"}""",
        """{"jsonrpc":"2.0","id":7,"error":{"code":-32000,"message":"not you","data":{"errno":-13,"traceback":"line 1"}}}""")]
    [InlineData(
        """{"id":7,"method":"break"}""",
        """{"jsonrpc":"2.0","id":7,"error":{"code":-32000,"message":"the manager failed to handle break: no space left","data":{"errno":-5}}}""")]
    [InlineData(
        """{"id":7,"method":"bug"}""",
        """{"jsonrpc":"2.0","id":7,"error":{"code":-32000,"message":"the manager failed to handle bug: no map","data":{"errno":-5}}}""")]
    public async Task Incoming_requests_get_responses(string request, string reply)
    {
        Start();

        await SendAsync(request);

        Assert.Equal(
            reply,
            (await ReadAsync()).ToJsonString(
                new JsonSerializerOptions { Encoder = System.Text.Encodings.Web.JavaScriptEncoder.UnsafeRelaxedJsonEscaping }));
    }

    [Theory]
    [InlineData("{}")]
    [InlineData("""{"number":"five"}""")]
    [InlineData("""{"number":5.5}""")]
    [InlineData("[1]")]
    public async Task Bad_params_get_an_invalid_params_error(string parameters)
    {
        Start();

        await SendAsync($$"""{"id":7,"method":"shape","params":{{parameters}}}""");

        var error = (await ReadAsync())["error"]!;
        Assert.Equal((-32602, -22), ((int)error["code"]!, (int)error["data"]!["errno"]!));
        Assert.StartsWith("bad params for shape: ", (string?)error["message"], StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_line_that_is_not_JSON_gets_an_error_and_closes_the_connection()
    {
        var connection = Start();
        var call = connection.Begin("ping", static _ => { });
        await ReadAsync();

        await SendAsync("hello?");

        Assert.Equal(-32700, (int)(await ReadAsync())["error"]!["code"]!);
        Assert.StartsWith(
            "it sent a line that is not JSON",
            await connection.Ended.WaitAsync(WaitTimeout, TestContext.Current.CancellationToken),
            StringComparison.Ordinal);
        await Assert.ThrowsAsync<RpcException>(() => call.Reply.WaitAsync(WaitTimeout, TestContext.Current.CancellationToken));
    }

    [Fact]
    public async Task A_message_that_is_nested_too_deeply_fails_only_its_own_call()
    {
        var deep = new string('[', 100_000) + new string(']', 100_000);
        var connection = Start();
        var call = connection.Begin("remote", static _ => { });
        var id = (await ReadAsync())["id"];

        await SendAsync($$"""{"method":"log","params":{{deep}}}""");
        await SendAsync($$"""{"result":{{deep}},"id":{{id}}}""");
        await SendAsync($$"""{"params":{{deep}},"id":7,"method":"echo"}""");

        var refusal = await ReadAsync();
        Assert.Equal((7, -22), ((int)refusal["id"]!, (int)refusal["error"]!["data"]!["errno"]!));
        var error = await Assert.ThrowsAsync<ModuleCallException>(() => call.Reply);
        Assert.Equal("the message is nested more than 64 levels deep", error.Message);
        Assert.Contains(error.Message, Assert.Single(_handler.Discarded), StringComparison.Ordinal);
        Assert.False(connection.Ended.IsCompleted);
    }

    [Theory]
    [InlineData("[1,2]", "it sent a line that is not JSON (a message must be an object)")]
    [InlineData("""{"id":3}""", "it sent a line that is not JSON (a message must be a request, a notification or a response)")]
    [InlineData("""{"method":"log"}""", "it violated the runner protocol: ")]
    public async Task An_invalid_message_closes_the_connection(string line, string reason)
    {
        var connection = Start();

        await SendAsync(line);

        Assert.StartsWith(
            reason, await connection.Ended.WaitAsync(WaitTimeout, TestContext.Current.CancellationToken), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("""party \ud83c""", "party \ufffd")]
    [InlineData("""\uDF89 party""", "\ufffd party")]
    [InlineData("""\ud83c\ud83c\udf89""", "\ufffd🎉")]
    [InlineData("""\ud83c\n\udf89""", "\ufffd\n\ufffd")]
    [InlineData("""C:\\ud83c\\udf89 \ud83c\udf89""", "C:\\ud83c\\udf89 🎉")]
    public async Task A_string_cut_inside_a_character_is_still_decoded(string sent, string text)
    {
        var connection = Start();
        var call = connection.Begin("command", static _ => { });
        var id = (await ReadAsync())["id"];

        await SendAsync(
            $$$"""{"id":1,"method":"echo","params":{"text":"{{{sent}}}"}}""", $$$"""{"id":{{{id}}},"error":{"message":"{{{sent}}}"}}""");

        Assert.Equal(text, (string?)(await ReadAsync())["result"]!["text"]);
        Assert.Equal(
            text,
            (await Assert.ThrowsAsync<ModuleCallException>(
                () => call.Reply.WaitAsync(WaitTimeout, TestContext.Current.CancellationToken))).Message);
    }

    [Fact]
    public async Task A_line_that_is_not_UTF8_closes_the_connection()
    {
        var connection = Start();

        await _theirs.WriteAsync(
            Encoding.Latin1.GetBytes("""{"id":1,"method":"echo","params":{"text":"ä"}}""" + "\n"), TestContext.Current.CancellationToken);

        Assert.Equal(
            "it sent a line that is not JSON (it is not UTF-8)",
            await connection.Ended.WaitAsync(WaitTimeout, TestContext.Current.CancellationToken));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_line_above_the_limit_closes_the_connection(bool isWhole)
    {
        var connection = Start(new RpcLimits { MessageBytes = 1000 });
        var line = $$"""{"method":"x","params":"{{new string('a', 1200)}}"}""" + (isWhole ? "\n" : "");

        await _theirs.WriteAsync(Encoding.UTF8.GetBytes(line), TestContext.Current.CancellationToken);

        Assert.Equal(
            "it sent a message above the limit of 1000 bytes",
            await connection.Ended.WaitAsync(WaitTimeout, TestContext.Current.CancellationToken));
        Assert.Empty(_handler.Notified);
    }

    [Fact]
    public async Task A_long_line_may_come_in_many_pieces()
    {
        Start();
        var text = new string('x', 200_000);
        var line = Encoding.UTF8.GetBytes($$$"""{"id":1,"method":"echo","params":{"text":"{{{text}}}"}}""" + "\n");

        for (var sent = 0; sent < line.Length; sent += 1777)
        {
            await _theirs.WriteAsync(line.AsMemory(sent, Math.Min(1777, line.Length - sent)), TestContext.Current.CancellationToken);
        }

        Assert.Equal(text, (string?)(await ReadAsync())["result"]!["text"]);
    }

    [Fact]
    public async Task Requests_over_the_limit_get_EAGAIN()
    {
        Start(new RpcLimits { Requests = 2, RequestsInFlight = 1 });

        await SendAsync("""{"id":1,"method":"hold"}""", """{"id":2,"method":"hold"}""", """{"id":3,"method":"hold"}""");
        var refused = await ReadAsync();
        _handler.Release.SetResult();
        var others = new[] { (int)(await ReadAsync())["id"]!, (int)(await ReadAsync())["id"]! };
        await SendAsync("""{"id":4,"method":"echo","params":{"text":"again"}}""");

        Assert.Equal((3, -11), ((int)refused["id"]!, (int)refused["error"]!["data"]!["errno"]!));
        Assert.Equal([1, 2], others.Order());
        Assert.Equal("again", (string?)(await ReadAsync())["result"]!["text"]);
    }

    [Fact]
    public async Task Requests_beyond_those_in_progress_start_in_order_and_do_not_delay_another_method()
    {
        Start(new RpcLimits { RequestsInFlight = 3 });
        var numbers = Enumerable.Range(1, 1000).ToList();

        await SendAsync([.. numbers.Select(static id => $$$"""{"id":{{{id}}},"method":"hold","params":{"n":{{{id}}}}}""")]);
        await SendAsync("""{"id":0,"method":"echo","params":{"text":"quick"}}""");
        Assert.Equal("quick", (string?)(await ReadAsync())["result"]!["text"]);
        Assert.Equal(3, _handler.Started.Count);
        _handler.Release.SetResult();

        foreach (var _ in numbers)
        {
            Assert.NotNull((await ReadAsync())["result"]);
        }

        Assert.Equal(numbers, _handler.Started.Select(static call => call.GetProperty("n").GetInt32()));
    }

    [Fact]
    public async Task A_thousand_calls_into_other_modules_are_in_progress_at_a_time()
    {
        Start();

        await SendAsync([.. Enumerable.Range(1, 1000).Select(static id => $$"""{"id":{{id}},"method":"remote"}""")]);
        await SendAsync("""{"id":0,"method":"echo","params":{"text":"all were read"}}""");
        await ReadAsync();

        Assert.Equal(1000, _handler.Started.Count);
    }

    [Fact]
    public async Task Requests_with_too_many_bytes_in_total_get_EAGAIN_and_short_ones_still_pass()
    {
        Start(new RpcLimits { BufferBytes = 15_000 });
        var text = new string('x', 10_000);

        await SendAsync([.. Enumerable.Range(1, 2).Select(id => $$$"""{"id":{{{id}}},"method":"hold","params":{"text":"{{{text}}}"}}""")]);
        var refused = await ReadAsync();
        await SendAsync("""{"id":3,"method":"echo","params":{"text":"short"}}""");

        Assert.Equal((2, -11), ((int)refused["id"]!, (int)refused["error"]!["data"]!["errno"]!));
        Assert.Equal("short", (string?)(await ReadAsync())["result"]!["text"]);
    }

    [Fact]
    public async Task An_abandoned_call_is_cancelled_by_its_id()
    {
        var connection = Start();
        using var gone = new CancellationTokenSource();
        var waiting = connection.Begin("command", static _ => { }).WaitAsync(gone.Token);
        var id = (int)(await ReadAsync())["id"]!;

        await gone.CancelAsync();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => waiting);
        var cancel = await ReadAsync();
        Assert.Equal(("cancel", id, false), ((string?)cancel["method"], (int)cancel["params"]!["id"]!, cancel.ContainsKey("id")));
    }

    [Fact]
    public async Task Every_pending_call_fails_when_the_peer_closes()
    {
        var connection = Start();
        var calls = Enumerable.Range(0, 5).Select(_ => connection.Begin("ping", static _ => { })).ToList();

        await _theirs.DisposeAsync();

        foreach (var call in calls)
        {
            await Assert.ThrowsAsync<RpcException>(() => call.Reply.WaitAsync(WaitTimeout, TestContext.Current.CancellationToken));
        }

        Assert.Equal("", await connection.Ended.WaitAsync(WaitTimeout, TestContext.Current.CancellationToken));
        await Assert.ThrowsAsync<RpcException>(
            () => connection.Begin("late", static _ => { }).Reply.WaitAsync(WaitTimeout, TestContext.Current.CancellationToken));
    }

    [Theory]
    [InlineData(4, 1_000_000)]
    [InlineData(1_000, 100_000)]
    public async Task A_peer_that_does_not_read_is_disconnected(int messages, long bytes)
    {
        var connection = Start(new RpcLimits { OutboxMessages = messages, OutboxBytes = bytes });
        var text = new string('x', 10_000);

        for (var message = 0; message < 50; message++)
        {
            connection.Notify("options", writer => writer.WriteString("text", text));
        }

        Assert.Equal(
            "it stopped reading the manager's messages",
            await connection.Ended.WaitAsync(WaitTimeout, TestContext.Current.CancellationToken));
    }

    [Fact]
    public async Task Large_results_wait_for_a_slow_reader_and_do_not_close_its_connection()
    {
        var connection = Start(new RpcLimits { OutboxBytes = 300_000 });
        await SendAsync([.. Enumerable.Range(1, 20).Select(static id => $$"""{"id":{{id}},"method":"bulk"}"""), """{"method":"heard"}"""]);
        while (_handler.Notified.IsEmpty && !connection.Ended.IsCompleted)
        {
            await Task.Yield();
        }

        List<int> responses = [];
        while (responses.Count < 20 && !connection.Ended.IsCompleted)
        {
            responses.Add((int)(await ReadAsync())["id"]!);
        }

        Assert.Equal(Enumerable.Range(1, 20), responses.Order());
    }

    [Fact]
    public async Task Messages_of_a_batch_arrive_whole_and_in_order()
    {
        var connection = Start();
        int[] lengths = [1, 20_000, 20_000, 0, 100_000, 5];

        WriteBatch.Begin();
        Array.ForEach(lengths, length => connection.Notify("text", writer => writer.WriteString("text", new string('x', length))));
        WriteBatch.End();

        foreach (var length in lengths)
        {
            Assert.Equal(length, $"{(await ReadAsync())["params"]!["text"]}".Length);
        }
    }

    [Theory]
    [InlineData("route", true)]
    [InlineData("command", false)]
    public async Task Only_the_response_of_a_route_holds_writes_back_and_not_while_the_next_line_is_incomplete(string method, bool isHeld)
    {
        var connection = Start();
        var call = connection.Begin(method, static _ => { });
        var wasHeld = call.Reply.ContinueWith(
            _ =>
            {
                connection.Notify("forwarded", static _ => { });
                return !WriteBatch.Ended.IsCompleted;
            },
            CancellationToken.None, TaskContinuationOptions.ExecuteSynchronously, TaskScheduler.Default);

        var lines = $$$"""{"id":{{{(await ReadAsync())["id"]}}},"result":{}}""" + "\n{\"id\":";
        await _theirs.WriteAsync(Encoding.UTF8.GetBytes(lines), TestContext.Current.CancellationToken);

        Assert.Equal(("forwarded", isHeld), ((string?)(await ReadAsync())["method"], await wasHeld));
    }

    [Fact]
    public async Task An_oversized_outgoing_message_fails_only_its_own_call()
    {
        var connection = Start(new RpcLimits { MessageBytes = 1000 });

        var call = connection.Begin("command", writer => writer.WriteString("inbuf", new string('x', 1000)));

        Assert.Equal(
            -7,
            (await Assert.ThrowsAsync<ModuleCallException>(
                () => call.Reply.WaitAsync(WaitTimeout, TestContext.Current.CancellationToken))).Errno);
        await SendAsync("""{"id":1,"method":"echo","params":{"text":"still here"}}""");
        Assert.Equal("still here", (string?)(await ReadAsync())["result"]!["text"]);
    }

    [Fact]
    public async Task A_running_handler_is_cancelled_when_the_connection_closes()
    {
        var connection = Start();
        await SendAsync("""{"id":1,"method":"hold"}""", """{"method":"heard"}""");
        while (_handler.Notified.IsEmpty)
        {
            await Task.Yield();
        }

        connection.End("it was killed");

        Assert.Equal("it was killed", await connection.Ended.WaitAsync(WaitTimeout, TestContext.Current.CancellationToken));
        await connection.DisposeAsync().AsTask().WaitAsync(WaitTimeout, TestContext.Current.CancellationToken);
    }

    private RpcConnection Start(RpcLimits? limits = null)
    {
        _connection = new RpcConnection(_ours, _handler, limits ?? new RpcLimits());
        _connection.Start();
        return _connection;
    }

    private async Task SendAsync(params string[] lines) =>
        await _theirs.WriteAsync(Encoding.UTF8.GetBytes(string.Join('\n', lines) + "\n"), TestContext.Current.CancellationToken);

    private async Task<JsonObject> ReadAsync() =>
        JsonNode.Parse((await _lines.ReadLineAsync().WaitAsync(WaitTimeout, TestContext.Current.CancellationToken))!)!.AsObject();
}
