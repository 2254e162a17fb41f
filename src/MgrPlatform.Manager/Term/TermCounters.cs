using MgrPlatform.Manager.Daemons;
using MgrPlatform.Manager.Server;
using MgrPlatform.Manager.Tell;
using MgrPlatform.Messenger;
using MgrPlatform.Messenger.Protocol;
using MgrPlatform.Modules.Control.Lifecycle.Agents;
using MgrPlatform.Modules.Data.Backend;
using MgrPlatform.Modules.Hosting;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Manager.Term;

/// <summary>What <c>perf dump</c> shows of a manager: what it has done in this term, and what it and its modules cost.</summary>
internal static class TermCounters
{
    public static IReadOnlyList<CounterGroup> Of(DaemonServer server, MessengerEndpoint endpoint, ModuleHost host) =>
        [OfServer(server, endpoint), OfProcess(), .. host.Modules.Where(static module => module.Runs > 0).Select(OfModule)];

    /// <summary>Shows them to modules, like any daemon's.</summary>
    public static void Publish(IEnumerable<CounterGroup> groups, DaemonStateIndex daemons, string manager, double now)
    {
        List<CounterSchema> schemas = [];
        List<ulong> values = [];
        foreach (var (path, counter) in groups
            .SelectMany(static group => group.Counters, static (group, counter) => (Path: $"{group.Name}.{counter.Name}", counter))
            .OrderBy(static named => named.Path, StringComparer.Ordinal))
        {
            schemas.Add(new CounterSchema(path, "", counter.Description, (int)counter.Kind, counter.Priority, counter.IsBytes ? 0 : 1));
            values.Add(counter.RawValue);
            if (counter.Kind == CounterKind.Latency)
            {
                values.Add((ulong)counter.Events);
            }
        }

        daemons.AddOwnReading(new DaemonKey("mgr", manager), [.. schemas], [.. values], now);
    }

    private static CounterGroup OfServer(DaemonServer server, MessengerEndpoint endpoint) => new("mgr", [
        BuiltInCounter.Count("reports", server.Counters.Reports, "Daemon reports received") with { Nick = "rep" },
        BuiltInCounter.Count("pg_reports", server.Counters.PgReports, "PG statistics reports received from OSDs") with { Nick = "pgs" },
        BuiltInCounter.Gauge(
            "daemons",
            endpoint.Connections.Count(static connection => connection.Tag is ServerPeer { Session.Key: not null }),
            "Daemons with an open session") with { Nick = "sess" },
        BuiltInCounter.Latency(
            "command_latency", server.Counters.Commands, server.Counters.CommandTime, "Commands handled over the network")
            with { Nick = "lat" },
        BuiltInCounter.Count("commands_failed", server.Counters.FailedCommands, "Commands that returned an error") with { Nick = "fail" },
    ]);

    public static CounterGroup OfProcess() => new("process", [
        BuiltInCounter.Time("cpu_time", Environment.CpuUsage.TotalTime, "CPU time of the manager, excluding modules"),
        BuiltInCounter.Gauge("resident_bytes", Environment.WorkingSet, "Resident memory of the manager, excluding modules")
            with { Nick = "rss" },
        BuiltInCounter.Gauge("heap_bytes", GC.GetTotalMemory(forceFullCollection: false), "Managed heap size of the manager")
            with { Nick = "heap" },
    ]);

    private static CounterGroup OfModule(ModuleStatus module) => new($"module-{module.Name}", [
        BuiltInCounter.Time("cpu_time", module.CpuTime, "CPU time of the module's process"),
        BuiltInCounter.Gauge("resident_bytes", module.ResidentBytes, "Resident memory of the module's process"),
        BuiltInCounter.Count("calls", module.Calls, "Commands sent to the module"),
        BuiltInCounter.Count("failures", module.Failures, "Calls of the module's handlers that failed"),
        BuiltInCounter.Count("timeouts", module.Timeouts, "Calls of the module's handlers that timed out"),
        BuiltInCounter.Gauge("queue_len", module.QueueLength, "Commands waiting for the module"),
        BuiltInCounter.Count("restarts", module.Restarts, "Restarts of the module after a failure"),
    ]);
}
