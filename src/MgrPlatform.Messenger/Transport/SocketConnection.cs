using System.Buffers;
using System.IO.Pipelines;
using System.Net;
using System.Net.Sockets;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Http.Features;

namespace MgrPlatform.Messenger.Transport;

/// <summary>A connected socket. It has no I/O loop of its own: its user's reads and writes go directly to the socket.</summary>
internal sealed class SocketConnection : ConnectionContext
{
    private const int WriteBuffer = 4 * 1024;
    private const int DiscardBuffer = 16 * 1024;

    private static readonly StreamPipeWriterOptions Writing = new(WriteBufferPool.Instance, WriteBuffer, leaveOpen: true);

    private readonly Socket _socket;
    private readonly SocketStream _stream;
    private readonly SocketPoller.Registration? _polling;
    private readonly CancellationTokenSource _closed = new();

    /// <param name="poller">Null lets the runtime wait for input.</param>
    public SocketConnection(Socket socket, SocketPoller? poller = null)
    {
        _socket = socket;
        _stream = new SocketStream(socket);
        LocalEndPoint = socket.LocalEndPoint;
        RemoteEndPoint = socket.RemoteEndPoint;
        _polling = poller?.Register(socket);
        Transport = new Ends(new SocketReader(socket, _polling), PipeWriter.Create(_stream, Writing));
        ConnectionClosed = _closed.Token;
    }

    public override string ConnectionId { get; set; } = "";

    public override IFeatureCollection Features => field ??= new FeatureCollection();

    public override IDictionary<object, object?> Items
    {
        get => field ??= new Dictionary<object, object?>();
        set;
    }

    public override IDuplexPipe Transport { get; set; }

    public override void Abort(ConnectionAbortedException abortReason)
    {
        _socket.Dispose();
        _polling?.Wake(); // The kernel reports no event for a descriptor that was closed.
    }

    public override async ValueTask DisposeAsync()
    {
        try
        {
            await Transport.Output.CompleteAsync(); // Sends the bytes that were written but not flushed.
            _socket.Shutdown(SocketShutdown.Send);
            await DiscardAsync();
        }
        catch (Exception error) when (error is IOException or SocketException or ObjectDisposedException)
        {
            // The connection has failed or was aborted, so it needs no orderly shutdown.
        }

        await Transport.Input.CompleteAsync();
        await _stream.DisposeAsync();
        await _closed.CancelAsync();
        _closed.Dispose();
        await base.DisposeAsync();
    }

    /// <summary>
    /// Discards input until the peer closes its side. Closing a socket with unread data resets the connection, which loses the final bytes
    /// that the peer has not read. The code that disposes the connection sets the timeout and aborts.
    /// </summary>
    private async Task DiscardAsync()
    {
        var buffer = ArrayPool<byte>.Shared.Rent(DiscardBuffer);
        try
        {
            while (await _socket.ReceiveAsync(buffer) > 0)
            {
            }
        }
        finally
        {
            ArrayPool<byte>.Shared.Return(buffer);
        }
    }

    private sealed record Ends(PipeReader Input, PipeWriter Output) : IDuplexPipe;
}
