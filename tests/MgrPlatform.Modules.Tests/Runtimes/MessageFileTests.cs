using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using MgrPlatform.Linux;
using MgrPlatform.Modules.Data.Settings;
using MgrPlatform.Modules.Runs.Runtimes.Rpc;
using MgrPlatform.PluginSdk;

namespace MgrPlatform.Modules.Tests.Runtimes;

/// <summary>The host's side of large messages. The test plays the runner, and a line has at most 1,000 bytes.</summary>
public sealed class MessageFileTests : IAsyncDisposable
{
    private static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(20);
    private static readonly string LongText = new('x', 5000);

    private readonly string _folder = Directory.CreateTempSubdirectory("mgrp-").FullName;
    private readonly ScriptedHandler _handler = new();
    private readonly Stream _theirs;
    private readonly StreamReader _lines;
    private readonly MessageFiles _files;
    private readonly RpcConnection _connection;

    public MessageFileTests()
    {
        var limits = new RpcLimits { MessageBytes = 1000, InlineBytes = 500, FileBytes = 10_000, FileTokens = 200, BufferBytes = 250_000 };
        (var ours, _theirs) = DuplexPipe.Create();
        _lines = new StreamReader(_theirs, new UTF8Encoding(false));
        Directory.CreateDirectory(MemoryFolder);
        _files = new MessageFiles(MemoryFolder, Path.Combine(_folder, "disk", "run"), limits) { IsAccepted = true };
        _connection = new RpcConnection(ours, _handler, limits, _files);
        _connection.Start();
    }

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private string MemoryFolder => Path.Combine(_folder, "memory");

    public async ValueTask DisposeAsync()
    {
        await _theirs.DisposeAsync();
        await _connection.DisposeAsync();
        _lines.Dispose();
        _files.Dispose();
        Directory.Delete(_folder, recursive: true);
    }

    [Fact]
    public async Task A_request_and_its_result_pass_as_files_which_are_deleted_once_they_are_read()
    {
        await SendAsync(new { id = 1, method = "echo", params_file = WriteFile($$"""{"text":"{{LongText}}"}""") });
        var path = (string)(await ReadAsync())["result_file"]!;
        Assert.Equal($$"""{"text":"{{LongText}}"}""", await File.ReadAllTextAsync(path, Token));

        await SendAsync(new { method = "file_read", @params = new { path } });
        await RequireConnectionAsync();

        Assert.Empty(Directory.GetFiles(_folder, "*", SearchOption.AllDirectories));
    }

    [Fact]
    public async Task The_hosts_request_and_the_runners_result_pass_as_files()
    {
        var call = _connection.Begin("command", static writer => writer.WriteString("inbuf", LongText));
        var request = await ReadAsync();

        await SendAsync(new { id = (int)request["id"]!, result_file = WriteFile("""{"stdout":"\ud83c"}""") });

        Assert.Equal($$"""{"inbuf":"{{LongText}}"}""", await File.ReadAllTextAsync((string)request["params_file"]!, Token));
        Assert.Equal("\ufffd", (await call.Reply.WaitAsync(WaitTimeout, Token)).GetProperty("stdout").GetString());
    }

    [Theory]
    [InlineData("outside", -22, "must be in the directory")]
    [InlineData("parent", -22, "must be in the directory")]
    [InlineData("link", -5, "cannot open")]
    [InlineData("fifo", -5, "not a regular file")]
    [InlineData("directory", -5, "not a regular file")]
    [InlineData("missing", -5, "cannot open")]
    [InlineData("large", -7, "limit of 10000")]
    [InlineData("tokens", -7, "more than 200 JSON tokens")]
    [InlineData("deep", -22, "nested more than 64")]
    [InlineData("empty", -22, "not JSON")]
    [InlineData("cut", -22, "not JSON")]
    public async Task A_bad_file_fails_only_its_own_call(string kind, int errno, string message)
    {
        var secret = Path.Combine(_folder, "secret.json");
        await File.WriteAllTextAsync(secret, """{"text":"secret"}""", Token);
        var inside = Path.Combine(_files.RunnerFolder!, "file.json");
        var path = kind switch
        {
            "outside" => secret,
            "parent" => $"{_files.RunnerFolder}/../../secret.json",
            "link" => File.CreateSymbolicLink(inside, secret).FullName,
            "fifo" => NamedPipe.TryCreate(inside) ? inside : "",
            "directory" => Directory.CreateDirectory(inside).FullName,
            "large" => WriteFile($"\"{LongText}{LongText}\""),
            "tokens" => WriteFile($"[{string.Join(',', Enumerable.Repeat(0, 200))}]"),
            "deep" => WriteFile(new string('[', 64) + new string(']', 64)),
            "empty" => WriteFile(""),
            "cut" => WriteFile("""{"text":"""),
            _ => inside,
        };

        await SendAsync(new { id = 1, method = "echo", params_file = path });
        var error = (await ReadAsync())["error"]!;

        Assert.Contains(message, (string?)error["message"], StringComparison.Ordinal);
        Assert.Equal(errno, (int)error["data"]!["errno"]!);
        Assert.True(File.Exists(secret));
        Assert.Empty(Directory.GetFileSystemEntries(_files.RunnerFolder!));
        await RequireConnectionAsync();
    }

