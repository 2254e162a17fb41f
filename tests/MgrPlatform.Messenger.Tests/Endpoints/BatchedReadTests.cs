using System.IO.Pipelines;
using System.Net;
using System.Net.Sockets;
using MgrPlatform.Messenger.Transport;
using Microsoft.AspNetCore.Connections;

namespace MgrPlatform.Messenger.Tests.Endpoints;

/// <summary>A socket that waits in the poller must deliver everything, and every kind of end must wake its reader.</summary>
public sealed class BatchedReadTests : IAsyncLifetime
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);

    private readonly SocketTransport _transport = new() { CanBatchReads = true };
    private readonly Socket _sender = new(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
    private ConnectionContext _connection = null!;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private SocketReader Input => (SocketReader)_connection.Transport.Input;

    public async ValueTask InitializeAsync()
    {
        await using var listener = await _transport.BindAsync(new IPEndPoint(IPAddress.Loopback, 0), Token);
        await _sender.ConnectAsync(listener.EndPoint, Token);
        _connection = (await listener.AcceptAsync(Token))!;
    }

    public async ValueTask DisposeAsync()
    {
        _sender.Dispose();
        await _connection.DisposeAsync();
        _transport.Dispose();
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task All_input_arrives_in_order_until_the_peer_closes(bool isBatched)
    {
        Input.IsBatched = isBatched;
        var sent = new byte[4 << 20];
        new Random(1).NextBytes(sent);
        using var received = new MemoryStream();
        var copying = Input.CopyToAsync(received, Token);

        await _sender.SendAsync(sent, Token);
        _sender.Shutdown(SocketShutdown.Send);

        await copying.WaitAsync(Timeout, Token);
        Assert.True(sent.AsSpan().SequenceEqual(received.ToArray()));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_cancelled_read_ends_and_the_next_one_gets_the_input(bool isBatched)
    {
        Input.IsBatched = isBatched;
        var pending = ReadAsync();

        Input.CancelPendingRead();

        Assert.True((await pending).IsCanceled);
        pending = ReadAsync();
        _sender.Send([7]);
        Assert.Equal(7, (await pending).Buffer.FirstSpan[0]);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task An_abort_ends_the_read(bool isBatched)
    {
        Input.IsBatched = isBatched;
        var pending = ReadAsync();

        _connection.Abort(new ConnectionAbortedException());

        await Assert.ThrowsAsync<ObjectDisposedException>(() => pending);
    }

    [Fact]
    public async Task A_reset_ends_the_read()
    {
        Input.IsBatched = true;
        var pending = ReadAsync();

        _sender.Close(timeout: 0);

        await Assert.ThrowsAsync<SocketException>(() => pending);
    }

    private Task<ReadResult> ReadAsync() => Input.ReadAsync(Token).AsTask().WaitAsync(Timeout, Token);
}
