using System.Text.Json.Nodes;
using MgrPlatform.PluginSdk.Hosting;
using MgrPlatform.PluginSdk.Hosting.Json;

namespace MgrPlatform.PluginSdk;

/// <summary>What the step of a job returns.</summary>
public sealed class JobStep
{
    private readonly JsonObject _json;
    private readonly object? _state;

    private JobStep(string result, string message, object? state, double? progress, TimeSpan? after)
    {
        _json = new JsonObject
        {
            ["result"] = result,
            ["message"] = message,
            ["state"] = JobTable.CurrentStates?.Write(state),
            ["progress"] = double.IsFinite(progress ?? 0) ? progress : null,
            ["after_s"] = after?.TotalSeconds,
        };

        // Outside a step, as in a static field, the form of the module's stored values is not known yet.
        _state = JobTable.CurrentStates is null ? state : null;
    }

    /// <summary>The job continues.</summary>
    /// <param name="state">The new state, stored as JSON of up to 48 KiB. Null keeps the state.</param>
    /// <param name="progress">From 0 to 1. Null keeps the progress.</param>
    /// <param name="message">One line for operators.</param>
    /// <param name="after">The time until the next step: 10 seconds by default, and at least one.</param>
    /// <returns>The step's result.</returns>
    public static JobStep Next(object? state = null, double? progress = null, string message = "", TimeSpan? after = null) =>
        new("next", message, state, progress, after);

    /// <summary>The job needs an operator. The manager raises a health check and keeps calling the step.</summary>
    /// <param name="message">One line for operators.</param>
    /// <param name="state">The new state, stored as JSON of up to 48 KiB. Null keeps the state.</param>
    /// <param name="after">The time until the next step: 10 seconds by default, and at least one.</param>
    /// <returns>The step's result.</returns>
    public static JobStep Blocked(string message, object? state = null, TimeSpan? after = null) =>
        new("blocked", message, state, null, after);

    /// <summary>The job has finished.</summary>
    /// <param name="message">One line for operators.</param>
    /// <param name="state">The new state, stored as JSON of up to 48 KiB. Null keeps the state.</param>
    /// <returns>The step's result.</returns>
    public static JobStep Done(string message = "", object? state = null) => new("done", message, state, null, null);

    /// <summary>The job cannot succeed. It is not retried, and its clean-up runs only if an operator cancels it.</summary>
    /// <param name="reason">One line for operators.</param>
    /// <param name="state">The new state, stored as JSON of up to 48 KiB. Null keeps the state.</param>
    /// <returns>The step's result.</returns>
    public static JobStep Failed(string reason, object? state = null) => new("failed", reason, state, null, null);

    internal JsonObject ToJson(StoredJson states)
    {
        var json = _json.DeepClone().AsObject();
        json["state"] ??= states.Write(_state)?.DeepClone();
        return json;
    }
}
