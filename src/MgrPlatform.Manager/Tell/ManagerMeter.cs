using System.Diagnostics.Metrics;

namespace MgrPlatform.Manager.Tell;

/// <summary>
/// The manager's own counters as instruments, for dotnet-counters and OpenTelemetry. They cost nothing without a listener.
/// </summary>
internal static class ManagerMeter
{
    private const string ModuleGroup = "module-";

    private static readonly (string Group, string Counter, string Name, string? Unit, bool Grows)[] Instruments =
    [
        ("mgr", "reports", "manager.reports", null, true),
        ("mgr", "pg_reports", "manager.pg_reports", null, true),
        ("mgr", "daemons", "manager.daemons", null, false),
        ("mgr", "command_latency", "manager.command.time", "s", true),
        ("mgr", "commands_failed", "manager.command.failures", null, true),
        (ModuleGroup, "cpu_time", "module.cpu.time", "s", true),
        (ModuleGroup, "resident_bytes", "module.memory", "By", false),
        (ModuleGroup, "calls", "module.calls", null, true),
        (ModuleGroup, "failures", "module.failures", null, true),
        (ModuleGroup, "restarts", "module.restarts", null, true),
    ];

    public static Meter Create(string manager, Func<IReadOnlyList<CounterGroup>> read)
    {
        var meter = new Meter("MgrPlatform.Manager", null, [new("manager", manager)]);
        foreach (var (prefix, counter, name, unit, grows) in Instruments)
        {
            IEnumerable<Measurement<double>> Observe() =>
                from set in read()
                where set.Name.StartsWith(prefix, StringComparison.Ordinal)
                let value = set.Counters.First(own => own.Name == counter).Value
                select prefix == ModuleGroup
                    ? new Measurement<double>(value, new KeyValuePair<string, object?>("module", set.Name[prefix.Length..]))
                    : new Measurement<double>(value);

            if (grows)
            {
                meter.CreateObservableCounter($"mgrp.{name}", Observe, unit);
            }
            else
            {
                meter.CreateObservableGauge($"mgrp.{name}", Observe, unit);
            }
        }

        return meter;
    }
}
