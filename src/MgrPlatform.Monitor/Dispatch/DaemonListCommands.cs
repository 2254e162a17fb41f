using System.Text.Json;
using MgrPlatform.Commands;
using MgrPlatform.Monitor.Commands;
using MgrPlatform.Monitor.Services;
using MgrPlatform.Monitor.Services.Osd;

namespace MgrPlatform.Monitor.Dispatch;

/// <summary><c>versions</c> and <c>node ls</c>, from a snapshot of the metadata of all daemons.</summary>
internal sealed class DaemonListCommands(MonitorContext monitor, bool onlyRunning)
{
    private static readonly string[] Kinds = ["mon", "mgr", "osd", "mds"];

    private readonly Dictionary<string, IEnumerable<KeyValuePair<string, IReadOnlyDictionary<string, string>>>> _byKind =
        monitor.PaxosServices.Where(static service => service.DaemonKind.Length > 0)
            .ToDictionary(
                static service => service.DaemonKind,
                service => onlyRunning ? RunningDaemons.Snapshot(service) : service.SnapshotDaemonMetadata());

    public static Func<CommandResult> Versions(MonitorContext monitor, CommandCall call)
    {
        var daemons = new DaemonListCommands(monitor, onlyRunning: true);
        return () => call.Json(daemons.WriteVersions, prettyByDefault: true);
    }

    public static Func<CommandResult> Nodes(MonitorContext monitor, CommandCall call)
    {
        var daemons = new DaemonListCommands(monitor, onlyRunning: false);
        return () => call.Json(json => daemons.WriteNodes(json, call.Arguments.String("type", "all")), prettyByDefault: true);
    }

    private void WriteVersions(Utf8JsonWriter json)
    {
        var overall = new SortedDictionary<string, int>(StringComparer.Ordinal);
        json.WriteStartObject();
        foreach (var kind in Kinds)
        {
            var daemons = _byKind.GetValueOrDefault(kind, []).Select(static daemon => daemon.Value);
            var counts = DaemonMetadata.Counts(daemons, DaemonMetadata.Version);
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

    private void WriteNodes(Utf8JsonWriter json, string type)
    {
        if (type != "all")
        {
            WriteHosts(json, type);
            return;
        }

        json.WriteStartObject();
        foreach (var kind in (string[])["mon", "osd", "mds", "mgr"])
        {
            json.WritePropertyName(kind);
            WriteHosts(json, kind);
        }

        json.WriteEndObject();
    }

    private void WriteHosts(Utf8JsonWriter json, string kind)
    {
        json.WriteStartObject();
        foreach (var host in _byKind.GetValueOrDefault(kind, [])
            .GroupBy(static daemon => daemon.Value.GetValueOrDefault("hostname", "unknown"), static daemon => daemon.Key)
            .OrderBy(static host => host.Key, StringComparer.Ordinal))
        {
            json.WriteStartArray(host.Key);
            foreach (var name in host)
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
