using MgrPlatform.Messenger.Protocol;
using MgrPlatform.Messenger.Tests.Faults;
using MgrPlatform.Messenger.Transport;

namespace MgrPlatform.Messenger.Tests.Endpoints;

/// <summary>Two that connect to each other, as monitors do.</summary>
public sealed class MeetingTests
{
    private static readonly MessengerOptions Quick = MessengerOptions.Default with
    {
        ReconnectDelay = TimeSpan.FromMilliseconds(1),
        ReconnectDelayLimit = TimeSpan.FromMilliseconds(30),
    };

    public static TheoryData<int> Seeds => new(Enumerable.Range(1, 40));

    [Theory]
    [MemberData(nameof(Seeds))]
    public async Task Peers_that_connect_to_each_other_simultaneously_share_one_session_across_disconnects(int seed)
    {
        const int Count = 200;
        var random = new Random(seed);
        var network = new MemoryTransport();
        Fault Next(int connection)
        {
            lock (random)
            {
                return connection > 25 ? Fault.None : new Fault
                {
                    CutAfter = [random.Next(1, 8_000), random.Next(1, 8_000)],
                    Pieces = random.Next(2) == 0 ? new Random(random.Next()) : null,
                };
            }
        }

        await using var left = await MeetingEnd.StartAsync(new FaultyTransport(network, Next), Quick, rank: 0, port: 3300);
        await using var right = await MeetingEnd.StartAsync(new FaultyTransport(network, Next), Quick, rank: 1, port: 3301);

        var toRight = left.Connect(right.Address);
        var toLeft = right.Connect(left.Address);
        for (var number = 1; number <= Count; number++)
        {
            Assert.True(toRight.Send(MemoryPeers.Message(number)));
            Assert.True(toLeft.Send(MemoryPeers.Message(number)));
            if (random.Next(10) == 0)
            {
                await Task.Yield();
            }
        }

        for (var number = 1; number <= Count; number++)
        {
            var (_, atLeft) = await left.Handler.SkipToAsync<IncomingMessage>();
            Assert.True((ulong)number == atLeft.Header.TransactionId, $"seed {seed}: at left {atLeft.Header.TransactionId} for {number}");
            var (_, atRight) = await right.Handler.SkipToAsync<IncomingMessage>();
            Assert.True(
                (ulong)number == atRight.Header.TransactionId, $"seed {seed}: at right {atRight.Header.TransactionId} for {number}");
        }

        Assert.Same(toRight, Assert.Single(left.Endpoint.Connections));
        Assert.Same(toLeft, Assert.Single(right.Endpoint.Connections));
        Assert.False(left.Handler.Saw<RecordingHandler.SessionLost>() || right.Handler.Saw<RecordingHandler.SessionLost>(), $"seed {seed}");
    }

    [Fact]
    public async Task A_handshake_reply_on_a_connection_that_the_peer_has_closed_opens_no_session()
    {
        var measured = new FaultyTransport(new MemoryTransport(), static _ => Fault.None);
        await using (var client = await MeetingEnd.StartAsync(measured, Quick, rank: 0, port: 3300))
        await using (var server = await MeetingEnd.StartAsync(measured, Quick, rank: 1, port: 3301))
        {
            client.Connect(server.Address);
            await client.Handler.NextAsync<RecordingHandler.Ready>();
        }

        var network = new MemoryTransport();
        var late = new LateTransport(network, inTime: measured.Bytes.ToClient - 1); // The last byte of the answer that opens the session.
        await using var left = await MeetingEnd.StartAsync(late, Quick, rank: 0, port: 3300);
        await using var right = await MeetingEnd.StartAsync(
            new FaultyTransport(network, attempt =>
            {
                if (attempt == 1)
                {
                    late.Deliver(); // It was told to wait once, and comes again.
                }

                return Fault.None;
            }),
            Quick, rank: 1, port: 3301);
        left.Connect(right.Address);
        await right.Handler.NextAsync<RecordingHandler.Ready>();
        var toLeft = right.Connect(left.Address);
        toLeft.Send(MemoryPeers.Message(1));
        toLeft.Send(MemoryPeers.Message(2));

        late.Cut();
        Assert.Equal(1ul, (await left.Handler.SkipToAsync<IncomingMessage>()).What.Header.TransactionId);
        toLeft.Send(MemoryPeers.Message(3));

        Assert.Equal(2ul, (await left.Handler.SkipToAsync<IncomingMessage>()).What.Header.TransactionId);
        Assert.Equal(3ul, (await left.Handler.SkipToAsync<IncomingMessage>()).What.Header.TransactionId);
        Assert.False(left.Handler.Saw<RecordingHandler.SessionLost>() || right.Handler.Saw<RecordingHandler.SessionLost>());
    }

    [Fact]
    public async Task A_restarted_peer_is_reconnected_and_the_handler_is_notified_of_the_lost_session()
    {
        var network = new MemoryTransport();
        await using var left = await MeetingEnd.StartAsync(network, Quick, rank: 0, port: 3300);
        var first = await MeetingEnd.StartAsync(network, Quick, rank: 1, port: 3301);
        var toRight = left.Connect(first.Address);
        toRight.Send(MemoryPeers.Message(1));
        await first.Handler.SkipToAsync<IncomingMessage>();

        await first.DisposeAsync();
        await using var second = await MeetingEnd.StartAsync(network, Quick, rank: 1, port: 3301);
        second.Connect(left.Address).Send(MemoryPeers.Message(2));

        await left.Handler.SkipToAsync<RecordingHandler.SessionLost>();
        Assert.Equal(2ul, (await left.Handler.SkipToAsync<IncomingMessage>()).What.Header.TransactionId);
        Assert.True(toRight.Send(MemoryPeers.Message(3)));
        Assert.Equal(3ul, (await second.Handler.SkipToAsync<IncomingMessage>()).What.Header.TransactionId);
    }

    [Fact]
    public async Task Connecting_to_a_peer_reuses_its_incoming_connection()
    {
        var network = new MemoryTransport();
        await using var left = await MeetingEnd.StartAsync(network, Quick, rank: 0, port: 3300);
        await using var right = await MeetingEnd.StartAsync(network, Quick, rank: 1, port: 3301);
        right.Connect(left.Address);
        var (accepted, _) = await left.Handler.NextWithConnectionAsync<RecordingHandler.Ready>();

        var connected = left.Connect(right.Address);

        Assert.Same(accepted, connected);
        Assert.True(connected.Send(MemoryPeers.Message(1)));
        await right.Handler.SkipToAsync<IncomingMessage>();
    }

    [Fact]
    public async Task A_returning_peer_cannot_resume_a_closed_lossless_session()
    {
        var network = new MemoryTransport();
        await using var left = await MeetingEnd.StartAsync(network, Quick, rank: 0, port: 3300);
        await using var right = await MeetingEnd.StartAsync(network, Quick, rank: 1, port: 3301);
        right.Connect(left.Address);
        var (accepted, _) = await left.Handler.NextWithConnectionAsync<RecordingHandler.Ready>();
        await right.Handler.NextAsync<RecordingHandler.Ready>();

        accepted.Close("no longer wanted");

        Assert.Equal(CloseKind.ClosedByUs, (await left.Handler.SkipToAsync<RecordingHandler.Closed>()).What.Reason.Kind);
        await right.Handler.NextAsync<RecordingHandler.Interrupted>();
        await right.Handler.SkipToAsync<RecordingHandler.SessionLost>();
        await right.Handler.SkipToAsync<RecordingHandler.Ready>();
    }
}
