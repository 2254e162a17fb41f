using System.Net;
using MgrPlatform.Messenger.Protocol;
using MgrPlatform.Messenger.Transport;
using MgrPlatform.Wire.Primitives;
using Microsoft.Extensions.Logging.Abstractions;

namespace MgrPlatform.Messenger.Tests.Endpoints;

/// <summary>Peers that have proved who they are, and want more than their share.</summary>
public sealed class GreedyPeerTests
{
    private const int Megabyte = 1024 * 1024;

    private static readonly MessengerOptions Short = MessengerOptions.Default with
    {
        Tick = TimeSpan.FromMilliseconds(20),
        KeepaliveInterval = TimeSpan.FromSeconds(1),
        KeepaliveTimeout = TimeSpan.FromSeconds(2),
        SlowestPeer = 64 * Megabyte,
        CloseTimeout = TimeSpan.FromMilliseconds(300),
    };

    private static TaskCompletionSource NewGate() => new(TaskCreationOptions.RunContinuationsAsynchronously);

    [Fact]
    public async Task A_peer_that_sends_but_never_reads_is_disconnected()
    {
        var gate = NewGate();
        await using var ends = await StartAsync(Short, gate.Task);
        var (connection, accepted) = await MeetAsync(ends);
        FillWith(accepted, megabytes: 16);
        using var stop = new CancellationTokenSource();
        var speaking = SpeakAsync(connection, stop.Token);

        var (_, closed) = await ends.ServerHandler.SkipToAsync<RecordingHandler.Closed>();

        Assert.Equal(CloseKind.TimedOut, closed.Reason.Kind);
        Assert.Contains("did not read its messages", closed.Reason.Text, StringComparison.Ordinal);
        await stop.CancelAsync();
        gate.SetResult();
        await speaking;
    }

    [Fact]
    public async Task Over_the_total_buffer_limit_the_peers_that_hold_the_most_are_disconnected_first()
    {
        var gate = NewGate();
        await using var ends = await StartAsync(
            Short with { KeepaliveTimeout = TimeSpan.FromMinutes(5), HeldTotal = 32 * Megabyte }, gate.Task);
        var (_, modest) = await MeetAsync(ends);
        var (_, greedy) = await MeetAsync(ends);
        FillWith(modest, megabytes: 12);
        for (var i = 0; i < 40; i++)
        {
            greedy.Send(MemoryPeers.Message(i) with { Data = new byte[Megabyte] }); // It may be cut off before the last.
        }

        var (connection, closed) = await ends.ServerHandler.SkipToAsync<RecordingHandler.Closed>();

        Assert.Same(greedy, connection);
        Assert.Contains("total buffer limit", closed.Reason.Text, StringComparison.Ordinal);
        Assert.True(modest.IsReady);
        gate.SetResult();
    }

    [Fact]
    public async Task One_entity_gets_at_most_half_of_the_connection_slots_and_closing_frees_a_slot()
    {
        await using var ends = await StartAsync(
            Short with { KeepaliveTimeout = TimeSpan.FromMinutes(5), Accepted = 4 }, Task.CompletedTask);
        var (first, _) = await MeetAsync(ends);
        await MeetAsync(ends);
        ends.Connect();
        Assert.Equal(CloseKind.Reset, (await ends.ClientHandler.SkipToAsync<RecordingHandler.Closed>()).What.Reason.Kind);

        first.Close("done");
        await ends.ServerHandler.SkipToAsync<RecordingHandler.Closed>();
        await ends.ClientHandler.SkipToAsync<RecordingHandler.Closed>();

        await MeetAsync(ends);
    }

    [Fact]
    public async Task A_peer_that_claims_another_type_than_it_authenticated_as_is_treated_as_a_client()
    {
        var transport = new MemoryTransport();
        await using var ends = await TestEndpoints.StartAsync(transport);
        var address = await ends.Server.ListenAsync(
            [new IPEndPoint(IPAddress.Loopback, 0)],
            ends.Accept() with { PolicyFor = static type => type == EntityType.Monitor ? PeerPolicy.Lossless : PeerPolicy.Lossy },
            CancellationToken.None);
        await using var impostor = new MessengerEndpoint(
            new LocalEntity(EntityType.Monitor, MemoryPeers.Address(port: 1, nonce: 5), Nonce: 5), MessengerOptions.Default, transport,
            TimeProvider.System, NullLogger<MessengerEndpoint>.Instance);

        var connection = impostor.Connect(new EntityAddressVector([address.Addresses[^1]]), ends.Options(PeerPolicy.Lossless));
        await ends.ClientHandler.SkipToAsync<RecordingHandler.Ready>();

        Assert.True(connection.IsLossy);
    }

    private static Task<TestEndpoints> StartAsync(MessengerOptions options, Task gate) => TestEndpoints.StartAsync(
        new SocketTransport(), options,
        prepare: ends => ends.ClientHandler = new RecordingHandler { OnMessage = async (_, _) => await gate });

    private static async Task<(PeerConnection Ours, PeerConnection Theirs)> MeetAsync(TestEndpoints ends)
    {
        var connection = ends.Connect();
        await ends.ClientHandler.SkipToAsync<RecordingHandler.Ready>();
        return (connection, (await ends.ServerHandler.SkipToAsync<RecordingHandler.Ready>()).Connection);
    }

    private static void FillWith(PeerConnection connection, int megabytes)
    {
        for (var i = 0; i < megabytes; i++)
        {
            Assert.True(connection.Send(MemoryPeers.Message(i) with { Data = new byte[Megabyte] }));
        }
    }

    private static async Task SpeakAsync(PeerConnection connection, CancellationToken cancellationToken)
    {
        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(50));
        try
        {
            while (await timer.WaitForNextTickAsync(cancellationToken))
            {
                connection.Send(MemoryPeers.Message(1));
            }
        }
        catch (OperationCanceledException)
        {
            // It has said enough.
        }
    }
}
