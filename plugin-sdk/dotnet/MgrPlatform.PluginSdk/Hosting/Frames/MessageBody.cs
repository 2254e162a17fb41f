using System.Buffers;

namespace MgrPlatform.PluginSdk.Hosting.Frames;

/// <summary>The body of an HTTP request or response next to its JSON-RPC message: bytes, a stream, or a file.</summary>
internal sealed class MessageBody : IDisposable
{
    /// <summary>A larger response leaves its module as a file, and reaches its caller as a stream.</summary>
    public const int MaxWholeBytes = 1 << 20;

    private const int MinPooledBytes = 32 << 10;

    private LineBuffer? _pooled;

    public static MessageBody Empty { get; } = new();

    public ReadOnlyMemory<byte> Bytes { get; init; }

    public BodyPipe? Pipe { get; init; }

    /// <summary>The <c>body_file</c> of a response, which only the host opens.</summary>
    public FileStream? File { get; init; }

    /// <summary>Only a response is known to end, so only its memory comes from the pool.</summary>
    public static MessageBody CopyOf(ReadOnlySequence<byte> data, bool isResponse)
    {
        var length = (int)data.Length;
        if (!isResponse || length < MinPooledBytes)
        {
            return length == 0 ? Empty : new MessageBody { Bytes = data.ToArray() };
        }

        var pooled = new LineBuffer(length);
        data.CopyTo(pooled.GetSpan(length));
        pooled.Advance(length);
        return new MessageBody { Bytes = pooled.Written, _pooled = pooled };
    }

    /// <summary>Disposing the result cancels a stream that was not read to its end.</summary>
    public Stream Open() => Pipe is not null ? new BodyReader(Pipe) : File ?? (Stream)new ReadOnlyMemoryStream(Bytes);

    /// <summary>Cancels a stream that is not over. Nothing may read <see cref="Bytes"/> of a response afterwards.</summary>
    public void Dispose()
    {
        Interlocked.Exchange(ref _pooled, null)?.Dispose();
        File?.Dispose();
        Pipe?.Cancel();
    }
}
