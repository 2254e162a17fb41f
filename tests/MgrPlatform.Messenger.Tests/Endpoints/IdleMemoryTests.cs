using MgrPlatform.Messenger.Protocol;
using MgrPlatform.Messenger.Transport;
using MgrPlatform.TestKit;

namespace MgrPlatform.Messenger.Tests.Endpoints;

[Collection(MemoryCollection.Name)]
public sealed class IdleMemoryTests
{
    // Smaller buffers return to a pool, which limits their number.
    private const int Length = 17 << 20;
    private const int Clients = 6;

    [Fact]
    public async Task An_idle_client_does_not_keep_its_last_reply_in_the_memory_of_the_server()
    {
        using var transport = new SocketTransport();
        await using var ends = await TestEndpoints.StartAsync(transport);
        var reply = new OutgoingMessage(1, 1, 1, default, Data: new byte[Length]);

        var grown = await Heap.GrowthAsync(async () =>
        {
            for (var client = 0; client < Clients; client++)
            {
                ends.Connect();
                var (server, _) = await ends.ServerHandler.SkipToAsync<RecordingHandler.Ready>();
                server.Send(reply);
                await ends.ClientHandler.SkipToAsync<IncomingMessage>();
                ends.ClientHandler.Forget();
            }
        });

        // The last exchange may still be finishing on both sides.
        Assert.True(grown < 4 * Length, $"{grown} bytes");
    }
}
