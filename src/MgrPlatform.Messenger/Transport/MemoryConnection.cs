using System.IO.Pipelines;
using System.Net;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Http.Features;

namespace MgrPlatform.Messenger.Transport;

/// <summary>One end of an in-memory connection. As with a socket, a writer waits while the peer does not read.</summary>
internal sealed class MemoryConnection : ConnectionContext
{
    private static readonly PipeOptions Flow =
        new(pauseWriterThreshold: 256 * 1024, resumeWriterThreshold: 128 * 1024, useSynchronizationContext: false);

    private readonly CancellationTokenSource _closed = new();

    private MemoryConnection(PipeReader input, PipeWriter output, IPEndPoint local, IPEndPoint remote)
    {
        Transport = new Ends(input, output);
        LocalEndPoint = local;
        RemoteEndPoint = remote;
        ConnectionClosed = _closed.Token;
    }

    public override string ConnectionId { get; set; } = Guid.NewGuid().ToString("N");

    public override IFeatureCollection Features { get; } = new FeatureCollection();

    public override IDictionary<object, object?> Items { get; set; } = new Dictionary<object, object?>();

    public override IDuplexPipe Transport { get; set; }

    public static (ConnectionContext Client, ConnectionContext Server) CreatePair(IPEndPoint client, IPEndPoint server)
    {
        var up = new Pipe(Flow);
        var down = new Pipe(Flow);
        return (
            new MemoryConnection(down.Reader, up.Writer, client, server), new MemoryConnection(up.Reader, down.Writer, server, client));
    }

    public override void Abort(ConnectionAbortedException abortReason)
    {
        // This wakes the connection's loops. They dispose of it, and the peer then sees the end of its input.
        Transport.Input.CancelPendingRead();
        Transport.Output.CancelPendingFlush();
        _closed.Cancel();
    }

    public override ValueTask DisposeAsync()
    {
        Transport.Output.Complete();
        if (_closed.IsCancellationRequested)
        {
            Transport.Input.Complete();
        }
        else
        {
            _ = DiscardAsync();
        }

        _closed.Cancel();
        return base.DisposeAsync();
    }

    /// <summary>
    /// Discards input until the peer closes its side, as <see cref="SocketConnection"/> does. Otherwise the peer's next write would fail,
    /// and it would close its link before reading the last bytes from this side.
    /// </summary>
    private async Task DiscardAsync()
    {
        var input = Transport.Input;
        try
        {
            ReadResult read;
            do
            {
                read = await input.ReadAsync();
                input.AdvanceTo(read.Buffer.End);
            }
            while (!read.IsCompleted);
        }
        catch (InvalidOperationException)
        {
            // The connection's user has completed the reader, or left a read unfinished.
        }

        await input.CompleteAsync();
    }

    private sealed record Ends(PipeReader Input, PipeWriter Output) : IDuplexPipe;
}
