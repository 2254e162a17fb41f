using System.Text.Json;
using MgrPlatform.PluginSdk.Hosting;
using MgrPlatform.PluginSdk.Hosting.Json;

namespace MgrPlatform.PluginSdk;

/// <summary>A job as the manager has stored it.</summary>
public sealed class Job
{
    private readonly JsonElement _json;
    private readonly StoredJson _states;

    internal Job(JsonElement json, StoredJson states)
    {
        _json = json.Clone();
        _states = states;
    }

    /// <summary>Null in a job that was listed.</summary>
    internal Action<double?, string?>? Report { get; init; }

    /// <summary>
    /// Cancelled when an operator cancels the job during the step. The step can then return or throw, and the clean-up follows.
    /// </summary>
    public CancellationToken Cancelled { get; internal init; }

    /// <summary>The declared name.</summary>
    public string Name => Replies.Text(_json, "name") ?? "";

    /// <summary>Distinguishes jobs with the same name. It can be empty.</summary>
    public string Key => Replies.Text(_json, "key") ?? "";

    /// <summary>The text that operators see.</summary>
    public string Title => Replies.Text(_json, "title") ?? "";

    /// <summary>One of running, blocked, failing, paused, cancelling, done, failed and cancelled.</summary>
    public string Status => Replies.Text(_json, "status") ?? "";

    /// <summary>The message that a step has last reported or returned.</summary>
    public string Message => Replies.Text(_json, "message") ?? "";

    /// <summary>Why the job or its last step has failed. Otherwise it is empty.</summary>
    public string Error => Replies.Text(_json, "error") ?? "";

    /// <summary>True if it is done, failed or cancelled.</summary>
    public bool IsFinished => Replies.Member(_json, "finished")?.ValueKind == JsonValueKind.True;

    /// <summary>From 0 to 1, or null if no step has reported it.</summary>
    public double? Progress => Replies.Member(_json, "progress")?.GetDouble();

    /// <summary>The manager's estimate from the progress so far, or null.</summary>
    public TimeSpan? Remaining => Replies.Member(_json, "remaining_s") is { } seconds ? TimeSpan.FromSeconds(seconds.GetDouble()) : null;

    /// <summary>What keeps the next step from starting, such as <c>OSD statistics</c>, or null.</summary>
    public string? WaitingFor => Replies.Text(_json, "waiting_for");

    /// <summary>Reads the state from the start or from the last step that returned one.</summary>
    /// <typeparam name="T">A record, a class with a public constructor, a list, a dictionary or a simple value.</typeparam>
    /// <returns>A new copy of the state.</returns>
    /// <exception cref="JsonException">The job has no state, or it does not fit the type.</exception>
    public T GetState<T>() => Replies.Member(_json, "state") is { } state
        ? _states.Read<T>(state.GetRawText())!
        : throw new JsonException($"the job '{Name}' has no state");

    /// <summary>Shows how far the running step is. It neither waits nor writes to the store.</summary>
    /// <param name="progress">From 0 to 1. Null keeps the progress.</param>
    /// <param name="message">One line for operators. Null keeps the message.</param>
    /// <exception cref="InvalidOperationException">This is not the job that a step or a clean-up was called with.</exception>
    public void ReportProgress(double? progress, string? message = null)
    {
        var report = Report
            ?? throw new InvalidOperationException("only a step or a clean-up can report progress, with the Job that it was called with");
        report(progress, message);
    }
}
