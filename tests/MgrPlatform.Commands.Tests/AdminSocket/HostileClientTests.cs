using MgrPlatform.Commands.AdminSocket;
using Microsoft.Extensions.Logging.Abstractions;

namespace MgrPlatform.Commands.Tests.AdminSocket;

public sealed class HostileClientTests : IDisposable
{
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(20);
    private readonly SocketFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task A_request_that_arrives_too_slowly_times_out()
    {
        await using var server = Start(new() { Path = _folder.Socket, RequestTime = TimeSpan.FromMilliseconds(300) });
        using var client = RawClient.Connect(_folder.Socket);
        using var tick = new PeriodicTimer(TimeSpan.FromMilliseconds(20));
        var reply = client.ReadAsync();
        while (!reply.IsCompleted && await client.SendAsync([(byte)'{']))
        {
            await tick.WaitForNextTickAsync(TestContext.Current.CancellationToken);
        }

        Assert.Contains(
            "ERROR: (110) Connection timed out\nthe request did not arrive within 0.3 s", await reply, StringComparison.Ordinal);
        await AwaitNoConnectionsAsync(server);
    }

    [Fact]
    public async Task A_disconnect_in_mid_request_frees_the_connection()
    {
        await using var server = Start(new() { Path = _folder.Socket });
        using (var client = RawClient.Connect(_folder.Socket))
        {
            await client.SendAsync("{\"prefix\":");
        }

        await AwaitNoConnectionsAsync(server);
        Assert.Equal("[1]2", await RawClient.AskAsync(_folder.Socket, "{\"prefix\":\"0\"}\0"));
    }

    [Fact]
    public async Task A_half_closed_connection_gets_a_reply_only_to_a_complete_request()
    {
        await using var server = Start(new() { Path = _folder.Socket });
        using var half = RawClient.Connect(_folder.Socket);
        using var whole = RawClient.Connect(_folder.Socket);

        await half.SendAsync("{\"prefix\":\"0\"}");
        half.EndSending();
        await whole.SendAsync("{\"prefix\":\"0\"}\0");
        whole.EndSending();

        Assert.Equal("", await half.ReadAsync());
        Assert.Equal("[1]2", await whole.ReadAsync());
    }

    [Fact]
    public async Task A_request_of_10_MB_is_refused_after_the_first_megabyte()
    {
        await using var server = Start(new() { Path = _folder.Socket });
        using var client = RawClient.Connect(_folder.Socket);
        var request = new byte[10 * 1024 * 1024];
        Array.Fill(request, (byte)' ');

        var wasTaken = await client.SendAsync(request);

        Assert.False(wasTaken);
        Assert.Contains(
            "ERROR: (7) Argument list too long\nthe request is longer than 1048576 bytes",
            await client.ReadAsync(),
            StringComparison.Ordinal);
        await AwaitNoConnectionsAsync(server);
    }

    [Fact]
    public async Task A_client_that_never_reads_is_dropped()
    {
        var reply = CommandResult.Success(new string('x', 8 * 1024 * 1024));
        await using var server = Start(new() { Path = _folder.Socket, ReplyTimeout = TimeSpan.FromMilliseconds(300) }, reply);
        using var client = RawClient.Connect(_folder.Socket);

        await client.SendAsync("{\"prefix\":\"x\"}\0");

        await AwaitNoConnectionsAsync(server);
    }

    [Fact]
    public async Task Connections_over_the_limit_are_refused_until_a_slot_is_free()
    {
        await using var server = Start(new() { Path = _folder.Socket, MaximumConnections = 3 });
        List<RawClient> idle = [.. Enumerable.Range(0, 3).Select(_ => RawClient.Connect(_folder.Socket))];
        await AwaitConnectionsAsync(server, 3);

        Assert.Contains("ERROR: (11) Resource temporarily unavailable\n3 commands are already running; try again",
            await RawClient.AskAsync(_folder.Socket, "{\"prefix\":\"0\"}\0"), StringComparison.Ordinal);

        idle.ForEach(client => client.Dispose());
        await AwaitNoConnectionsAsync(server);
        Assert.Equal("[1]2", await RawClient.AskAsync(_folder.Socket, "{\"prefix\":\"0\"}\0"));
    }

    [Fact]
    public async Task Idle_clients_do_not_hold_up_a_stop()
    {
        var server = Start(new() { Path = _folder.Socket, RequestTime = TimeSpan.FromMinutes(5), StopTime = TimeSpan.FromMinutes(5) });
        using var client = RawClient.Connect(_folder.Socket);
        await client.SendAsync("{");
        await AwaitConnectionsAsync(server, 1);

        await server.StopAsync().WaitAsync(Limit, TestContext.Current.CancellationToken);

        Assert.Equal("", await client.ReadAsync());
    }

    [Theory]
    [InlineData("{\"prefix\":\"x\",\"prefix\":\"y\"}\0", "invalid json")]
    [InlineData("{\"prefix\":\"x\",\"input_base64\":5}\0", "the field 'input_base64' is not a base64 string")]
    [InlineData("{\"prefix\":\"x\",\"input_base64\":\"!\"}\0", "the field 'input_base64' is not a base64 string")]
    [InlineData("{\"prefix\":\"x\",\"format\":5}\0", "invalid json, missing format and/or prefix")]
    public async Task Invalid_request_fields_are_refused_with_EINVAL(string request, string reason)
    {
        await using var server = Start(new() { Path = _folder.Socket });

        Assert.EndsWith(
            $"]ERROR: (22) Invalid argument\n{reason}\n", await RawClient.AskAsync(_folder.Socket, request), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Deep_nesting_is_refused()
    {
        await using var server = Start(new() { Path = _folder.Socket });

        var reply = await RawClient.AskAsync(_folder.Socket, "{\"prefix\":" + new string('[', 100_000) + "\0");

        Assert.Equal("[42]ERROR: (22) Invalid argument\ninvalid json\n", reply);
    }

    private static Task AwaitNoConnectionsAsync(AdminSocketServer server) => AwaitConnectionsAsync(server, 0);

    private static async Task AwaitConnectionsAsync(AdminSocketServer server, int count)
    {
        using var limit = new CancellationTokenSource(Limit);
        using var tick = new PeriodicTimer(TimeSpan.FromMilliseconds(5));
        while (server.ConnectionCount != count)
        {
            await tick.WaitForNextTickAsync(limit.Token);
        }
    }

    private static AdminSocketServer Start(AdminSocketOptions options, CommandResult? reply = null)
    {
        var server = new AdminSocketServer(
            options,
            () => CommandTable.Empty,
            (_, _) => Task.FromResult(reply ?? CommandResult.Success("ok")),
            NullLogger<AdminSocketServer>.Instance);
        server.Start();
        return server;
    }
}
