using System.Net;
using MgrPlatform.Client.Monitors;
using MgrPlatform.Commands;
using MgrPlatform.Messenger.Transport;
using MgrPlatform.TestKit;
using MgrPlatform.Wire.Cephx;
using MgrPlatform.Wire.Handshake;
using MgrPlatform.Wire.Messages.Mon;
using MgrPlatform.Wire.Primitives;
using Microsoft.Extensions.Logging.Abstractions;

namespace MgrPlatform.Client.Tests.Monitors;

/// <summary>The whole client against a monitor on the messenger's server side, in memory.</summary>
public sealed class MonitorClientTests : IAsyncLifetime
{
    private const string Status = "{\"prefix\":\"status\"}";

    // For a crowded machine: it only matters when something hangs.
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(60);
    private static readonly IPEndPoint Place = new(IPAddress.Loopback, 3300);

    private readonly MemoryTransport _transport = new();
    private readonly TestKeys _keys = new();
    private FakeMonitor _monitor = null!;
    private CephxKey _key = null!;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync()
    {
        _key = _keys.Add(MachineHarness.Admin);
        _monitor = new FakeMonitor(_keys, _transport, Place);
        await _monitor.StartAsync();
    }

    public ValueTask DisposeAsync() => _monitor.DisposeAsync();

    [Theory]
    [InlineData(KeyType.Aes, ConnectionMode.Crc)]
    [InlineData(KeyType.Aes, ConnectionMode.Secure)]
    [InlineData(KeyType.Aes256k, ConnectionMode.Crc)]
    [InlineData(KeyType.Aes256k, ConnectionMode.Secure)]
    public async Task A_command_succeeds_with_either_key_type_in_either_connection_mode(KeyType type, ConnectionMode mode)
    {
        var key = _keys.Add(MachineHarness.Admin, type);
        await using var client = await ConnectAsync(Options() with { Key = key, MonitorModes = [mode] });

        var reply = await client.Monitors.CommandAsync(Status, default, Limit, Token);

        Assert.Equal((0, "done", Status), (reply.Code, reply.Status, reply.OutputText));
        Assert.NotEqual(0UL, client.Monitors.GlobalId);
    }

    [Fact]
    public async Task The_client_connects_with_authentication_disabled()
    {
        var place = new IPEndPoint(IPAddress.Loopback, 3301);
        await using var monitor = new FakeMonitor(_keys, _transport, place) { HasCephx = false };
        await monitor.StartAsync();
        await using var client = await ConnectAsync(
            Options() with { Seeds = [monitor.Address], Methods = [AuthMethod.Cephx, AuthMethod.None] });

        Assert.Equal(0, (await client.Monitors.CommandAsync(Status, default, Limit, Token)).Code);
        Assert.Null(client.Monitors.Credentials.Tickets);
    }

