using System.Text.Json;
using MgrPlatform.PluginSdk;

namespace MgrPlatform.Modules.Runs.Runtimes.Rpc;

/// <summary>The member <c>error</c> of a response (plugin-sdk/protocol, 1.1).</summary>
internal static class RpcErrors
{
    private const string Deliberate = "deliberate";

    /// <summary>The module raised the error to refuse a call, so it is not a failure even if it has a traceback.</summary>
    public static bool IsDeliberate(ModuleCallException error) => error.Data.Contains(Deliberate);

    public static ModuleCallException Mark(ModuleCallException error, bool isDeliberate)
    {
        if (isDeliberate)
        {
            error.Data[Deliberate] = true;
        }

        return error;
    }

    public static void Write(Utf8JsonWriter writer, int code, string message, int errno, string? traceback)
    {
        writer.WriteStartObject();
        writer.WriteNumber("code"u8, code);
        writer.WriteString("message"u8, message);
        writer.WriteStartObject("data"u8);
        writer.WriteNumber("errno"u8, errno);
        if (traceback is not null)
        {
            writer.WriteString("traceback"u8, traceback);
        }

        writer.WriteEndObject();
        writer.WriteEndObject();
    }

    /// <param name="message">A response without a result.</param>
    public static ModuleCallException Read(JsonElement message)
    {
        if (!message.TryGetProperty("error", out var error) || error.ValueKind != JsonValueKind.Object)
        {
            return new ModuleCallException(-22, "the response has neither result nor error");
        }

        var code = error.TryGetProperty("code", out var codeValue) && codeValue.ValueKind == JsonValueKind.Number
            && codeValue.TryGetInt32(out var value)
            ? value
            : RpcConnection.CallFailed;
        var text = error.TryGetProperty("message", out var messageValue) && messageValue.ValueKind == JsonValueKind.String
            ? messageValue.GetString()!
            : "no reason given";
        int? errno = null;
        string? traceback = null;
        var isDeliberate = false;
        if (error.TryGetProperty("data", out var data) && data.ValueKind == JsonValueKind.Object)
        {
            errno = data.TryGetProperty("errno", out var errnoValue) && errnoValue.ValueKind == JsonValueKind.Number
                && errnoValue.TryGetInt32(out var errnoNumber) ? errnoNumber : null;
            traceback = data.TryGetProperty("traceback", out var trace) && trace.ValueKind == JsonValueKind.String
                ? trace.GetString()
                : null;
            isDeliberate = data.TryGetProperty(Deliberate, out var deliberate) && deliberate.ValueKind == JsonValueKind.True;
            if (data.TryGetProperty("file", out var file) && file.ValueKind == JsonValueKind.String)
            {
                var line = data.TryGetProperty("line", out var lineValue) && lineValue.ValueKind == JsonValueKind.Number
                    ? $", line {lineValue}"
                    : "";
                text += $" ({file.GetString()}{line})";
            }
        }

        return Mark(RpcException.FromError(code, text, errno, traceback), isDeliberate);
    }
}
