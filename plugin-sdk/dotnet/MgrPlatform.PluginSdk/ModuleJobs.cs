using System.Text.Json.Nodes;
using MgrPlatform.PluginSdk.Hosting;
using MgrPlatform.PluginSdk.Hosting.Json;

namespace MgrPlatform.PluginSdk;

/// <summary>Starts and lists the module's jobs. See <see cref="JobAttribute"/>.</summary>
public sealed class ModuleJobs
{
    private readonly IHostChannel _channel;
    private readonly StoredJson _states;

    internal ModuleJobs(IHostChannel channel, StoredJson states)
    {
        _channel = channel;
        _states = states;
    }

    internal JobCancellations Cancellations { get; } = new();

    /// <summary>Starts a job. It replaces a finished one with the same name and key.</summary>
    /// <param name="name">The declared name.</param>
    /// <param name="key">Distinguishes jobs with the same name, for example by a host name. It can be null.</param>
    /// <param name="title">The text that operators see. The default is the name and the key.</param>
    /// <param name="state">The state for the first step, stored as JSON of up to 48 KiB.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <returns>A task that completes when the job is stored.</returns>
    /// <exception cref="ModuleCallException">A job with this name and key has not finished (-16).</exception>
    public async Task StartAsync(string name, string? key, string? title, object? state, CancellationToken cancellationToken)
    {
        var parameters = new JsonObject { ["name"] = name, ["key"] = key, ["title"] = title, ["state"] = _states.Write(state) };
        await _channel.CallAsync("start_job", CallTrigger.AddTo(parameters), cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Lists the module's jobs, including the recently finished ones.</summary>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <returns>The jobs, oldest first.</returns>
    public Task<IReadOnlyList<Job>> ListAsync(CancellationToken cancellationToken) => ReadAsync([], cancellationToken);

    /// <summary>Reads one of the module's jobs with its latest progress. It is cheap enough to poll.</summary>
    /// <param name="name">The declared name.</param>
    /// <param name="key">The key with which the job was started, or null.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <returns>The job, or null if there is none.</returns>
    public async Task<Job?> GetAsync(string name, string? key, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(name);
        var jobs = await ReadAsync(new JsonObject { ["name"] = name, ["key"] = key }, cancellationToken).ConfigureAwait(false);
        return jobs is [var job] ? job : null;
    }

    internal void ReportProgress(long step, double? progress, string? message) => _channel.Notify(
        "job_progress",
        new JsonObject { ["step_id"] = step, ["progress"] = double.IsFinite(progress ?? 0) ? progress : null, ["message"] = message });

    private async Task<IReadOnlyList<Job>> ReadAsync(JsonObject only, CancellationToken cancellationToken)
    {
        var result = await _channel.CallAsync("list_jobs", only, cancellationToken).ConfigureAwait(false);
        return [.. result.GetProperty("jobs").EnumerateArray().Select(job => new Job(job, _states))];
    }
}