    [Fact]
    public async Task A_wrong_key_fails_with_EACCES_and_an_error_message()
    {
        var error = await Assert.ThrowsAsync<ClientException>(
            () => ConnectAsync(Options() with { Key = CephxKey.Create(KeyType.Aes256k, default, TestKeys.Random) }));

        Assert.Equal(Errno.AccessDenied, error.Errno);
        Assert.Contains("authentication failed for client.admin", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_unknown_entity_looks_like_a_wrong_key()
    {
        var error = await Assert.ThrowsAsync<ClientException>(
            () => ConnectAsync(Options() with { Name = new EntityName(EntityType.Client, "nobody") }));

        Assert.Equal(Errno.AccessDenied, error.Errno);
    }

    [Fact]
    public async Task Without_a_monitor_connecting_fails_with_ETIMEDOUT_and_names_the_address()
    {
        await _monitor.StopAsync();

        var error = await Assert.ThrowsAsync<ClientException>(() => ConnectAsync(Options(), TimeSpan.FromSeconds(0.5)));

        Assert.Equal(Errno.TimedOut, error.Errno);
        Assert.Contains("127.0.0.1:3300", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_monitor_that_sends_no_configuration_is_named_as_the_reason()
    {
        var place = new IPEndPoint(IPAddress.Loopback, 3302);
        await using var monitor = new FakeMonitor(_keys, _transport, place) { SendsConfig = false };
        await monitor.StartAsync();

        // On a busy machine a second is too short to log in, and that is what is named then.
        var limit = TimeSpan.FromSeconds(0.5);
        await Eventually.SeeAsync(
            () => Assert.ThrowsAsync<ClientException>(() => ConnectAsync(Options() with { Seeds = [monitor.Address] }, limit *= 2)),
            static error => error.Message.Contains("no configuration", StringComparison.Ordinal),
            "the reason is named",
            Token);
    }

    [Fact]
    public async Task Pending_commands_and_the_global_id_survive_a_monitor_restart()
    {
        await using var client = await ConnectAsync(Options());
        var globalId = client.Monitors.GlobalId;
        _monitor.IsMute = true;
        var waiting = Enumerable.Range(0, 50)
            .Select(i => client.Monitors.CommandAsync($"{{\"prefix\":\"log\",\"n\":{i}}}", default, Limit, Token)).ToArray();
        await UntilAsync(() => _monitor.Commands.Count == 50);

        await _monitor.StopAsync();
        _monitor.IsMute = false;
        await _monitor.StartAsync();
        var replies = await Task.WhenAll(waiting).WaitAsync(Limit, Token);

        Assert.All(replies, static reply => Assert.Equal(0, reply.Code));
        Assert.Equal(100, _monitor.Commands.Count);
        Assert.Equal(_monitor.Commands.Take(50), _monitor.Commands.Skip(50));
        Assert.All(_monitor.Logins, login => Assert.Equal(globalId, login));
        Assert.Equal(globalId, client.Monitors.GlobalId);
    }

    [Fact]
    public async Task A_command_without_a_reply_times_out()
    {
        await using var client = await ConnectAsync(Options());
        _monitor.IsMute = true;

        var reply = await client.Monitors.CommandAsync(Status, default, TimeSpan.FromSeconds(0.2), Token).WaitAsync(Limit, Token);

        Assert.Equal(-Errno.TimedOut, reply.Code);
    }

    [Fact]
    public async Task A_command_can_be_cancelled()
    {
        await using var client = await ConnectAsync(Options());
        _monitor.IsMute = true;
        using var giveUp = new CancellationTokenSource();
        var command = client.Monitors.CommandAsync(Status, default, Limit, giveUp.Token);
        await UntilAsync(() => !_monitor.Commands.IsEmpty);

        await giveUp.CancelAsync();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => command);
    }

    [Fact]
    public async Task Closing_the_client_completes_its_pending_calls()
    {
        var client = await ConnectAsync(Options());
        _monitor.IsMute = true;
        var command = client.Monitors.CommandAsync(Status, default, Limit, Token);
        await UntilAsync(() => !_monitor.Commands.IsEmpty);

        await client.DisposeAsync();

        Assert.Equal(-Errno.NotConnected, (await command.WaitAsync(Limit, Token)).Code);
        Assert.Equal(-Errno.NotConnected, (await client.Monitors.CommandAsync(Status, default, Limit, Token)).Code);
    }

    [Fact]
    public async Task Maps_are_delivered_to_listeners_and_cached_for_later_ones()
    {
        await using var client = await ConnectAsync(Options());
        await client.Monitors.SubscribeAsync("mgrmap");
        await client.Monitors.WhenAsync(static maps => maps.MgrMap, Token).WaitAsync(Limit, Token);

        _monitor.Publish(new Wire.Messages.Mgr.MMgrMap(_monitor.MgrMap with { Epoch = 2, ActiveName = "x" }));

        var map = await client.Monitors.WhenAsync(static maps => maps.MgrMap is { Epoch: 2 } newer ? newer : null, Token)
            .WaitAsync(Limit, Token);
        Assert.Equal("x", map.ActiveName);
        Assert.Equal(1U, client.Monitors.Maps.MonMap!.Epoch);
        Assert.Empty(client.Monitors.Maps.Config!);
    }

    [Fact]
    public async Task Tickets_are_renewed_on_the_session()
    {
        await using var client = await ConnectAsync(Options());
        var before = client.Monitors.Credentials.Tickets!;
        _keys.Rotate();

        client.Monitors.Credentials.RefreshTickets();

        await UntilAsync(() => client.Monitors.Credentials.Tickets!.Services[EntityType.Osd].Blob.KeyId == 3);
        Assert.Same(before.Auth, client.Monitors.Credentials.Tickets!.Auth);
        Assert.Single(_monitor.Logins);
    }

    [Fact]
    public async Task A_cluster_log_line_is_delivered_after_a_monitor_outage()
    {
        await using var client = await ConnectAsync(Options());
        await _monitor.StopAsync();
        await client.Monitors.LogAsync(LogLevel.Warning, "cluster", "it rains");

        await _monitor.StartAsync();

        await UntilAsync(() => _monitor.Lines.Contains("it rains"));
    }

    [Fact]
    public async Task A_command_for_a_named_monitor_uses_a_separate_connection()
    {
        await using var client = await ConnectAsync(Options());

        var reply = await client.Daemons.TellMonitorAsync("a", Status, default, Limit, Token);
        var byRank = await client.Daemons.TellMonitorAsync("0", Status, default, Limit, Token);
        var unknown = await client.Daemons.TellMonitorAsync("z", Status, default, Limit, Token);

        Assert.Equal((0, "told", Status), (reply.Code, reply.Status, reply.OutputText));
        Assert.Equal(0, byRank.Code);
        Assert.Equal(-Errno.NotFound, unknown.Code);
        Assert.Equal("{\"health\":{}}", await client.Daemons.PingMonitorAsync("a", Limit, Token));
        Assert.True(_monitor.Logins.Distinct().Count() >= 2);
    }

    [Theory]
    [InlineData(EntityType.Monitor, "")]
    [InlineData(EntityType.Manager, "x")]
    [InlineData(EntityType.Osd, "0")]
    [InlineData(EntityType.Mds, "m")]
    public async Task A_tool_with_a_daemons_key_does_not_ask_for_rotating_keys(EntityType type, string id)
    {
        var name = new EntityName(type, id);
        await using var client = await ConnectAsync(Options() with { Name = name, Key = _keys.Add(name), RotatingService = type });

        Assert.Equal(0, (await client.Monitors.CommandAsync(Status, default, Limit, Token)).Code);
        Assert.Null(client.Monitors.Credentials.RotatingKeys);
    }

    [Fact]
    public async Task A_manager_map_that_cannot_be_decoded_fails_manager_commands_and_leaves_monitor_commands_working()
    {
        _monitor.MgrMap = new() { Epoch = 1, StructVersion = 10 };
        await using var client = await ConnectAsync(Options());

        var first = await client.Manager.CommandAsync(Status, default, TimeSpan.FromSeconds(20), Token);
        var second = await client.Manager.CommandAsync(Status, default, TimeSpan.FromSeconds(20), Token);
        var waiting = await Assert.ThrowsAsync<ClientException>(
            () => client.Monitors.WhenAsync(static maps => maps.MgrMap, Token).WaitAsync(TimeSpan.FromSeconds(20), Token));

        Assert.Equal((-71, -71, 71), (first.Code, second.Code, waiting.Errno)); // EPROTO
        Assert.Contains("cannot decode the MgrMap", first.Status, StringComparison.Ordinal);
        Assert.Equal(0, (await client.Monitors.CommandAsync(Status, default, Limit, Token)).Code);
        Assert.Single(_monitor.Logins);
    }

    [Fact]
    public async Task An_exception_in_the_clients_loop_fails_its_callers_and_is_not_lost()
    {
        var client = await ConnectAsync(Options());
        _monitor.IsMute = true;
        var command = client.Monitors.CommandAsync(Status, default, Timeout.InfiniteTimeSpan, Token);
        await UntilAsync(() => !_monitor.Commands.IsEmpty);
        using var listening = client.Monitors.Listen(static _ => throw new InvalidOperationException("planted"));

        _monitor.Publish(new MConfig(new Dictionary<string, string>()));

        Assert.Equal(-Errno.InputOutput, (await command.WaitAsync(Limit, Token)).Code);
        await Assert.ThrowsAsync<InvalidOperationException>(() => client.Monitors.Running.WaitAsync(Limit, Token));
        await client.DisposeAsync();
    }

    private MonitorClientOptions Options() =>
        new() { Name = MachineHarness.Admin, Key = _key, Seeds = [_monitor.Address], HuntInterval = TimeSpan.FromSeconds(3) };

    private Task<ClusterClient> ConnectAsync(MonitorClientOptions options, TimeSpan? limit = null) => ClusterClient.ConnectAsync(
        options, limit ?? Limit, _transport, TimeProvider.System, NullLoggerFactory.Instance, Token);

    /// <summary>What happens on other threads can only be looked at again and again.</summary>
    private static async Task UntilAsync(Func<bool> isTrue)
    {
        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(10));
        var end = TimeProvider.System.GetTimestamp();
        while (!isTrue())
        {
            Assert.True(TimeProvider.System.GetElapsedTime(end) < Limit, "it does not come true");
            await timer.WaitForNextTickAsync(Token);
        }
    }
}
