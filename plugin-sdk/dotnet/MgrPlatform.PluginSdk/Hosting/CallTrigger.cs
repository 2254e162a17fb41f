using System.Text.Json;
using System.Text.Json.Nodes;

namespace MgrPlatform.PluginSdk.Hosting;

/// <summary>The request of the host that the current code is handling. It goes into the action log, and reveals deadlocks.</summary>
internal sealed record CallTrigger(string Kind, long? Session, string? Schedule)
{
    private static readonly AsyncLocal<CallTrigger?> Current = new();

    /// <summary>The IDs of the transactions that have caused the request.</summary>
    private long[] Outer { get; init; } = [];

    /// <summary>The ID of the job whose step is running.</summary>
    private string? JobId { get; init; }

    /// <summary>The transaction whose function has started the current code.</summary>
    private TransactionRun? Transaction { get; init; }

    /// <summary>Holds for the calling async method and for all that it starts.</summary>
    public static void Enter(string method, JsonElement parameters)
    {
        var session = method == "command" && parameters.TryGetProperty("session", out var given) && given.ValueKind == JsonValueKind.Number
            ? given.GetInt64()
            : (long?)null;
        var isTrigger = method is "command" or "notify" or "remote" or "schedule" or "job" or "route" or "shutdown";
        var schedule = method == "schedule" ? Replies.Text(parameters, "name") : null;
        var job = method == "job" ? Replies.Text(parameters.GetProperty("job"), "id") : null;
        long[] outer = isTrigger && parameters.ValueKind == JsonValueKind.Object && parameters.TryGetProperty("within", out var ids)
            ? [.. ids.EnumerateArray().Select(static id => id.GetInt64())]
            : [];
        Current.Value = isTrigger ? new CallTrigger(method, session, schedule) { Outer = outer, JobId = job } : null;
    }

    /// <inheritdoc cref="Enter(string, JsonElement)"/>
    public static void Enter(TransactionRun transaction) =>
        Current.Value = (Current.Value ?? new CallTrigger("serve", null, null)) with { Transaction = transaction };

    /// <returns>The same parameters, with the transactions that are waiting for the call.</returns>
    public static JsonObject AddTransactionsTo(JsonObject parameters)
    {
        var outer = Current.Value?.Outer ?? [];
        long[] ids = Current.Value?.Transaction is { IsRunning: true } own ? [.. outer, own.Id] : outer;
        if (ids.Length > 0)
        {
            parameters["within"] = new JsonArray([.. ids.Select(static id => (JsonNode)id)]);
        }

        return parameters;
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

        if (Current.Value?.JobId is { } job)
        {
            parameters["job"] = job;
        }

        return AddTransactionsTo(parameters);
    }
}
