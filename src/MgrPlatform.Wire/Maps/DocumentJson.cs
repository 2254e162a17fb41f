using System.Buffers;
using System.Globalization;
using System.Text.Encodings.Web;
using System.Text.Json;

namespace MgrPlatform.Wire.Maps;

/// <summary>
/// Writes real numbers. Ceph's commands print the real number 1 as <c>1</c>, but ceph-mgr gives its modules <c>1.0</c>, and Python tells
/// the two apart. The same code writes a map for both, so the format is a property of the writer.
/// </summary>
public static class DocumentJson
{
    // Utf8JsonWriter is sealed, so one of its options marks it. No document comes near this depth, or the default of 1000.
    private const int MarkingDepth = 999;

    private const int MaxNumberLength = 40;

    private static readonly JsonWriterOptions Options =
        new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping, SkipValidation = true, MaxDepth = MarkingDepth };

    /// <summary>Writes a document for modules, in which every real number has a fraction or an exponent.</summary>
    public static void Write(IBufferWriter<byte> output, Action<Utf8JsonWriter> write)
    {
        using var json = new Utf8JsonWriter(output, Options);
        write(json);
    }

    /// <inheritdoc cref="WriteRealValue"/>
    public static void WriteReal(this Utf8JsonWriter json, string name, double value)
    {
        json.WritePropertyName(name);
        json.WriteRealValue(value);
    }

    /// <inheritdoc cref="WriteRealValue"/>
    public static void WriteReal(this Utf8JsonWriter json, JsonEncodedText name, double value)
    {
        json.WritePropertyName(name);
        json.WriteRealValue(value);
    }

    /// <summary>Writes a real number that has an exact decimal form. That is faster than finding the digits of a double.</summary>
    public static void WriteExactReal(this Utf8JsonWriter json, JsonEncodedText name, decimal value)
    {
        if (value.Scale == 0 && IsDocument(json))
        {
            json.WritePropertyName(name);
            WriteWhole(json, value);
        }
        else
        {
            json.WriteNumber(name, value);
        }
    }

    /// <summary>Writes a real number. NaN and infinity, which a peer can send and JSON cannot represent, are written as zero.</summary>
    public static void WriteRealValue(this Utf8JsonWriter json, double value)
    {
        value = double.IsFinite(value) ? value : 0;
        if (double.IsInteger(value) && IsDocument(json))
        {
            WriteWhole(json, value);
        }
        else
        {
            json.WriteNumberValue(value);
        }
    }

    private static bool IsDocument(Utf8JsonWriter json) => json.Options.MaxDepth == MarkingDepth;

    private static void WriteWhole<T>(Utf8JsonWriter json, T value)
        where T : IUtf8SpanFormattable
    {
        Span<byte> text = stackalloc byte[MaxNumberLength];
        value.TryFormat(text, out var length, default, CultureInfo.InvariantCulture);
        var fraction = text[..length].Contains((byte)'E') ? default : ".0"u8;
        fraction.CopyTo(text[length..]);
        json.WriteRawValue(text[..(length + fraction.Length)], skipInputValidation: true);
    }
}
