using System.Buffers;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;

namespace MgrPlatform.Commands;

/// <summary>Writes JSON as Ceph does, with minimal escaping. That is safe because the output is never embedded in HTML.</summary>
public static class JsonBytes
{
    private static readonly JsonWriterOptions Compact =
        new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping, SkipValidation = true };

    // Ceph's json-pretty indents by four.
    private static readonly JsonWriterOptions Pretty = Compact with { Indented = true, IndentSize = 4 };

    /// <summary>For callers with their own buffer. It does not validate: whole documents are embedded as they are.</summary>
    public static Utf8JsonWriter Writer(IBufferWriter<byte> buffer, bool isPretty = false) => new(buffer, isPretty ? Pretty : Compact);

    public static string Text(Action<Utf8JsonWriter> write) => Encoding.UTF8.GetString(Write(write).Span);

    /// <summary>Returns an array of exactly the document's size.</summary>
    /// <exception cref="CommandException">The document is too large for one message.</exception>
    public static ReadOnlyMemory<byte> Write(Action<Utf8JsonWriter> write, bool isPretty = false, bool endsLine = false)
    {
        using var buffer = new OutputBuffer(OutputBuffer.MaxOutputLength);
        WriteTo(buffer, write, isPretty, endsLine);
        return buffer.ToArray();
    }

    public static void WriteTo(IBufferWriter<byte> output, Action<Utf8JsonWriter> write, bool isPretty = false, bool endsLine = false)
    {
        using (var writer = Writer(output, isPretty))
        {
            write(writer);
        }

        output.Write(endsLine ? "\n"u8 : default);
    }
}
