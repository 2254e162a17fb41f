using System.Text.Json;
using System.Text.Json.Nodes;

namespace MgrPlatform.PluginSdk.Hosting;

/// <summary>The request of the host that the current code is handling. The host shows it in the module's action log.</summary>
internal sealed record CallTrigger(string Kind, long? Session)
{
    private static readonly AsyncLocal<CallTrigger?> Current = new();

    /// <summary>Holds for the calling async method and for all that it starts.</summary>
    public static void Enter(string method, JsonElement parameters)
    {
        var session = method == "command" && parameters.TryGetProperty("session", out var given) && given.ValueKind == JsonValueKind.Number
            ? given.GetInt64()
            : (long?)null;
        Current.Value = method is "command" or "notify" or "remote" or "shutdown" ? new CallTrigger(method, session) : null;
    }

    /// <returns>The same parameters, with the trigger added.</returns>
    public static JsonObject AddTo(JsonObject parameters)
    {
        parameters["trigger"] = Current.Value?.Kind ?? "serve";
        if (Current.Value?.Session is { } session)
        {
            parameters["session"] = session;
        }

        return parameters;
    }
}
