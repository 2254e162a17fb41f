using System.Text.Json;
using System.Text.Json.Nodes;
using MgrPlatform.PluginSdk;
using MgrPlatform.PluginSdk.Documents;
using MgrPlatform.PluginSdk.Placement;

namespace MgrPlatform.Plugins.Diagnose;

/// <summary>
/// The data that the analyses of one run share. Each part is loaded when it is first read, and throws
/// <see cref="MissingDataException"/> if it is not available. It is not thread-safe.
/// </summary>
internal sealed class ClusterData(ModuleHost host, CancellationToken cancellationToken)
{
    private static readonly TimeSpan CommandTimeout = TimeSpan.FromSeconds(10);

    private readonly Dictionary<string, Task> _loaded = [];

    public ModuleHost Host => host;

    public CancellationToken CancellationToken => cancellationToken;

    public Task<JsonElement> GetAsync(string document) => OnceAsync(
        document,
        async () => (await host.GetAsync(document, cancellationToken))?.Root
            ?? throw new MissingDataException($"the manager has no {document} yet"));

    /// <summary>For a document that only adds evidence. It is undefined if it is not available.</summary>
    public async Task<JsonElement> FindAsync(string document)
    {
        try
        {
            return await GetAsync(document);
        }
        catch (MissingDataException)
        {
            return default;
        }
    }

    public Task<T> GetAsync<T>()
        where T : class, IClusterDocument =>
        OnceAsync($"{T.DocumentName} document", () => host.GetAsync<T>(cancellationToken).AsTask());

    /// <summary>It is loaded on each call and not kept, because it is large and each type has only one reader.</summary>
    public Task<IReadOnlyList<TPg>> GetPgStatsAsync<TPg>() =>
        LoadAsync("pg_stats", () => host.GetPgStatsAsync<TPg>(cancellationToken).AsTask());

    public Task<HealthReport> GetHealthAsync() => OnceAsync("health report", async () =>
    {
        var report = (await GetAsync<HealthDocument>()).ReadReport();
        return report.Status.Length > 0 ? report : throw new MissingDataException("the monitors have not sent their health checks yet");
    });

    public Task<PlacementModel> GetPlacementAsync() =>
        OnceAsync("placement", () => host.GetPlacementModelAsync(cancellationToken).AsTask());

    /// <summary>False for a snapshot or a report.</summary>
    public async Task<bool> IsLiveAsync() => (await GetAsync("data_source")).Text("kind") == "cluster";

    /// <summary>Whether it is a dev cluster that was started from a file or generated. Its simulated OSDs report rates.</summary>
    public async Task<bool> IsReplicaAsync() => (await GetAsync("data_source")).At("replica").ValueKind == JsonValueKind.True;

    /// <summary>What to call a source that is not live.</summary>
    public async Task<string> NameSourceAsync() => await IsReplicaAsync() ? "simulated cluster" : "file";

    /// <summary>For a file, the time at which it was saved.</summary>
    public Task<DateTimeOffset> GetNowAsync() => OnceAsync("time", async () =>
    {
        if (await IsLiveAsync())
        {
            return host.Time.GetUtcNow();
        }

        var summary = await TryQueryAsync(CephTarget.Mgr, new() { ["prefix"] = "pg dump", ["dumpcontents"] = new JsonArray("summary") });
        return CephTime.Parse(summary.At("pg_map").Text("stamp")) ?? host.Time.GetUtcNow();
    });

    /// <summary>Other documents keep their content during an outage, so this one is also the proof that the monitors respond.</summary>
    public Task<CephOptions> GetOptionsAsync() => OnceAsync("options", async () => new CephOptions(await GetAsync(CephOptions.Document)));

    /// <summary>The JSON output of a command.</summary>
    /// <param name="failure">What a refusal means, for the message of the <see cref="MissingDataException"/>.</param>
    public async Task<JsonElement> QueryAsync(CephTarget target, JsonObject command, string failure = "failed") =>
        await SendAsync(target, command) is var reply && reply.IsSuccess
            ? JsonElement.Parse(reply.Output)
            : throw new MissingDataException($"'{command["prefix"]}' {failure}: {reply.Status}");

    /// <summary>The JSON output of a command. It is undefined if the command is refused.</summary>
    public async Task<JsonElement> TryQueryAsync(CephTarget target, JsonObject command) =>
        await SendAsync(target, command) is { IsSuccess: true, Output.Length: > 0 } reply ? JsonElement.Parse(reply.Output) : default;

    /// <summary>Sends a command that the manifest lists. A refusal is in the reply.</summary>
    /// <exception cref="MissingDataException">There was no response in time.</exception>
    public async Task<CommandReply> SendAsync(CephTarget target, JsonObject command)
    {
        command.TryAdd("format", "json");
        var recipient = target == CephTarget.Mon ? "the monitors" : $"{target.Type}.{target.Id}".TrimEnd('.');
        var noResponse = $"{recipient} did not respond to '{command["prefix"]}'";
        using var timeout = new CancellationTokenSource(CommandTimeout, host.Time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        try
        {
            const int NotConnected = 107;
            var reply = await host.SendCommandAsync(target, command, either.Token);
            return -reply.Code is ErrorCode.TimedOut or ErrorCode.TryAgain or NotConnected
                ? throw new MissingDataException(noResponse)
                : reply;
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            throw new MissingDataException(noResponse);
        }
    }

    /// <summary>Also remembers a failure, so that only one analysis waits for its timeout.</summary>
    public Task<T> OnceAsync<T>(string name, Func<Task<T>> load)
    {
        if (!_loaded.TryGetValue(name, out var task))
        {
            task = LoadAsync(name, load);
            _loaded[name] = task;
        }

        return (Task<T>)task;
    }

    private async Task<T> LoadAsync<T>(string name, Func<Task<T>> load)
    {
        try
        {
            return await load();
        }
        catch (ModuleCallException error)
        {
            var isAbsent = error.Errno == -ErrorCode.NotSupported && name != "data_source" && !await IsLiveAsync();
            throw new MissingDataException(isAbsent ? $"the {await NameSourceAsync()} has no {name}" : error.Message);
        }
    }
}