    [Fact]
    public async Task A_runner_cannot_make_the_host_delete_another_file()
    {
        var socket = Path.Combine(MemoryFolder, "s");
        await File.WriteAllTextAsync(socket, "", Token);

        await SendAsync(new { method = "file_read", @params = new { path = socket } });
        await SendAsync(new { id = 77, result_file = socket });
        await RequireConnectionAsync();

        Assert.True(File.Exists(socket));
    }

    [Fact]
    public async Task Unread_files_are_bounded_and_a_dropped_result_does_not_invite_a_retry()
    {
        List<JsonObject> responses = [];
        for (var id = 1; id <= 3; id++)
        {
            await SendAsync(new { id, method = "bulk" });
            responses.Add(await ReadAsync());
        }

        var request = _connection.Begin("command", static writer => writer.WriteString("inbuf", new string('x', 100_000)));
        await SendAsync(new { method = "file_read", @params = new { path = (string)responses[0]["result_file"]! } });
        await SendAsync(new { id = 4, method = "bulk" });

        Assert.Equal(-105, (int)responses[2]["error"]!["data"]!["errno"]!);
        Assert.Equal(-11, (await Assert.ThrowsAsync<ModuleCallException>(() => request.Reply)).Errno);
        Assert.NotNull((await ReadAsync())["result_file"]);
    }

    [Fact]
    public async Task Without_space_for_a_file_a_message_that_fits_a_line_is_still_sent()
    {
        Directory.Delete(MemoryFolder);
        Directory.Delete(_files.RunnerFolder!);

        await SendAsync(new { id = 1, method = "echo", @params = new { text = LongText[..700] } });
        Assert.Equal(LongText[..700], (string?)(await ReadAsync())["result"]!["text"]);
        await SendAsync(new { id = 2, method = "bulk" });
        Assert.Contains("needs a file", (string?)(await ReadAsync())["error"]!["message"], StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_runner_without_message_files_gets_a_path_where_the_protocol_has_one_and_otherwise_an_error()
    {
        _files.IsAccepted = false;

        await SendAsync(new { id = 1, method = "value" });
        Assert.Equal($"\"{LongText}\"", await File.ReadAllTextAsync((string)(await ReadAsync())["result"]!["path"]!, Token));
        await SendAsync(new { id = 2, method = "bulk" });
        Assert.Equal(-7, (int)(await ReadAsync())["error"]!["data"]!["errno"]!);
    }

    private string WriteFile(string text)
    {
        var path = Path.Combine(_files.RunnerFolder!, Path.GetRandomFileName());
        File.WriteAllText(path, text);
        return path;
    }

    /// <summary>The host reads in order, so it has also handled all earlier messages.</summary>
    private async Task RequireConnectionAsync()
    {
        await SendAsync(new { id = 99, method = "echo", @params = new { text = "here" } });
        Assert.Equal("here", (string?)(await ReadAsync())["result"]!["text"]);
    }

    private async Task SendAsync(object message) =>
        await _theirs.WriteAsync(Encoding.UTF8.GetBytes(JsonSerializer.Serialize(message) + "\n"), Token);

    private async Task<JsonObject> ReadAsync() =>
        JsonNode.Parse((await _lines.ReadLineAsync(Token).AsTask().WaitAsync(WaitTimeout, Token))!)!.AsObject();
}
