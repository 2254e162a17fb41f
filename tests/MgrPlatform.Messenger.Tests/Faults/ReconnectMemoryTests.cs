using MgrPlatform.Messenger.Protocol;
using MgrPlatform.Messenger.Tests.Endpoints;
using MgrPlatform.Messenger.Transport;
using MgrPlatform.TestKit;

namespace MgrPlatform.Messenger.Tests.Faults;

[Collection(MemoryCollection.Name)]
[Trait("matrix", "full")]
public sealed class ReconnectMemoryTests
{
    // An hour of a peer that breaks every connection, at the longest delay of 3.2 s: 3600 / 3.2.
    private const int AnHourOfReconnects = 1125;

    [Fact]
    public async Task An_hour_of_reconnects_of_a_lossless_session_leaves_nothing_behind()
    {
        var network = new MemoryTransport();
        var proxy = new FaultyTransport(network, _ => new Fault { CutAfter = [3000, int.MaxValue] });
        var delay = TimeSpan.FromMilliseconds(1);
        var options = MessengerOptions.Default with { ReconnectDelay = delay, ReconnectDelayLimit = delay };
        await using var ends = await TestEndpoints.StartAsync(
            network, options, clientTransport: proxy, prepare: ends => ends.ServerPolicy = PeerPolicy.Lossless);
        var connection = ends.Connect(PeerPolicy.Lossless);
        var number = 0;

        var grown = await Heap.GrowthAsync(async () =>
        {
            // What is sent breaks each connection once; the next one repeats it and breaks at the one after.
            for (var last = proxy.Connections + AnHourOfReconnects; proxy.Connections < last;)
            {
                Assert.True(connection.Send(MemoryPeers.Message(++number) with { Data = new byte[1000] }));
                Assert.Equal((ulong)number, (await ends.ServerHandler.SkipToAsync<IncomingMessage>()).What.Header.TransactionId);
                ends.ClientHandler.Forget();
            }
        });

        Assert.True(grown < 1024 * 1024, $"{grown} bytes after {proxy.Connections} connections");
        Assert.Single(ends.Server.Connections);
    }

    [Fact]
    public async Task An_hour_of_lossy_connections_leaves_nothing_behind()
    {
        await using var ends = await TestEndpoints.StartAsync(new SocketTransport());

        var grown = await Heap.GrowthAsync(async () =>
        {
            for (var i = 0; i < AnHourOfReconnects; i++)
            {
                var connection = ends.Connect();
                await ends.ClientHandler.NextAsync<RecordingHandler.Ready>();
                connection.Close("done");
                await ends.ClientHandler.NextAsync<RecordingHandler.Closed>();
                await ends.ServerHandler.SkipToAsync<RecordingHandler.Closed>();
            }
        });

        Assert.True(grown < 1024 * 1024, $"{grown} bytes");
        Assert.Empty(ends.Server.Connections);
        Assert.Empty(ends.Client.Connections);
    }
}
