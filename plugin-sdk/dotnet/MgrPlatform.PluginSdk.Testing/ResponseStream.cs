using System.Text.Json.Nodes;

namespace MgrPlatform.PluginSdk.Testing;

/// <summary>The body of a response, which stays in the test cluster until it is read.</summary>
internal sealed class ResponseStream(Cluster cluster, int number) : Stream
{
    private ReadOnlyMemory<byte> _rest;
    private Task<JsonNode?>? _reading; // It outlives a cancelled read, so that its data is not lost.
    private bool _isClosed;

    public override bool CanRead => !_isClosed;

    public override bool CanSeek => false;

    public override bool CanWrite => false;

    public override long Length => throw new NotSupportedException();

    public override long Position { get => throw new NotSupportedException(); set => throw new NotSupportedException(); }

    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        ObjectDisposedException.ThrowIf(_isClosed, this);
        if (_rest.IsEmpty)
        {
            _reading ??= cluster.CallAsync("read", new() { ["stream"] = number });
            if (await _reading.WaitAsync(cancellationToken).ConfigureAwait(false) is not { } chunk)
            {
                return 0;
            }

            (_rest, _reading) = (Convert.FromBase64String((string)chunk!), null);
        }

        var length = Math.Min(buffer.Length, _rest.Length);
        _rest[..length].CopyTo(buffer);
        _rest = _rest[length..];
        return length;
    }

    public override Task<int> ReadAsync(byte[] buffer, int offset, int count, CancellationToken cancellationToken) =>
        ReadAsync(buffer.AsMemory(offset, count), cancellationToken).AsTask();

    public override int Read(byte[] buffer, int offset, int count) => ReadAsync(buffer, offset, count).GetAwaiter().GetResult();

    public override void Flush()
    {
    }

    public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();

    protected override void Dispose(bool disposing)
    {
        if (!Interlocked.Exchange(ref _isClosed, true))
        {
            // The test's next call runs after this one, and reports a failure of the module or the cluster.
            _ = cluster.CallAsync("close", new() { ["stream"] = number });
        }

        base.Dispose(disposing);
    }
}
