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
    public async Task<IReadOnlyList<Job>> ListAsync(CancellationToken cancellationToken)
    {
        var result = await _channel.CallAsync("list_jobs", [], cancellationToken).ConfigureAwait(false);
        return [.. result.GetProperty("jobs").EnumerateArray().Select(job => new Job(job, _states))];
    }
}
