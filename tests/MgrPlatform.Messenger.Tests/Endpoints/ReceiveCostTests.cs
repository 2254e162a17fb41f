using System.Net;
using System.Net.Sockets;
using MgrPlatform.Messenger.Transport;

namespace MgrPlatform.Messenger.Tests.Endpoints;

[Collection(MemoryCollection.Name)]
public sealed class ReceiveCostTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Waiting_for_the_next_message_allocates_nothing(bool canBatchReads)
    {
#if DEBUG
        Assert.SkipWhen(true, "a debug build allocates every async state machine");
#endif
        using var transport = new SocketTransport { CanBatchReads = canBatchReads };
        await using var listener = await transport.BindAsync(new IPEndPoint(IPAddress.Loopback, 0), Token);
        using var sender = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        await sender.ConnectAsync(listener.EndPoint, Token);
        await using var connection = await listener.AcceptAsync(Token);
        var input = connection!.Transport.Input;

        var allocated = new long[101];
        for (var i = 0; i < allocated.Length; i++)
        {
            var before = GC.GetAllocatedBytesForCurrentThread();
            var pending = input.ReadAsync(CancellationToken.None);
            allocated[i] = GC.GetAllocatedBytesForCurrentThread() - before;
            sender.Send([1]);
            input.AdvanceTo((await pending).Buffer.End);
        }

        sender.Close();

        // The first read on each thread fills that thread's pools.
        Array.Sort(allocated);
        Assert.Equal(0, allocated[allocated.Length / 2]);
    }

    [Fact]
    public async Task The_list_of_connections_is_copied_only_after_a_change()
    {
        await using var ends = await TestEndpoints.StartAsync();
        Assert.Empty(ends.Server.Connections);

        var connection = ends.Connect();
        await ends.ServerHandler.NextAsync<RecordingHandler.Ready>();
        Assert.Single(ends.Server.Connections);
        Assert.Same(ends.Server.Connections, ends.Server.Connections);

        connection.Close("done");
        await ends.ServerHandler.SkipToAsync<RecordingHandler.Closed>();
        Assert.Empty(ends.Server.Connections);
    }
}
