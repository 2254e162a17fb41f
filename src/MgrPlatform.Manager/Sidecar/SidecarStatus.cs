using System.Collections.Immutable;
using System.Text.Json.Nodes;
using MgrPlatform.Commands;
using MgrPlatform.Manager.Backend;
using MgrPlatform.Manager.State;
using MgrPlatform.PluginSdk;

namespace MgrPlatform.Manager.Sidecar;

/// <summary>A sidecar's <c>status</c>, <c>health</c> and <c>mgr services</c>. They also work while the monitors are down.</summary>
internal sealed class SidecarStatus
{
    private readonly ManagerBackend _backend;
    private readonly IClusterSource _source;
    private readonly ClusterState _state;

    public SidecarStatus(ManagerBackend backend, IClusterSource source, ClusterState state)
    {
        _backend = backend;
        _source = source;
        _state = state;
        backend.UrisChanged += uris => Services = uris;
    }

    public ImmutableSortedDictionary<string, string> Services { get; private set; } = ImmutableSortedDictionary<string, string>.Empty;

    public async Task<CommandResult> ExecuteAsync(CommandRequest request, CancellationToken cancellationToken)
    {
        if (request.Prefix == "mgr services")
        {
            return Json(new JsonObject(Services.Select(static uri => KeyValuePair.Create(uri.Key, (JsonNode?)uri.Value))), request);
        }

        try
        {
            await _source.PrepareAsync(SidecarHealth.Name, cancellationToken);
        }
        catch (ModuleCallException error)
        {
            return CommandResult.Failure(error.Errno, error.Message);
        }

        var health = ReadHealth(withDetail: request.Command["detail"] is not null);
        var isJson = request.Format.StartsWith("json", StringComparison.Ordinal);
        if (request.Prefix == "health")
        {
            return isJson ? Json(health, request) : CommandResult.Success(string.Join('\n', Lines(health)) + "\n");
        }

        return isJson ? Json(StatusJson(health), request) : CommandResult.Success(StatusText(health));
    }

    private static CommandResult Json(JsonNode value, CommandRequest request) =>
        new(0, JsonBytes.Write(json => value.WriteTo(json), isPretty: request.Format != "json", endsLine: true), "");

    private static IEnumerable<string> Lines(JsonNode health)
    {
        yield return $"{health["status"]}";
        foreach (var (code, check) in health["checks"]!.AsObject())
        {
            var muted = $"{check!["muted"]}" == "true" ? "(MUTED) " : "";
            var level = $"{check["severity"]}" == "HEALTH_ERR" ? "ERR" : "WRN";
            yield return $"{muted}[{level}] {code}: {check["summary"]?["message"]}";
            foreach (var line in check["detail"] as JsonArray ?? [])
            {
                yield return $"    {line?["message"]}";
            }
        }
    }

    private JsonNode ReadHealth(bool withDetail)
    {
        var health = JsonNode.Parse($"{JsonNode.Parse(_backend.FindDocument(SidecarHealth.Name)!.Json.Span)!["json"]}")!;
        foreach (var (_, check) in withDetail ? [] : health["checks"]!.AsObject())
        {
            check!.AsObject().Remove("detail");
        }

        return health;
    }

    private JsonObject StatusJson(JsonNode health) => new()
    {
        ["fsid"] = _backend.Identity.Fsid,
        ["health"] = health,
        ["stale"] = _source.StaleReason is not null,
        ["osdmap_epoch"] = _state.OsdMap!.Epoch,
        ["modules"] = new JsonArray([.. _backend.EnabledModules.Select(static name => (JsonNode)name)]),
    };

    private string StatusText(JsonNode health) => $"""
          cluster:
            id:      {_backend.Identity.Fsid}
            health:  {string.Join("\n             ", Lines(health))}

          sidecar:
            data:    {(_source.StaleReason is null ? "current" : "stale")}, OSD map epoch {_state.OsdMap!.Epoch}
            modules: {string.Join(", ", _backend.EnabledModules)}

        """;
}
