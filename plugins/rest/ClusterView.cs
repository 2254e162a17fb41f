using System.Text.Json;
using System.Text.Json.Nodes;
using MgrPlatform.PluginSdk;
using Microsoft.AspNetCore.Http;

namespace MgrPlatform.Plugins.Rest;

/// <summary>The cluster's documents, as the routes read them.</summary>
internal sealed class ClusterView(ModuleHost host)
{
    private static readonly TimeSpan MonitorTimeout = TimeSpan.FromSeconds(10);

    /// <summary>Returns a document's content. JSON text inside a <c>{"json": "…"}</c> envelope is parsed.</summary>
    /// <exception cref="ProblemException">503: the manager has not got it yet.</exception>
    public async Task<JsonElement> GetAsync(string name, CancellationToken cancellationToken) =>
        await FindAsync(name, cancellationToken) ?? throw new ProblemException(
            StatusCodes.Status503ServiceUnavailable, $"the manager has not received '{name}' yet; retry in a few seconds");

    /// <summary>Like <see cref="GetAsync"/>, but null when the manager does not have the document.</summary>
    public async Task<JsonElement?> FindAsync(string name, CancellationToken cancellationToken)
    {
        if (await host.GetAsync(name, cancellationToken) is not { } document)
        {
            return null;
        }

        return document.Root.ValueKind == JsonValueKind.Object && document.Root.TryGetProperty("json", out var text)
            && text.ValueKind == JsonValueKind.String && document.Root.GetPropertyCount() == 1
                ? JsonElement.Parse(text.GetString()!)
                : document.Root;
    }

    public async Task<JsonElement> ServersAsync(CancellationToken cancellationToken) => await host.ListServersAsync(cancellationToken);

    /// <summary>The host name of each daemon: <c>osd.0</c> → <c>node1</c>.</summary>
    public async Task<IReadOnlyDictionary<string, string>> HostnamesAsync(CancellationToken cancellationToken)
    {
        var hostnames = new Dictionary<string, string>(StringComparer.Ordinal);
        foreach (var server in (await ServersAsync(cancellationToken)).EnumerateArray())
        {
            var hostname = server.GetProperty("hostname").GetString() ?? "";
            foreach (var service in server.GetProperty("services").EnumerateArray())
            {
                hostnames[$"{service.GetProperty("type").GetString()}.{service.GetProperty("id").GetString()}"] = hostname;
            }
        }

        return hostnames;
    }

    /// <summary>The cluster's configuration by name; null when there is none.</summary>
    public async Task<JsonElement?> ConfigAsync(CancellationToken cancellationToken) =>
        (await host.GetAsync("config", cancellationToken))?.Root is { ValueKind: JsonValueKind.Object } config ? config : null;

    /// <summary>Sends a command without arguments to the monitors and returns its JSON output.</summary>
    public Task<JsonElement> AskAsync(string prefix, CancellationToken cancellationToken) =>
        AskAsync(CephTarget.Mon, new JsonObject { ["prefix"] = prefix }, cancellationToken);

    public Task<JsonElement> ModulesAsync(CancellationToken cancellationToken) =>
        AskAsync(CephTarget.Mgr, new JsonObject { ["prefix"] = "module ls" }, cancellationToken);

    /// <summary>Sends a command and returns its output. The command must succeed and print JSON.</summary>
    public async Task<JsonElement> AskAsync(CephTarget target, JsonObject command, CancellationToken cancellationToken)
    {
        command["format"] = "json";
        var reply = await host.SendCommandAsync(target, command, cancellationToken);
        return reply.IsSuccess
            ? JsonElement.Parse(reply.Output)
            : throw new ProblemException(Server.HttpStatus.OfErrno(reply.Code), reply.Status, reply.Code);
    }

    /// <summary>Limits a read from the monitors, which do not reply while they have no quorum.</summary>
    /// <exception cref="ProblemException">503: it has timed out.</exception>
    public async Task<T> WaitForMonitorsAsync<T>(Func<CancellationToken, Task<T>> read, CancellationToken cancellationToken)
    {
        using var timeout = new CancellationTokenSource(MonitorTimeout, host.Time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        try
        {
            return await read(either.Token);
        }
        catch (OperationCanceledException) when (timeout.IsCancellationRequested)
        {
            throw new ProblemException(
                StatusCodes.Status503ServiceUnavailable,
                $"the monitors did not respond in {MonitorTimeout.TotalSeconds} s; check their quorum");
        }
    }

    /// <summary>Converts each item of a JSON array.</summary>
    public static JsonArray Select(JsonElement list, Func<JsonElement, JsonNode?> convert) => [.. list.EnumerateArray().Select(convert)];
}
