using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace MgrPlatform.PluginSdk.Hosting;

/// <summary>How large a command's reply may be, wherever the module runs.</summary>
internal sealed record ReplyLimit(long Bytes = 16 * 1024 * 1024)
{
    public static ReplyLimit Of(JsonElement initialize) =>
        Answers.Integer(Answers.Member(initialize, "limits") ?? default, "reply_bytes") is > 0 and var bytes ? new(bytes) : new();

    public JsonObject Apply(JsonObject reply)
    {
        // In UTF-8 each character takes at most three bytes, so that only a large reply has to be counted.
        var (output, status) = ((string)reply["stdout"]!, (string)reply["stderr"]!);
        var fits = (output.Length + (long)status.Length) * 3 <= Bytes
            || (long)Encoding.UTF8.GetByteCount(output) + Encoding.UTF8.GetByteCount(status) <= Bytes;
        return fits ? reply : new JsonObject
        {
            ["retval"] = -ErrorCode.Invalid,
            ["stdout"] = "",
            ["stderr"] = $"the module's reply is larger than {Bytes} bytes, which is the limit; this is a bug in the module",
        };
    }
}
