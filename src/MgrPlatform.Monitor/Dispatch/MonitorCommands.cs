using System.Text.Json;
using MgrPlatform.Commands;
using MgrPlatform.Monitor.Commands;
using MgrPlatform.Monitor.Configuration;
using MgrPlatform.Monitor.Services;
using MgrPlatform.Monitor.Services.Health;
using MgrPlatform.Monitor.Services.Status;
using MgrPlatform.Monitor.Services.TimeCheck;

namespace MgrPlatform.Monitor.Dispatch;

/// <summary>The commands that belong to no service.</summary>
internal static class MonitorCommands
{
    private static readonly string[] Kinds = ["mon", "mgr", "osd", "mds"];

    public static IReadOnlyList<MonitorCommand> Of(MonitorContext monitor) => new CommandHandlers()
        .Read("fsid", call => call.IsPlain
            ? CommandResult.Success($"{monitor.Fsid}\n")
            : call.Json(json =>
            {
                json.WriteStartObject();
                json.WriteString("fsid", monitor.Fsid);
                json.WriteEndObject();
            }))
        .Read("quorum_status", call => call.Json(
            json => MonitorStatus.WriteQuorum(json, monitor)))
        .Read("time-sync-status", call => call.Json(json => WriteTimeSync(json, monitor), prettyByDefault: true))
        .Read("features", call => call.Json(
            json => MonitorStatus.WriteFeatureMap(json, null, monitor), prettyByDefault: true))
        .Read("versions", call => call.Json(
            json => WriteVersions(json, monitor), prettyByDefault: true))
        .Read("node ls", call => call.Json(json => WriteNodes(json, monitor, call.Arguments.String("type", "all")), prettyByDefault: true))
        .Read("mon_status", call => call.Json(json => MonitorStatus.Write(json, monitor), prettyByDefault: true))
        .Read("version", Version)
        .Read("report", call => ClusterReport.Answer(monitor, call))
        .Commands;

    private static CommandResult Version(CommandCall call) => call.IsPlain
        ? CommandResult.Success(MonitorMetadata.CephVersion + "\n")
        : call.Json(static json =>
        {
            json.WriteStartObject();
            json.WriteString("version", MonitorMetadata.CephVersion);
            json.WriteEndObject();
        });

    internal static void WriteTimeSync(Utf8JsonWriter json, MonitorContext monitor)
    {
        var clocks = monitor.Service<TimeCheckService>();
        json.WriteStartObject();
        if (clocks.Skews.Count > 0)
        {
            json.WriteStartObject("time_skew_status");
            foreach (var (rank, skew) in clocks.Skews)
            {
                json.WriteStartObject(rank < monitor.MonMap.Ranks.Count ? monitor.MonMap.Ranks[rank] : "?");
                json.WriteNumber("skew", skew);
                json.WriteNumber("latency", clocks.Latencies.GetValueOrDefault(rank));
                json.WriteString("health", skew > monitor.Options.ClockDriftAllowed.TotalSeconds ? "HEALTH_WARN" : "HEALTH_OK");
                json.WriteEndObject();
            }

            json.WriteEndObject();
        }

        json.WriteStartObject("timechecks");
        json.WriteNumber("epoch", monitor.ElectionEpoch);
        json.WriteNumber("round", clocks.Round);
        json.WriteString("round_status", clocks.Round % 2 == 1 ? "on-going" : "finished");
        json.WriteEndObject();
        json.WriteEndObject();
    }

    private static IEnumerable<(string Kind, PaxosService? Service)> Daemons(MonitorContext monitor) =>
        Kinds.Select(kind => (kind, monitor.PaxosServices.FirstOrDefault(service => service.DaemonKind == kind)));

    private static void WriteVersions(Utf8JsonWriter json, MonitorContext monitor)
    {
        var overall = new SortedDictionary<string, int>(StringComparer.Ordinal);
        json.WriteStartObject();
        foreach (var (kind, service) in Daemons(monitor))
        {
            var counts = service is null ? [] : DaemonMetadata.Counts(service, DaemonMetadata.Version);
            json.WritePropertyName(kind);
            DaemonMetadata.WriteCounts(json, counts);
            foreach (var (version, count) in counts)
            {
                overall[version] = overall.GetValueOrDefault(version) + count;
            }
        }

        json.WritePropertyName("overall");
        DaemonMetadata.WriteCounts(json, overall);
        json.WriteEndObject();
    }

    private static void WriteNodes(Utf8JsonWriter json, MonitorContext monitor, string type)
    {
        if (type != "all")
        {
            WriteHosts(json, type, monitor.PaxosServices.FirstOrDefault(service => service.DaemonKind == type));
            return;
        }

        json.WriteStartObject();
        foreach (var kind in (string[])["mon", "osd", "mds", "mgr"])
        {
            json.WritePropertyName(kind);
            WriteHosts(json, kind, monitor.PaxosServices.FirstOrDefault(service => service.DaemonKind == kind));
        }

        json.WriteEndObject();
    }

    private static void WriteHosts(Utf8JsonWriter json, string kind, PaxosService? service)
    {
        json.WriteStartObject();
        var daemons = service?.DaemonMetadata ?? [];
        foreach (var host in daemons
            .GroupBy(static daemon => daemon.Value.GetValueOrDefault("hostname", "unknown"))
            .OrderBy(static host => host.Key, StringComparer.Ordinal))
        {
            json.WriteStartArray(host.Key);
            foreach (var (name, _) in host)
            {
                if (kind == "osd" && int.TryParse(name, out var number))
                {
                    json.WriteNumberValue(number);
                }
                else
                {
                    json.WriteStringValue(name);
                }
            }

            json.WriteEndArray();
        }

        json.WriteEndObject();
    }
}
