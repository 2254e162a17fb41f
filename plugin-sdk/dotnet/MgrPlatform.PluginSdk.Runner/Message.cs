using System.Buffers;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace MgrPlatform.PluginSdk.Runner;

/// <summary>A JSON-RPC message as a line.</summary>
/// <param name="ValueStart">Where the value of <c>params</c>, <c>result</c> or <c>error</c> begins. It is the last member.</param>
internal readonly record struct Message(ReadOnlyMemory<byte> Line, int ValueStart)
{
    /// <summary>The writer refuses a string above 166 million characters, and needs a large temporary buffer for a shorter one.</summary>
    private const int SegmentLength = 64 * 1024;

    private static readonly JsonWriterOptions Writing =
        new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping, SkipValidation = true };

    public int Length => Line.Length;

    public ReadOnlySpan<byte> Value => Line.Span[ValueStart..^LineEnd.Length];

    private static ReadOnlySpan<byte> LineEnd => "}\n"u8;

    public static Message Request(long id, string method, JsonObject parameters) => Write(id, method, "params", parameters);

    public static Message Notification(string method, JsonObject parameters) => Write(null, method, "params", parameters);

    public static Message Result(long id, JsonObject result) => Write(id, null, "result", result);

    public static Message Error(long? id, int code, string message, JsonObject? data)
    {
        var error = new JsonObject { ["code"] = code, ["message"] = message };
        if (data is not null)
        {
            error["data"] = data;
        }

        return Write(id, null, "error", error);
    }

    /// <summary>Reads a line; what it returns does not depend on the line's bytes any more.</summary>
    public static bool TryParse(ReadOnlySpan<byte> line, out JsonElement message)
    {
        try
        {
            message = JsonElement.Parse(line);
            return message.ValueKind == JsonValueKind.Object;
        }
        catch (JsonException)
        {
            message = default;
            return false;
        }
    }

    /// <summary>The same message with the path of a file in place of its value, such as <c>result_file</c> for <c>result</c>.</summary>
    public ReadOnlyMemory<byte> ToFileLine(string path)
    {
        var head = Line.Span[..(ValueStart - "\":".Length)];
        return (byte[])[.. head, .. "_file\":\""u8, .. JsonEncodedText.Encode(path).EncodedUtf8Bytes, (byte)'"', .. LineEnd];
    }

    private static Message Write(long? id, string? method, string member, JsonObject value)
    {
        var buffer = new ArrayBufferWriter<byte>(256);
        using var writer = new Utf8JsonWriter(buffer, Writing);
        writer.WriteStartObject();
        writer.WriteString("jsonrpc", "2.0");
        if (id is { } number)
        {
            writer.WriteNumber("id", number);
        }
        else if (method is null)
        {
            writer.WriteNull("id");
        }

        if (method is not null)
        {
            writer.WriteString("method", method);
        }

        writer.WritePropertyName(member);
        var valueStart = (int)writer.BytesCommitted + writer.BytesPending;
        WriteObject(writer, value);
        writer.Flush();
        buffer.Write(LineEnd);
        return new Message(buffer.WrittenMemory, valueStart);
    }

    private static void WriteObject(Utf8JsonWriter writer, JsonObject value)
    {
        writer.WriteStartObject();
        foreach (var (name, member) in value)
        {
            writer.WritePropertyName(name);
            if (member is null)
            {
                writer.WriteNullValue();
            }
            else if (member is JsonValue scalar && scalar.TryGetValue(out object? held) && held is string { Length: > SegmentLength } text)
            {
                for (var start = 0; start < text.Length; start += SegmentLength)
                {
                    var segment = text.AsSpan(start, Math.Min(SegmentLength, text.Length - start));
                    writer.WriteStringValueSegment(segment, isFinalSegment: start + segment.Length == text.Length);
                }
            }
            else
            {
                member.WriteTo(writer);
            }
        }

        writer.WriteEndObject();
    }
}
