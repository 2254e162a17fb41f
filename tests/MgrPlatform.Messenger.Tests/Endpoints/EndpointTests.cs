using System.Net;
using MgrPlatform.Messenger.Protocol;
using MgrPlatform.Messenger.Transport;
using MgrPlatform.Wire.Cephx;
using MgrPlatform.Wire.Handshake;
using MgrPlatform.Wire.Messages.Mon;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Messenger.Tests.Endpoints;

public sealed class EndpointTests
{
    // A closing connection drops what it has not sent within this limit, and a busy machine can exceed the default.
    private static readonly MessengerOptions SlowClose = MessengerOptions.Default with { CloseTimeout = TimeSpan.FromMinutes(1) };

    public static TheoryData<bool, ConnectionMode, bool> Ways => new()
    {
        { false, ConnectionMode.Crc, true },
        { false, ConnectionMode.Secure, false },
        { true, ConnectionMode.Crc, false },
        { true, ConnectionMode.Secure, true },
    };

    [Theory]
    [MemberData(nameof(Ways))]
    public async Task Messages_go_both_ways_in_order(bool isTcp, ConnectionMode mode, bool isLossy)
    {
        await using var ends = await TestEndpoints.StartAsync(isTcp ? new SocketTransport() : null, prepare: ends =>
        {
            ends.ServerPolicy = new PeerPolicy(isLossy);
            ends.ServerHandler = new RecordingHandler { OnMessage = Echo };
        });
        var connection = ends.Connect(new PeerPolicy(isLossy), mode);
        for (var number = 1; number <= 100; number++)
        {
            Assert.True(connection.Send(MemoryPeers.Message(number)));
        }

        await ends.ClientHandler.NextAsync<RecordingHandler.Ready>();
        for (var number = 1; number <= 100; number++)
        {
            Assert.Equal((ulong)number, (await ends.ClientHandler.NextAsync<IncomingMessage>()).Header.TransactionId);
        }

        Assert.Equal(mode, connection.Peer!.Mode);
        Assert.Equal(isLossy, connection.IsLossy);
    }

    [Fact]
    public async Task A_message_of_many_megabytes_arrives_whole()
    {
        await using var ends = await TestEndpoints.StartAsync(new SocketTransport());
        var data = new byte[20_000_000];
        new Random(5).NextBytes(data);

        ends.Connect().Send(MemoryPeers.Message(1) with { Data = data });

        await ends.ServerHandler.NextAsync<RecordingHandler.Ready>();
        Assert.True((await ends.ServerHandler.NextAsync<IncomingMessage>()).Data.Span.SequenceEqual(data));
    }

    [Fact]
    public async Task Peers_connect_over_IPv6()
    {
        await using var ends = await TestEndpoints.StartAsync(new SocketTransport(), address: IPAddress.IPv6Loopback);

        ends.Connect();

        await ends.ClientHandler.NextAsync<RecordingHandler.Ready>();
        var (accepted, _) = await ends.ServerHandler.NextWithConnectionAsync<RecordingHandler.Ready>();
        Assert.Equal(IPAddress.IPv6Loopback, accepted.Peer!.Addresses.Addresses[0].EndPoint!.Address);
    }

    [Fact]
    public async Task A_wrong_key_is_refused_with_the_error_from_the_server()
    {
        await using var ends = await TestEndpoints.StartAsync();
        ends.AdminKey = CephxKey.Create(KeyType.Aes256k, default, new Random(77).NextBytes);

        ends.Connect();

        var closed = await ends.ClientHandler.NextAsync<RecordingHandler.Closed>();
        Assert.Equal(CloseKind.AuthenticationRefused, closed.Reason.Kind);
        Assert.Equal(-13, closed.Reason.BadMethod!.Result);
    }

    [Fact]
    public async Task A_connection_to_an_address_without_a_listener_is_refused()
    {
        await using var ends = await TestEndpoints.StartAsync(new SocketTransport());

        ends.Connect(to: MemoryPeers.Address(port: 1, nonce: 0));

        Assert.Equal(CloseKind.ConnectionRefused, (await ends.ClientHandler.NextAsync<RecordingHandler.Closed>()).Reason.Kind);
    }

