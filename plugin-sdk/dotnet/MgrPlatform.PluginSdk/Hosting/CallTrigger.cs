using System.Text.Json;
using System.Text.Json.Nodes;

namespace MgrPlatform.PluginSdk.Hosting;

/// <summary>The request of the host that the current code is handling. The host shows it in the module's action log.</summary>
internal sealed record CallTrigger(string Kind, long? Session, string? Schedule)
{
    private static readonly AsyncLocal<CallTrigger?> Current = new();

    /// <summary>Holds for the calling async method and for all that it starts.</summary>
    public static void Enter(string method, JsonElement parameters)
    {
        var session = method == "command" && parameters.TryGetProperty("session", out var given) && given.ValueKind == JsonValueKind.Number
            ? given.GetInt64()
            : (long?)null;
        var isTrigger = method is "command" or "notify" or "remote" or "schedule" or "job" or "route" or "shutdown";
        var schedule = method == "schedule" ? Replies.Text(parameters, "name") : null;
        Current.Value = isTrigger ? new CallTrigger(method, session, schedule) : null;
    }

    /// <returns>The same parameters, with the trigger added.</returns>
    public static JsonObject AddTo(JsonObject parameters)
    {
        parameters["trigger"] = Current.Value?.Kind ?? "serve";
        if (Current.Value?.Session is { } session)
        {
            parameters["session"] = session;
        }

        if (Current.Value?.Schedule is { } schedule)
        {
            parameters["schedule"] = schedule;
        }

        return parameters;
    }
}
