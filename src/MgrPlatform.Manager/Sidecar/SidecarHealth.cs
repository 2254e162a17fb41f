using System.Text.Json.Nodes;
using MgrPlatform.Commands;
using MgrPlatform.Manager.Backend;
using MgrPlatform.Manager.State;
using MgrPlatform.Modules.Data.Backend;

namespace MgrPlatform.Manager.Sidecar;

/// <summary>Adds the sidecar's own checks to the document <c>health</c>, because the monitors never get them. Thread-safe.</summary>
internal sealed class SidecarHealth(ClusterState state, ManagerBackend backend, Func<string?> findStaleReason)
{
    public const string Name = "health";

    private const string Error = "HEALTH_ERR";
    private const string Warning = "HEALTH_WARN";

    private readonly Lock _lock = new();
    private string _published = "";

    public static string StaleMessage(string reason) => $"the cluster data may be out of date: {reason}";

    public void Publish()
    {
        lock (_lock)
        {
            var checks = backend.Health.All;
            if (findStaleReason() is { } reason)
            {
                checks = checks.SetItem("MGR_SIDECAR_STALE", new HealthCheck(HealthSeverity.Warning, StaleMessage(reason), 1, []));
            }

            var text = checks.IsEmpty ? state.Health : Merge(state.Health, checks);
            if (text != _published)
            {
                _published = text;
                backend.PinDocument(Name, JsonBytes.Write(json => new JsonObject { ["json"] = text }.WriteTo(json)), 0);
            }
        }
    }

    private static string Merge(string cluster, IReadOnlyDictionary<string, HealthCheck> own)
    {
        var health = JsonNode.Parse(cluster)!;
        var checks = health["checks"] ??= new JsonObject();
        foreach (var (code, check) in own)
        {
            // The cluster's manager can raise the same code, such as MGR_MODULE_ERROR.
            var other = checks[code];
            var severity = check.Severity == HealthSeverity.Error || $"{other?["severity"]}" == Error ? Error : Warning;
            var details = (other?["detail"] as JsonArray ?? []).Select(static line => $"{line?["message"]}").Concat(check.Detail);
            checks[code] = new JsonObject
            {
                ["severity"] = severity,
                ["summary"] = new JsonObject
                {
                    ["message"] = other is null ? check.Summary : $"{other["summary"]?["message"]}; {check.Summary}",
                    ["count"] = check.Count + (other?["summary"]?["count"]?.GetValue<long>() ?? 0),
                },
                ["detail"] = new JsonArray([.. details.Select(static JsonNode (line) => new JsonObject { ["message"] = line })]),
                ["muted"] = false,
            };
            health["status"] = $"{health["status"]}" == Error ? Error : severity;
        }

        return JsonBytes.Text(json => health.WriteTo(json));
    }
}
