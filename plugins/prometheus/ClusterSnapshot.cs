using System.Text.Json;
using MgrPlatform.PluginSdk;

namespace MgrPlatform.Plugins.Prometheus;

/// <summary>The data for one scrape. It is fetched before the response starts, so that a failure can still set the HTTP status.</summary>
/// <param name="Major">Ceph's major version, such as 16.</param>
/// <param name="Services">Each daemon's host and its entry in <c>list_servers</c>, keyed by a name such as <c>osd.0</c>.</param>
/// <param name="Mirrors">The metadata of each rbd-mirror, by its name.</param>
internal sealed record ClusterSnapshot(
    int Major,
    string Release,
    IReadOnlyDictionary<string, JsonElement> Documents,
    IReadOnlyDictionary<string, (string Host, JsonElement Service)> Services,
    IReadOnlyDictionary<string, JsonElement> Mirrors)
{
    private const string HealthMetrics = "daemon_health_metrics";
    private const int NotSupported = 95; // EOPNOTSUPP

    private static readonly string[] Names =
    [
        "health", "mon_status", "df", "osd_pool_stats", "pool_stats", "pg_summary", "fs_map", "mgr_map", "osd_map", "osd_map_crush",
        "osd_metadata", "osd_usage",
    ];

    /// <summary>False in a sidecar, which has no counters and no health metrics.</summary>
    public bool HasDaemonReports => Documents.ContainsKey(HealthMetrics);

    public JsonElement this[string name] => Documents.GetValueOrDefault(name);

    public static int MajorOf(ModuleIdentity identity) =>
        identity.CephVersion.Split(' ', '.') is [_, _, var number, ..] && int.TryParse(number, out var major) ? major : 16;

    /// <returns>Null right after a failover: empty pools and unknown PGs would fire alerts.</returns>
    public static async Task<ClusterSnapshot?> ReadAsync(ModuleHost host, CancellationToken cancellationToken)
    {
        if ((await ReadAsync(host, "pg_ready", cancellationToken)).At("pg_ready").ValueKind != JsonValueKind.True)
        {
            return null;
        }

        // Requests that are sent together need fewer thread switches, here and in the manager.
        var roots = await Task.WhenAll(Names.Select(name => ReadAsync(host, name, cancellationToken)));
        Dictionary<string, JsonElement> documents = [], mirrors = [];
        for (var i = 0; i < Names.Length; i++)
        {
            if (roots[i].ValueKind == JsonValueKind.Undefined)
            {
                return null;
            }

            documents[Names[i]] = roots[i];
        }

        try
        {
            documents[HealthMetrics] = await ReadAsync(host, HealthMetrics, cancellationToken);
        }
        catch (ModuleCallException error) when (Math.Abs(error.Errno) == NotSupported)
        {
            // See HasDaemonReports.
        }

        Dictionary<string, (string, JsonElement)> services = [];
        foreach (var server in (await host.ListServersAsync(cancellationToken)).Items())
        {
            foreach (var service in server.Items("services"))
            {
                var (type, id) = (service.Text("type"), service.Text("id"));
                services[$"{type}.{id}"] = (server.Text("hostname"), service);
                if (type == "rbd-mirror" && await host.GetMetadataAsync(type, id, cancellationToken) is { } metadata)
                {
                    mirrors[$"{type}.{id}"] = metadata;
                }
            }
        }

        return new ClusterSnapshot(MajorOf(host.Identity), host.Identity.Release, documents, services, mirrors);
    }

    /// <summary>Reads a document. If the monitors' JSON is wrapped in it as a string, returns that JSON.</summary>
    public static async Task<JsonElement> ReadAsync(ModuleHost host, string name, CancellationToken cancellationToken)
    {
        var root = (await host.GetAsync(name, cancellationToken))?.Root ?? default;
        return name is "health" or "mon_status" && root.Text("json") is { Length: > 0 } text ? JsonElement.Parse(text) : root;
    }

    /// <summary>The labels that all daemon metadata metrics have, plus the given ones.</summary>
    public byte[] Describe(string daemon, params (string, string)[] more)
    {
        var (host, service) = Services.GetValueOrDefault(daemon);
        return MetricWriter.Labels(
            [("ceph_daemon", daemon), ("hostname", host ?? ""), ("ceph_version", service.Text("ceph_version")), .. more]);
    }
}
