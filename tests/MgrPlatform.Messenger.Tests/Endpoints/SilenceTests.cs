using MgrPlatform.Messenger.Protocol;
using MgrPlatform.Messenger.Tests.Faults;
using MgrPlatform.Messenger.Transport;
using MgrPlatform.Wire.Encoding;

namespace MgrPlatform.Messenger.Tests.Endpoints;

/// <summary>Peers that say nothing, read nothing, or are too fast.</summary>
public sealed class SilenceTests
{
    private static readonly MessengerOptions Short = MessengerOptions.Default with
    {
        Tick = TimeSpan.FromMilliseconds(20),
        KeepaliveInterval = TimeSpan.FromMilliseconds(50),
        KeepaliveTimeout = TimeSpan.FromMilliseconds(500),
        HandshakeTimeout = TimeSpan.FromMinutes(1),
        CloseTimeout = TimeSpan.FromMilliseconds(300),
    };

    [Theory]
    [InlineData(0, 1)]
    [InlineData(1, 1)]
    [InlineData(0, 4)]
    public async Task A_silent_peer_times_out(int direction, int ticksPerCheck)
    {
        var network = new MemoryTransport();
        var silent = new[] { int.MaxValue, int.MaxValue };
        silent[direction] = 3000;
        var proxy = new FaultyTransport(network, _ => new Fault { SilentAfter = silent });
        var time = new PausedTime();

        // If the sender timed out first, the receiver would see a reset.
        var sender = Short with { KeepaliveTimeout = TimeSpan.FromMinutes(5) };
        var receiver = Short with { TicksPerLossyCheck = ticksPerCheck };
        var (client, server) = direction == 0 ? (sender, receiver) : (receiver, sender);
        await using var ends = await TestEndpoints.StartAsync(network, client, server, time, clientTransport: proxy);
        var connection = ends.Connect();
        await ends.ClientHandler.NextAsync<RecordingHandler.Ready>();
        var (accepted, _) = await ends.ServerHandler.NextWithConnectionAsync<RecordingHandler.Ready>();

        (direction == 0 ? connection : accepted).Send(MemoryPeers.Message(1) with { Data = new byte[5000] });
        time.Resume();

        var closed = await (direction == 0 ? ends.ServerHandler : ends.ClientHandler).NextAsync<RecordingHandler.Closed>();
        Assert.Equal(CloseKind.TimedOut, closed.Reason.Kind);
    }

    [Fact]
    public async Task Connecting_to_an_unresponsive_server_times_out()
    {
        var network = new MemoryTransport();
        var proxy = new FaultyTransport(network, _ => new Fault { SilentAfter = [int.MaxValue, 0] });
        await using var ends = await TestEndpoints.StartAsync(
            network,
            Short with { HandshakeTimeout = TimeSpan.FromMilliseconds(200) },
            serverOptions: Short, // It would give up at the same moment.
            clientTransport: proxy);

        ends.Connect();

        Assert.Equal(CloseKind.TimedOut, (await ends.ClientHandler.NextAsync<RecordingHandler.Closed>()).Reason.Kind);
    }

    [Fact]
    public async Task Keepalives_keep_an_idle_connection_open()
    {
        await using var ends = await TestEndpoints.StartAsync(options: Short with { KeepaliveTimeout = TimeSpan.FromSeconds(60) });
        var connection = ends.Connect();
        await ends.ClientHandler.NextAsync<RecordingHandler.Ready>();
        var seen = connection.LastSeen;

        for (var changes = 0; changes < 5;)
        {
            await Task.Yield();
            if (connection.LastSeen != seen)
            {
                seen = connection.LastSeen;
                changes++;
            }
        }

        Assert.True(connection.IsReady);
    }

    [Fact]
    public async Task A_slow_handler_applies_backpressure_and_memory_stays_bounded()
    {
        var release = new TaskCompletionSource();
        var entered = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        await using var ends = await TestEndpoints.StartAsync(
            new SocketTransport(),
            MessengerOptions.Default with { Outbox = new SessionLimits(100_000, 4_000_000) },
            prepare: ends => ends.ServerHandler = new RecordingHandler
            {
                OnMessage = async (_, _) =>
                {
                    entered.TrySetResult();
                    await release.Task;
                },
            });
        var connection = ends.Connect();
        await ends.ClientHandler.NextAsync<RecordingHandler.Ready>();
        var bytes = new byte[100_000];
        Assert.True(connection.Send(MemoryPeers.Message(1) with { Data = bytes }));
        var sent = 1;
        await entered.Task; // That message has left the outbox, which holds 39 more even if the writer stalls from now on.

        for (var attempt = 0; attempt < 20_000; attempt++)
        {
            if (connection.Send(MemoryPeers.Message(sent + 1) with { Data = bytes }))
            {
                sent++;
            }
            else
            {
                await Task.Yield();
            }
        }

        Assert.InRange(sent, 40, 400);
        release.SetResult();
        await ends.ServerHandler.NextAsync<RecordingHandler.Ready>();
        for (var number = 1; number <= sent; number++)
        {
            Assert.Equal((ulong)number, (await ends.ServerHandler.NextAsync<IncomingMessage>()).Header.TransactionId);
        }
    }

    [Fact]
    public async Task A_connection_whose_peer_reads_nothing_closes_within_its_limit()
    {
        var network = new MemoryTransport();
        var release = new TaskCompletionSource();
        await using var ends = await TestEndpoints.StartAsync(
            network,
            Short,
            prepare: ends => ends.ServerHandler = new RecordingHandler { OnMessage = async (_, _) => await release.Task });
        var connection = ends.Connect();
        await ends.ClientHandler.NextAsync<RecordingHandler.Ready>();
        for (var number = 1; number <= 100; number++)
        {
            connection.Send(MemoryPeers.Message(number) with { Data = new byte[100_000] });
        }

        connection.Close("enough");

        await ends.ClientHandler.NextAsync<RecordingHandler.Closed>();
        release.SetResult();
    }

    [Fact]
    public async Task A_message_that_the_handler_cannot_decode_closes_the_connection()
    {
        await using var ends = await TestEndpoints.StartAsync(prepare: ends => ends.ServerHandler = new RecordingHandler
        {
            OnMessage = (_, _) => throw new WireFormatException("nonsense", 3),
        });

        ends.Connect().Send(MemoryPeers.Message(1));

        Assert.Equal(CloseKind.WireError, (await ends.ServerHandler.SkipToAsync<RecordingHandler.Closed>()).What.Reason.Kind);
    }

    [Fact]
    public async Task A_handler_exception_closes_only_its_own_connection()
    {
        await using var ends = await TestEndpoints.StartAsync(prepare: ends => ends.ServerHandler = new RecordingHandler
        {
            OnMessage = (_, message) =>
                message.Header.TransactionId == 13 ? throw new InvalidOperationException("bug") : ValueTask.CompletedTask,
        });
        var other = ends.Connect();

        ends.Connect().Send(MemoryPeers.Message(13));

        Assert.Equal(CloseKind.HandlerFailed, (await ends.ServerHandler.SkipToAsync<RecordingHandler.Closed>()).What.Reason.Kind);
        other.Send(MemoryPeers.Message(1));
        Assert.Equal(1ul, (await ends.ServerHandler.SkipToAsync<IncomingMessage>()).What.Header.TransactionId);
    }
}
