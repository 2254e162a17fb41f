using System.Buffers;
using MgrPlatform.Commands;

namespace MgrPlatform.Modules.Data.Backend;

/// <summary>One immutable version of a snapshot document. Its JSON is serialized at most once, on the first request.</summary>
public sealed class Document
{
    private readonly Lazy<ReadOnlyMemory<byte>> _json;
    private readonly Action<IBufferWriter<byte>>? _write;

    public Document(string name, long version, Func<ReadOnlyMemory<byte>> serialize)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(version);
        Name = name;
        Version = version;
        _json = new Lazy<ReadOnlyMemory<byte>>(serialize);
    }

    private Document(string name, long version, Action<IBufferWriter<byte>> write)
        : this(name, version, () => OutputBuffer.Collect(write)) => _write = write;

    public string Name { get; }

    /// <summary>Above zero; another number means another content.</summary>
    public long Version { get; }

    /// <summary>The document as UTF-8 JSON without a newline inside.</summary>
    public ReadOnlyMemory<byte> Json => _json.Value;

    /// <summary>Whether it is too large to keep in memory. Use <see cref="WriteTo"/> instead of <see cref="Json"/> then.</summary>
    public bool IsStreamed => _write is not null;

    /// <summary>A large document, which is serialized directly into the file that modules read.</summary>
    public static Document Streamed(string name, long version, Action<IBufferWriter<byte>> write) => new(name, version, write);

    public void WriteTo(Stream file)
    {
        if (_write is null)
        {
            file.Write(Json.Span);
            return;
        }

        _write(new StreamOutput(file));
    }

    private sealed class StreamOutput(Stream stream) : IBufferWriter<byte>
    {
        private byte[] _buffer = new byte[64 * 1024];

        public void Advance(int count) => stream.Write(_buffer, 0, count);

        public Memory<byte> GetMemory(int sizeHint = 0)
        {
            if (sizeHint > _buffer.Length)
            {
                _buffer = new byte[sizeHint];
            }

            return _buffer;
        }

        public Span<byte> GetSpan(int sizeHint = 0) => GetMemory(sizeHint).Span;
    }
}
