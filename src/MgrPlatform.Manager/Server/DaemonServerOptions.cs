using System.ComponentModel.DataAnnotations;
using MgrPlatform.Configuration;

namespace MgrPlatform.Manager.Server;

/// <summary>What daemons are asked to report, and the server's limits.</summary>
public sealed record DaemonServerOptions
{
    public const string Section = "Manager:Server";

    /// <summary>The interval between a daemon's reports; Ceph's <c>mgr_stats_period</c>.</summary>
    [Range(typeof(TimeSpan), "00:00:01", "01:00:00")]
    public TimeSpan StatsPeriod { get; init; } = ManagerKeys.StatsPeriod.Default;

    /// <summary>Only counters of this priority or a higher one are reported; Ceph's <c>mgr_stats_threshold</c>.</summary>
    [Range(0, 11)]
    public int StatsThreshold { get; init; } = ManagerKeys.StatsThreshold.Default;

    /// <summary>The maximum number of concurrent commands. Further ones fail with EAGAIN.</summary>
    [Range(1, 100_000)]
    public int Commands { get; init; } = 8192;

    /// <summary>The maximum number of concurrent commands per connection. A monitor forwards up to this many.</summary>
    [Range(1, 10_000)]
    public int CommandsPerConnection { get; init; } = 2048;

    /// <summary>The bytes of the concurrent commands and their input. One command is always allowed.</summary>
    public long CommandBytes { get; init; } = 1L << 30;

    /// <summary>The longest command, in characters.</summary>
    [Range(1, 100_000_000)]
    public int CommandLength { get; init; } = 1 << 20;

    /// <summary>Bytes of large replies that may wait for their clients. A further one is replaced by EAGAIN.</summary>
    public long LargeReplyBytes { get; init; } = 2L << 30;
}
