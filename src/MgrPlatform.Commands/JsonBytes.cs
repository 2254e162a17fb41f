using System.Buffers;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;

namespace MgrPlatform.Commands;

/// <summary>JSON as Ceph writes it: nothing is escaped that need not be, for programs read it and no page holds it.</summary>
public static class JsonBytes
{
    private static readonly JsonWriterOptions Compact =
        new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping, SkipValidation = true };

    // Ceph's json-pretty indents by four.
    private static readonly JsonWriterOptions Pretty = Compact with { Indented = true, IndentSize = 4 };

    /// <summary>For whoever has a buffer of its own. It does not validate: whole documents are embedded as they are.</summary>
    public static Utf8JsonWriter Writer(IBufferWriter<byte> buffer, bool isPretty = false) => new(buffer, isPretty ? Pretty : Compact);

    public static string Text(Action<Utf8JsonWriter> write) => Encoding.UTF8.GetString(Write(write).Span);

    /// <summary>Exactly as many bytes as it takes. What grows meanwhile is borrowed: with thousands of OSDs it is megabytes.</summary>
    public static ReadOnlyMemory<byte> Write(Action<Utf8JsonWriter> write, bool isPretty = false, bool endsLine = false)
    {
        using var buffer = new BorrowedBuffer();
        using (var writer = Writer(buffer, isPretty))
        {
            write(writer);
        }

        buffer.Write(endsLine ? "\n"u8 : default);
        return buffer.ToArray();
    }

    private sealed class BorrowedBuffer : IBufferWriter<byte>, IDisposable
    {
        private const int FirstSize = 4096;

        private byte[] _bytes = ArrayPool<byte>.Shared.Rent(FirstSize);
        private int _used;

        public void Advance(int count) => _used += count;

        public Memory<byte> GetMemory(int sizeHint = 0)
        {
            var needed = _used + Math.Max(sizeHint, 1);
            if (needed > _bytes.Length)
            {
                var larger = ArrayPool<byte>.Shared.Rent(Math.Max(needed, 2 * _bytes.Length));
                _bytes.AsSpan(0, _used).CopyTo(larger);
                ArrayPool<byte>.Shared.Return(_bytes);
                _bytes = larger;
            }

            return _bytes.AsMemory(_used);
        }

        public Span<byte> GetSpan(int sizeHint = 0) => GetMemory(sizeHint).Span;

        public byte[] ToArray() => _bytes.AsSpan(0, _used).ToArray();

        public void Dispose() => ArrayPool<byte>.Shared.Return(_bytes);
    }
}
