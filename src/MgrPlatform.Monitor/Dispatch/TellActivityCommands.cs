using System.Text;
using System.Text.Json.Nodes;
using MgrPlatform.Commands;
using MgrPlatform.Commands.AdminSocket;
using MgrPlatform.Monitor.Commands;
using MgrPlatform.Monitor.Services;
using MgrPlatform.Monitor.Services.Osd;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Dispatch;

/// <summary><c>ceph tell mon.a ops</c> and <c>perf</c>.</summary>
internal static class TellActivityCommands
{
    public static IReadOnlyList<MonitorCommand> Of(MonitorContext monitor) => new CommandHandlers(CommandCatalog.MonitorTell)
        .Read("ops", call => call.Json(Operations(monitor.Activity.Open, monitor.Now)))
        .Read("dump_historic_ops", call => call.Json(Operations(monitor.Activity.Last, monitor.Now)))
        .Read("dump_ops_in_flight", call => call.Json(Operations(monitor.Activity.Open, monitor.Now)))
        .Read("dump_historic_ops_by_duration", call => call.Json(
            Operations(monitor.Activity.Last.OrderByDescending(static operation => operation.Duration), monitor.Now)))
        .Read("dump_historic_slow_ops", call => call.Json(Operations(monitor.Activity.Slow, monitor.Now)))
        .Read("perf dump", call => call.Json(Values(monitor, call)))
        .Read("perf schema", call => call.Json(Schemas(monitor, call)))
        .Read("counter dump", call => WithLabels(call, Values(monitor, call)))
        .Read("counter schema", call => WithLabels(call, Schemas(monitor, call)))
        .Read("perf reset", call => Reset(monitor.Activity, call))
        .Commands;

    private static JsonObject Operations(IEnumerable<MonitorActivity.Operation> operations, UTime now)
    {
        JsonArray all =
        [
            .. from operation in operations
               let age = now.ToTimeSpan() - operation.StartedAt.ToTimeSpan()
               select (JsonNode)new JsonObject
               {
                   ["description"] = $"mon_command({operation.Prefix}) of {operation.Client}", ["initiated_at"] = $"{operation.StartedAt}",
                   ["age"] = age.TotalSeconds, ["duration"] = (operation.Duration ?? age).TotalSeconds,
               },
        ];
        return new JsonObject { ["ops"] = all, ["num_ops"] = all.Count };
    }

    private static CommandResult WithLabels(CommandCall call, JsonObject counters) =>
        call.Json(json => LabelledCounters.Write(json, Encoding.UTF8.GetBytes(counters.ToJsonString())), prettyByDefault: true);

    private static JsonObject Values(MonitorContext monitor, CommandCall call) => Counters(monitor, call, static (_, value) => value);

    private static JsonObject Schemas(MonitorContext monitor, CommandCall call) =>
        Counters(monitor, call, (name, _) => Schema(name, monitor.Activity.Counters.ContainsKey(name)));

    // 'ceph daemonperf' shows the counters of priority 8 and above, with their nicks as column headers.
    private static JsonObject Schema(string name, bool isCounter)
    {
        var (description, nick) = Describe(name);
        return new JsonObject
        {
            ["type"] = isCounter ? 10 : 2,
            ["metric_type"] = isCounter ? "counter" : "gauge",
            ["value_type"] = "integer",
            ["description"] = description,
            ["nick"] = nick,
            ["priority"] = nick.Length > 0 ? 8 : 5,
            ["units"] = "none",
        };
    }

    private static (string Description, string Nick) Describe(string counter) => counter switch
    {
        "num_mon" => ("Monitors", ""),
        "num_mon_quorum" => ("Monitors in the quorum", ""),
        "num_osd" => ("OSDs", ""),
        "num_osd_up" => ("OSDs that are up", ""),
        "num_osd_in" => ("OSDs that are in", ""),
        "osd_epoch" => ("Epoch of the OSD map", ""),
        "num_pool" => ("Pools", ""),
        "num_sessions" => ("Open sessions", "sess"),
        "session_add" => ("Sessions opened", "sadd"),
        "session_rm" => ("Sessions closed", "srm"),
        "num_elections" => ("Elections", "ecnt"),
        "election_win" => ("Elections won", "ewon"),
        "election_lose" => ("Elections lost", "elst"),
        _ => ("", ""),
    };

    private static JsonObject Counters(MonitorContext monitor, CommandCall call, Func<string, long, JsonNode> show)
    {
        var map = monitor.Service<OsdMapService>().Map;
        var osds = Enumerable.Range(0, map.Client.MaxOsd);
        (string Group, string Name, long Value)[] counters =
        [
            ("cluster", "num_mon", monitor.MonMap.Ranks.Count), ("cluster", "num_mon_quorum", monitor.Quorum.Count),
            ("cluster", "num_osd", osds.Count(map.Exists)), ("cluster", "num_osd_up", osds.Count(map.IsUp)),
            ("cluster", "num_osd_in", osds.Count(map.IsIn)), ("cluster", "osd_epoch", map.Epoch),
            ("cluster", "num_pool", map.Client.Pools.Count), ("mon", "num_sessions", monitor.Sessions.Count),
            .. monitor.Activity.Counters.Select(static counter => ("mon", counter.Key, counter.Value)),
        ];
        JsonObject all = [];
        foreach (var (group, name, value) in counters)
        {
            if (call.Arguments.String("logger", group) == group && call.Arguments.String("counter", name) == name)
            {
                (all[group] ??= new JsonObject())[name] = show(name, value);
            }
        }

        return all;
    }

    private static CommandResult Reset(MonitorActivity activity, CommandCall call)
    {
        var group = call.Arguments.String("var");
        Refuse.If(group is not ("all" or "mon"), Errno.NotFound, $"cannot reset '{group}'; use 'all' or 'mon'");
        activity.Counters.Keys.ToList().ForEach(name => activity.Counters[name] = 0);
        return call.Json(new JsonObject { ["success"] = $"perf reset {group}" });
    }
}
