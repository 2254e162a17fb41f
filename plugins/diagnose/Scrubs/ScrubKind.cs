namespace MgrPlatform.Plugins.Diagnose.Scrubs;

/// <summary>The names that Ceph uses for deep and for shallow scrubs.</summary>
internal sealed class ScrubKind
{
    public static ScrubKind Deep { get; } = new()
    {
        Name = "deep",
        HealthCheck = "PG_NOT_DEEP_SCRUBBED",
        Flag = "nodeep-scrub",
        IntervalOption = "osd_deep_scrub_interval",
        PoolOption = "deep_scrub_interval",
        RatioOption = "mon_warn_pg_not_deep_scrubbed_ratio",
    };

    public static ScrubKind Shallow { get; } = new()
    {
        Name = "shallow",
        HealthCheck = "PG_NOT_SCRUBBED",
        Flag = "noscrub",
        IntervalOption = "osd_scrub_max_interval",
        PoolOption = "scrub_max_interval",
        RatioOption = "mon_warn_pg_not_scrubbed_ratio",
    };

    public static IReadOnlyList<ScrubKind> All { get; } = [Deep, Shallow];

    public required string Name { get; init; }

    public required string HealthCheck { get; init; }

    /// <summary>The flag of the cluster or of a pool that stops this kind. It does not stop the other kind.</summary>
    public required string Flag { get; init; }

    public required string IntervalOption { get; init; }

    /// <summary>It overrides <see cref="IntervalOption"/> for the OSDs and for the manager.</summary>
    public required string PoolOption { get; init; }

    /// <summary>The share of the interval by which a scrub can be overdue before the manager counts it as late.</summary>
    public required string RatioOption { get; init; }
}
