using System.IO.Pipelines;
using System.Net;
using MgrPlatform.Messenger.Transport;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Http.Features;

namespace MgrPlatform.Messenger.Tests.Faults;

/// <summary>Stopping an accepted connection finds its writer disposed, as if its own loop had closed it concurrently.</summary>
internal sealed class ClosedWriterTransport(ITransport inner) : ITransport
{
    public async ValueTask<IConnectionListener> BindAsync(EndPoint endpoint, CancellationToken cancellationToken = default) =>
        new Listener(await inner.BindAsync(endpoint, cancellationToken));

    public ValueTask<ConnectionContext> ConnectAsync(EndPoint endpoint, CancellationToken cancellationToken = default) =>
        inner.ConnectAsync(endpoint, cancellationToken);

    private sealed class Listener(IConnectionListener inner) : IConnectionListener
    {
        public EndPoint EndPoint => inner.EndPoint;

        public async ValueTask<ConnectionContext?> AcceptAsync(CancellationToken cancellationToken = default) =>
            await inner.AcceptAsync(cancellationToken) is { } accepted ? new Connection(accepted) : null;

        public ValueTask UnbindAsync(CancellationToken cancellationToken = default) => inner.UnbindAsync(cancellationToken);

        public ValueTask DisposeAsync() => inner.DisposeAsync();
    }

    /// <summary>The inner connection handles its own shutdown. Only users of the writer see it as disposed.</summary>
    private sealed class Connection(ConnectionContext inner) : ConnectionContext
    {
        public override string ConnectionId { get; set; } = inner.ConnectionId;

        public override IFeatureCollection Features => inner.Features;

        public override IDictionary<object, object?> Items { get; set; } = inner.Items;

        public override EndPoint? LocalEndPoint => inner.LocalEndPoint;

        public override EndPoint? RemoteEndPoint => inner.RemoteEndPoint;

        public override CancellationToken ConnectionClosed => inner.ConnectionClosed;

        public override IDuplexPipe Transport { get; set; } = new Ends(inner.Transport.Input, new Writer(inner.Transport.Output));

        public override void Abort(ConnectionAbortedException abortReason) => inner.Abort(abortReason);

        public override async ValueTask DisposeAsync()
        {
            await inner.DisposeAsync();
            await base.DisposeAsync();
        }
    }

    private sealed record Ends(PipeReader Input, PipeWriter Output) : IDuplexPipe;

    private sealed class Writer(PipeWriter inner) : PipeWriter
    {
        public override void Advance(int bytes) => inner.Advance(bytes);

        public override void CancelPendingFlush()
        {
            inner.CancelPendingFlush();
            throw new ObjectDisposedException(nameof(CancellationTokenSource));
        }

        public override void Complete(Exception? exception = null) => inner.Complete(exception);

        public override ValueTask<FlushResult> FlushAsync(CancellationToken cancellationToken = default) =>
            inner.FlushAsync(cancellationToken);

        public override Memory<byte> GetMemory(int sizeHint = 0) => inner.GetMemory(sizeHint);

        public override Span<byte> GetSpan(int sizeHint = 0) => inner.GetSpan(sizeHint);
    }
}