    [Fact]
    public async Task Queued_messages_are_sent_before_a_connection_closes()
    {
        await using var ends = await TestEndpoints.StartAsync(new SocketTransport(), SlowClose);
        var connection = ends.Connect();
        await ends.ClientHandler.NextAsync<RecordingHandler.Ready>();
        for (var number = 1; number <= 50; number++)
        {
            connection.Send(MemoryPeers.Message(number) with { Data = new byte[50_000] });
        }

        connection.Close("done");

        Assert.False(connection.Send(MemoryPeers.Message(51)));
        Assert.Equal(CloseKind.ClosedByUs, (await ends.ClientHandler.NextAsync<RecordingHandler.Closed>()).Reason.Kind);
        await ends.ServerHandler.NextAsync<RecordingHandler.Ready>();
        for (var number = 1; number <= 50; number++)
        {
            Assert.Equal((ulong)number, (await ends.ServerHandler.NextAsync<IncomingMessage>()).Header.TransactionId);
        }

        Assert.Equal(CloseKind.Reset, (await ends.ServerHandler.NextAsync<RecordingHandler.Closed>()).Reason.Kind);
    }

    [Fact]
    public async Task Queued_messages_are_sent_on_close_even_while_the_peer_keeps_sending()
    {
        await using var ends = await TestEndpoints.StartAsync(new SocketTransport(), SlowClose);
        var connection = ends.Connect();
        var (accepted, _) = await ends.ServerHandler.NextWithConnectionAsync<RecordingHandler.Ready>();
        await ends.ClientHandler.NextAsync<RecordingHandler.Ready>();
        for (var number = 1; number <= 300; number++)
        {
            accepted.Send(MemoryPeers.Message(number) with { Data = new byte[50_000] });
            connection.Send(MemoryPeers.Message(number) with { Data = new byte[50_000] });
        }

        connection.Close("done");

        for (var number = 1; number <= 300; number++)
        {
            Assert.Equal((ulong)number, (await ends.ServerHandler.NextAsync<IncomingMessage>()).Header.TransactionId);
        }
    }

    [Fact]
    public async Task An_authenticator_exception_fails_only_its_own_connection()
    {
        await using var ends = await TestEndpoints.StartAsync();

        ends.Client.Connect(
            ends.Address, ends.Options(PeerPolicy.Lossy) with { Authenticator = () => throw new InvalidOperationException("bug") });

        Assert.Equal(CloseKind.HandlerFailed, (await ends.ClientHandler.NextAsync<RecordingHandler.Closed>()).Reason.Kind);
        ends.Connect();
        await ends.ClientHandler.NextAsync<RecordingHandler.Ready>();
    }

    [Fact]
    public async Task Stopping_an_endpoint_flushes_its_queues_and_notifies_every_handler()
    {
        await using var ends = await TestEndpoints.StartAsync(options: SlowClose);
        var connection = ends.Connect();
        await ends.ClientHandler.NextAsync<RecordingHandler.Ready>();
        connection.Send(MemoryPeers.Message(1));

        await ends.Client.DisposeAsync();

        await ends.ClientHandler.NextAsync<RecordingHandler.Closed>();
        await ends.ServerHandler.NextAsync<RecordingHandler.Ready>();
        await ends.ServerHandler.NextAsync<IncomingMessage>();
        await ends.ServerHandler.NextAsync<RecordingHandler.Closed>();
        Assert.Empty(ends.Client.Connections);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_peer_that_writes_after_the_close_still_gets_the_last_message(bool isTcp)
    {
        var isBusy = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var isClosed = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        await using var ends = await TestEndpoints.StartAsync(
            isTcp ? new SocketTransport() : null,
            SlowClose,
            prepare: ends => ends.ServerHandler = new RecordingHandler { OnMessage = ReplyLateAsync });
        var connection = ends.Connect();
        connection.Send(MemoryPeers.Message(1));
        await isBusy.Task.WaitAsync(TimeSpan.FromMinutes(1), TestContext.Current.CancellationToken);

        connection.Send(MemoryPeers.Message(2));
        connection.Close("that was all");
        if (!isTcp)
        {
            await ends.ClientHandler.SkipToAsync<RecordingHandler.Closed>(); // A socket's owner is told when the peer has closed too.
        }

        isClosed.SetResult();

        await ends.ServerHandler.NextAsync<RecordingHandler.Ready>();
        Assert.Equal(1ul, (await ends.ServerHandler.NextAsync<IncomingMessage>()).Header.TransactionId);
        Assert.Equal(2ul, (await ends.ServerHandler.NextAsync<IncomingMessage>()).Header.TransactionId);
        await ends.ServerHandler.NextAsync<RecordingHandler.Closed>();

        async ValueTask ReplyLateAsync(PeerConnection peer, IncomingMessage message)
        {
            isBusy.TrySetResult();
            await isClosed.Task;
            peer.Queue(new MMonGetMap());
            peer.Flush();
        }
    }

    private static ValueTask Echo(PeerConnection connection, IncomingMessage message)
    {
        Assert.True(connection.Send(MemoryPeers.Message((int)message.Header.TransactionId)));
        return ValueTask.CompletedTask;
    }
}
