using MgrPlatform.Wire.Messages.Mgr;

namespace MgrPlatform.Client.Managers;

/// <summary>
/// Builds a daemon's reports for one manager session. Each counter is declared once, and later reports carry only its value. A
/// counter that disappears or falls below the threshold is undeclared.
/// </summary>
public sealed class ReportSession
{
    private readonly SortedDictionary<string, PerfCounterType> _declared = new(StringComparer.Ordinal);

    /// <param name="threshold">The minimum priority of the counters to report.</param>
    public MMgrReport Next(DaemonReport report, uint threshold, string daemonName, string serviceName)
    {
        var wanted = new SortedDictionary<string, (PerfCounterType Type, PerfCounterValue Value)>(StringComparer.Ordinal);
        foreach (var counter in report.Counters)
        {
            if (counter.Type.Priority >= threshold)
            {
                wanted[counter.Type.Path] = counter;
            }
        }

        string[] undeclared = [.. _declared.Keys.Where(path => !wanted.ContainsKey(path))];
        foreach (var path in undeclared)
        {
            _declared.Remove(path);
        }

        PerfCounterType[] declared = [.. wanted.Values
            .Select(static counter => counter.Type)
            .Where(type => _declared.TryAdd(type.Path, type))];
        return new MMgrReport
        {
            DaemonName = daemonName,
            ServiceName = serviceName,
            Declared = declared,
            Undeclared = undeclared,
            Packed = PerfCounterSession.Pack(
                [.. wanted.Values.Select(static counter => counter.Type)], [.. wanted.Values.Select(static counter => counter.Value)]),
            DaemonStatus = report.Status,
            TaskStatus = report.TaskStatus,
            HealthMetrics = report.HealthMetrics,
            OsdMetrics = report.OsdMetrics,
            Metrics = report.Metrics,
        };
    }
}
