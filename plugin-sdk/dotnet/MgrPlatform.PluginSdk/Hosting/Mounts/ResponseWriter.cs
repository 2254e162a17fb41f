using System.IO.Pipelines;
using MgrPlatform.PluginSdk.Hosting.Frames;
using Microsoft.AspNetCore.Http.Features;

namespace MgrPlatform.PluginSdk.Hosting.Mounts;

/// <summary>The body of a response as an application writes it. As in Kestrel, writes are discarded once the client has left.</summary>
internal sealed class ResponseWriter(ResponseHead head, ResponseSender sender) : PipeWriter, IHttpResponseBodyFeature, IDisposable
{
    private const int MinBufferBytes = 4096;

    // Disposing it returns its memory to the pool, and leaves it empty and usable.
    private readonly LineBuffer _unflushed = new(0);
    private long _length;
    private bool _isCompleted;

    public Stream Stream => AsStream(leaveOpen: true);

    public PipeWriter Writer => this;

    public override bool CanGetUnflushedBytes => true;

    public override long UnflushedBytes => _unflushed.Length;

    public override Memory<byte> GetMemory(int sizeHint = 0) => _unflushed.GetMemory(sizeHint > 0 ? sizeHint : MinBufferBytes);

    public override Span<byte> GetSpan(int sizeHint = 0) => GetMemory(sizeHint).Span;

    public override void Advance(int bytes) => _unflushed.Advance(bytes);

    public override ValueTask<FlushResult> FlushAsync(CancellationToken cancellationToken = default) =>
        WriteAsync(ReadOnlyMemory<byte>.Empty, cancellationToken);

    public override async ValueTask<FlushResult> WriteAsync(ReadOnlyMemory<byte> source, CancellationToken cancellationToken = default)
    {
        cancellationToken.ThrowIfCancellationRequested();
        await SendAsync(source, cancellationToken).ConfigureAwait(false);
        if (_length == head.BodyLength)
        {
            await sender.CompleteAsync().ConfigureAwait(false);
        }
        else
        {
            sender.Flush();
        }

        return new FlushResult(isCanceled: false, isCompleted: sender.Aborted.IsCancellationRequested);
    }

    public override void CancelPendingFlush()
    {
        // A flush ends when the client reads or leaves, or when its token is cancelled.
    }

    public override void Complete(Exception? exception = null) => CompleteAsync(exception).AsTask().GetAwaiter().GetResult();

    public override async ValueTask CompleteAsync(Exception? exception = null)
    {
        if (exception is not null)
        {
            _isCompleted = true;
            await sender.FailAfterFlushAsync(Failures.ToCallException(exception, default)).ConfigureAwait(false);
        }

        if (_isCompleted)
        {
            return;
        }

        await SendAsync(ReadOnlyMemory<byte>.Empty, CancellationToken.None).ConfigureAwait(false);
        if (_length < head.BodyLength && !sender.Aborted.IsCancellationRequested)
        {
            throw new InvalidOperationException($"The response has {_length} bytes, but its Content-Length is {head.BodyLength}.");
        }

        _isCompleted = true;
        await sender.CompleteAsync().ConfigureAwait(false);
    }

    Task IHttpResponseBodyFeature.CompleteAsync() => CompleteAsync().AsTask();

    public Task StartAsync(CancellationToken cancellationToken = default) => head.StartAsync();

    public void DisableBuffering() => sender.MayHold = false;

    /// <summary>The fallback of ASP.NET Core would write parts of 16 KiB, which cost several times as much.</summary>
    public async Task SendFileAsync(string path, long offset, long? count, CancellationToken cancellationToken = default)
    {
        using var file = File.OpenHandle(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite);
        var end = offset + count ?? RandomAccess.GetLength(file);
        while (offset < end && !sender.Aborted.IsCancellationRequested)
        {
            var size = (int)Math.Min(end - offset, BodyPipe.MaxPartBytes);
            var read = await RandomAccess.ReadAsync(file, GetMemory(size)[..size], offset, cancellationToken).ConfigureAwait(false);
            Advance(read > 0 ? read : throw new InvalidOperationException($"{path} has fewer than {end} bytes."));
            offset += read;
            await FlushAsync(cancellationToken).ConfigureAwait(false);
        }
    }

    public void Dispose() => _unflushed.Dispose();

    /// <summary>Passes on the unflushed bytes, and then these.</summary>
    private async ValueTask SendAsync(ReadOnlyMemory<byte> data, CancellationToken cancellationToken)
    {
        await head.StartAsync().ConfigureAwait(false);
        var added = _unflushed.Length + data.Length;
        if (added == 0)
        {
            return;
        }

        if (_isCompleted || _length + added > head.BodyLength)
        {
            throw new InvalidOperationException(_isCompleted
                ? "The response cannot be written after it was completed."
                : $"The response has more than the {head.BodyLength} bytes that its Content-Length or its status allows.");
        }

        _length += added;
        await sender.WriteAsync(_unflushed.Written, cancellationToken).ConfigureAwait(false);
        _unflushed.Dispose();
        await sender.WriteAsync(data, cancellationToken).ConfigureAwait(false);
    }
}
