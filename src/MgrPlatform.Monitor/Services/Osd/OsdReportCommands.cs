using System.Text.Json.Nodes;
using MgrPlatform.Commands;
using MgrPlatform.Monitor.Commands;
using MgrPlatform.Wire.Text;

namespace MgrPlatform.Monitor.Services.Osd;

/// <summary>Commands that show what OSDs have reported outside the OSD map.</summary>
internal static class OsdReportCommands
{
    private const int MaxProcessors = 8192;

    private static readonly string[] Nodes = ["network_numa_node", "objectstore_numa_node", "numa_node"];
    private static readonly string[] Lists = ["network_numa_nodes", "objectstore_numa_nodes", "numa_node_cpus"];

    public static IReadOnlyList<MonitorCommand> Of(OsdMapService service) => new CommandHandlers()
        .Read("osd last-stat-seq", call => CommandResult.Success(
            $"{service.Digest()?.OsdLastSequence.ElementAtOrDefault(call.Arguments.Osd()) ?? 0}\n"))
        .SlowRead("osd numa-status", call =>
        {
            var osds = service.SnapshotDaemonMetadata();
            return () => call.IsPlain ? NumaTable(osds) : call.Json(Numa(osds));
        })
        .Commands;

    private static CommandResult NumaTable(IEnumerable<KeyValuePair<string, IReadOnlyDictionary<string, string>>> osds)
    {
        string[] keys = ["hostname", "network_numa_nodes", "objectstore_numa_nodes", "numa_node", "numa_node_cpus"];
        var table = new TextTable(
            ("OSD", true), ("HOST", false), ("NETWORK", true), ("STORAGE", true), ("AFFINITY", true), ("CPUS", false));
        foreach (var (osd, metadata) in osds)
        {
            table.Add([osd, .. keys.Select(key => metadata.GetValueOrDefault(key, "-"))]);
        }

        return CommandResult.Success(table.ToString());
    }

    private static JsonArray Numa(IEnumerable<KeyValuePair<string, IReadOnlyDictionary<string, string>>> osds) => [.. osds.Select(NumaRow)];

    private static JsonNode NumaRow(KeyValuePair<string, IReadOnlyDictionary<string, string>> osd)
    {
        var row = new JsonObject { ["osd"] = OsdArguments.Id(osd.Key), ["host"] = osd.Value.GetValueOrDefault("hostname", "") };
        foreach (var key in Nodes.Concat(Lists).Where(osd.Value.ContainsKey))
        {
            var numbers = osd.Value[key].Split(',').SelectMany(Range).Take(MaxProcessors);
            row[key] = Nodes.Contains(key) ? numbers.FirstOrDefault(-1) : new JsonArray([.. numbers]);
        }

        return row;
    }

    /// <summary>Parses a number such as <c>3</c> or a range such as <c>0-7</c>.</summary>
    private static IEnumerable<int> Range(string text) =>
        text.Split('-') is var ends && ushort.TryParse(ends[0], out var first) && ushort.TryParse(ends[^1], out var last) && first <= last
            ? Enumerable.Range(first, last - first + 1)
            : [];
}
