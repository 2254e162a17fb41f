using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace MgrPlatform.PluginSdk.Hosting;

/// <summary>How large a command's reply may be, wherever the module runs.</summary>
internal sealed record ReplyLimit(long Bytes = 16 * 1024 * 1024)
{
    // By default the limit equals that of a message, which also has to hold the JSON-RPC members.
    private const int EnvelopeBytes = 64;

    private const int MaxBodyBytes = 64 << 20;

    /// <summary>For a body that is collected from a stream, which may be endless.</summary>
    public ReplyLimit ForBody => new(Math.Min(Bytes, MaxBodyBytes));

    private string TooLarge => $"the module's reply is larger than {Bytes} bytes, which is the limit; this is a bug in the module";

    public static ReplyLimit Of(JsonElement initialize) =>
        Replies.Integer(Replies.Member(initialize, "limits") ?? default, "reply_bytes") is > 0 and var bytes ? new(bytes) : new();

    public void Require(long bytes)
    {
        if (bytes > Bytes)
        {
            throw new ModuleCallException(-ErrorCode.Invalid, TooLarge);
        }
    }

    /// <summary>Checks the result of a route, whose body is either next to it or rendered from it.</summary>
    public JsonObject ApplyToRoute(JsonObject result, Frames.MessageBody? body) =>
        (body is null ? Fits(result) : body.Bytes.Length <= Bytes) ? result : throw new ModuleCallException(-ErrorCode.Invalid, TooLarge);

    public JsonObject Apply(JsonObject reply)
    {
        // In UTF-8 each character takes at most three bytes, so that only a large reply has to be counted.
        var (output, status) = ((string)reply["stdout"]!, (string)reply["stderr"]!);
        var fits = (output.Length + (long)status.Length) * 3 <= Bytes
            || (long)Encoding.UTF8.GetByteCount(output) + Encoding.UTF8.GetByteCount(status) <= Bytes;
        var isText = (reply["table"] ?? reply["tables"] ?? reply["findings"]) is null;
        return fits && (isText || Fits(reply)) ? reply : CommandOutcome.Failed(TooLarge);
    }

    private bool Fits(JsonObject result)
    {
        var options = new JsonWriterOptions { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };
        using var counter = new Utf8JsonWriter(Stream.Null, options);
        result.WriteTo(counter);
        return counter.BytesCommitted + counter.BytesPending + EnvelopeBytes <= Bytes;
    }
}
