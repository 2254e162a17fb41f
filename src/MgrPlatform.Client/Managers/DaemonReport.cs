using MgrPlatform.Wire.Messages.Mgr;

namespace MgrPlatform.Client.Managers;

/// <summary>A daemon's state at one moment.</summary>
public sealed record DaemonReport
{
    /// <summary>All perf counters, in any order. Each path must occur only once.</summary>
    public IReadOnlyList<(PerfCounterType Type, PerfCounterValue Value)> Counters { get; init; } = [];

    /// <summary>A service daemon's status, or null if it has not changed.</summary>
    public OrderedDictionary<string, string>? Status { get; init; }

    public OrderedDictionary<string, string>? TaskStatus { get; init; }

    public IReadOnlyList<DaemonHealthMetric> HealthMetrics { get; init; } = [];

    public IReadOnlyList<PerfMetricReport> OsdMetrics { get; init; } = [];

    public MetricReports? Metrics { get; init; }

    /// <summary>An OSD's PG statistics, or null for other daemons.</summary>
    public MPGStats? PgStats { get; init; }
}
