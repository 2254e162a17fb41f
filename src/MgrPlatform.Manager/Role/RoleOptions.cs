using System.ComponentModel.DataAnnotations;

namespace MgrPlatform.Manager.Role;

/// <summary>A manager's beacon interval, and its timeouts and delays for changes.</summary>
public sealed record RoleOptions
{
    public const string Section = "Manager:Role";

    /// <summary>Between beacons; Ceph's <c>mgr_tick_period</c>. Monitors give up after 30 s.</summary>
    [Range(typeof(TimeSpan), "00:00:00.100", "00:00:10")]
    public TimeSpan BeaconInterval { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>How long a newly active manager waits for its modules before it reports itself available.</summary>
    [Range(typeof(TimeSpan), "00:00:00", "00:01:00")]
    public TimeSpan SettleTimeout { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>Changes to the command table within this time are batched.</summary>
    [Range(typeof(TimeSpan), "00:00:00", "00:00:10")]
    public TimeSpan TableQuiet { get; init; } = TimeSpan.FromMilliseconds(500);

    /// <summary>But none waits longer than this.</summary>
    [Range(typeof(TimeSpan), "00:00:00", "00:01:00")]
    public TimeSpan TableTimeout { get; init; } = TimeSpan.FromSeconds(3);

    /// <summary>
    /// The minimum time between two publications of the table to ceph-mon, because each one delays new clients by a second.
    /// </summary>
    [Range(typeof(TimeSpan), "00:00:00", "00:10:00")]
    public TimeSpan TableSpacing { get; init; } = TimeSpan.FromSeconds(5);
}
