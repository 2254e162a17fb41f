using System.Buffers;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using MgrPlatform.PluginSdk.Hosting.Frames;

namespace MgrPlatform.PluginSdk.Runner;

/// <summary>A JSON-RPC message as a line.</summary>
/// <param name="ValueStart">Where the value of <c>params</c>, <c>result</c> or <c>error</c> begins. It is the last member.</param>
internal readonly record struct Message(LineBuffer Line, int ValueStart)
{
    /// <summary>The writer refuses a string above 166 million characters, and needs a large temporary buffer for a shorter one.</summary>
    private const int SegmentLength = 64 * 1024;

    private const int FirstSize = 4096;

    private static readonly JsonWriterOptions Writing =
        new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping, SkipValidation = true };

    public int Length => Line.Length;

    public ReadOnlySpan<byte> Value => Line.Written.Span[ValueStart..^LineEnd.Length];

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

    /// <returns>A document that refers to the line's memory; null if the line is not a JSON object.</returns>
    public static JsonDocument? Parse(ReadOnlyMemory<byte> line)
    {
        try
        {
            return JsonDocument.Parse(line) is { RootElement.ValueKind: JsonValueKind.Object } message ? message : null;
        }
        catch (JsonException)
        {
            return null;
        }
    }

    /// <summary>The same message with the path of a file in place of its value, such as <c>result_file</c> for <c>result</c>.</summary>
    public LineBuffer ToFileLine(string path)
    {
        var head = Line.Written.Span[..(ValueStart - "\":".Length)];
        var line = new LineBuffer(FirstSize);
        line.Write([.. head, .. "_file\":\""u8, .. JsonEncodedText.Encode(path).EncodedUtf8Bytes, (byte)'"', .. LineEnd]);
        return line;
    }

    private static Message Write(long? id, string? method, string member, JsonObject value)
    {
        var buffer = new LineBuffer(FirstSize);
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
        return new Message(buffer, valueStart);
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
