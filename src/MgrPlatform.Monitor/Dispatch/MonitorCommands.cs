using System.Text.Json;
using MgrPlatform.Commands;
using MgrPlatform.Monitor.Commands;
using MgrPlatform.Monitor.Services;
using MgrPlatform.Monitor.Services.Health;
using MgrPlatform.Monitor.Services.Status;
using MgrPlatform.Monitor.Services.TimeCheck;

namespace MgrPlatform.Monitor.Dispatch;

/// <summary>The commands that belong to no service.</summary>
internal static class MonitorCommands
{
    public static IReadOnlyList<MonitorCommand> Of(MonitorContext monitor) => [.. General(monitor), .. Unsupported()];

    private static IEnumerable<MonitorCommand> Unsupported() => CommandCatalog.Monitor.Declarations
        .Where(static row => row.Traits.HasFlag(CommandTraits.Unsupported))
        .Select(static row => new MonitorCommand(row.Prefix, row)
        {
            ReadHandler = _ => CommandResult.Failure(Errno.NotSupported, $"cannot run '{row.Prefix}': {row.Description}"),
        });

    private static IReadOnlyList<MonitorCommand> General(MonitorContext monitor) => new CommandHandlers()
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
        .SlowRead("versions", call => DaemonListCommands.Versions(monitor, call))
        .SlowRead("node ls", call => DaemonListCommands.Nodes(monitor, call))
        .Read("mon_status", call => call.Json(json => MonitorStatus.Write(json, monitor), prettyByDefault: true))
        .Read("version", call => Version(monitor.Version.Text, call))
        .SlowRead("report", call => ClusterReport.Snapshot(monitor, call))
        .Commands;

    private static CommandResult Version(string version, CommandCall call) => call.IsPlain
        ? CommandResult.Success(version + "\n")
        : call.Json(json =>
        {
            json.WriteStartObject();
            json.WriteString("version", version);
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
}
