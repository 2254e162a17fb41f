using System.Runtime.InteropServices;
using System.Text.Json;

namespace MgrPlatform.Modules.Data.Basics;

/// <summary>
/// Moves text such as a command's output into and out of JSON. The usual methods refuse a string above 166 MB, and need up to six times
/// its size as a temporary buffer.
/// </summary>
internal static class LongText
{
    private const int SegmentBytes = 48 * 1024;

    /// <summary>Writes the bytes as the string <paramref name="name"/>, or as <c>NAME_base64</c> if they are not UTF-8.</summary>
    public static void Write(Utf8JsonWriter writer, string name, ReadOnlySpan<byte> bytes)
    {
        var isText = System.Text.Unicode.Utf8.IsValid(bytes);
        writer.WritePropertyName(isText ? name : $"{name}_base64");
        do
        {
            var segment = bytes[..Math.Min(SegmentBytes, bytes.Length)];
            bytes = bytes[segment.Length..];
            if (isText)
            {
                writer.WriteStringValueSegment(segment, isFinalSegment: bytes.IsEmpty);
            }
            else
            {
                writer.WriteBase64StringSegment(segment, isFinalSegment: bytes.IsEmpty);
            }
        }
        while (!bytes.IsEmpty);
    }

    /// <summary>Writes a member of another message as it is.</summary>
    public static void Copy(Utf8JsonWriter writer, string name, JsonElement value)
    {
        writer.WritePropertyName(name);
        writer.WriteRawValue(JsonMarshal.GetRawUtf8Value(value), skipInputValidation: true);
    }

    /// <summary>The UTF-8 bytes of a JSON string.</summary>
    public static ReadOnlyMemory<byte> Read(JsonElement text)
    {
        var reader = new Utf8JsonReader(JsonMarshal.GetRawUtf8Value(text));
        reader.Read();
        var bytes = GC.AllocateUninitializedArray<byte>(reader.ValueSpan.Length);
        return bytes.AsMemory(0, reader.CopyString(bytes));
    }
}
