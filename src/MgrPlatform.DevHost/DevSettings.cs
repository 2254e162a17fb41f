using MgrPlatform.Monitor.Daemon;

namespace MgrPlatform.DevHost;

/// <summary>
/// The monitor options that differ in a dev cluster, because a developer's disk may be fuller and the machine busier than a server.
/// </summary>
internal static class DevSettings
{
    private static readonly string[] Settings = ["mon_data_avail_warn=5", "mon_data_avail_crit=0"];

    /// <summary>
    /// All monitors share one process, so a silent one is only starved of CPU, and an election would add more load. A stopped monitor
    /// closes its connections, which the others notice immediately.
    /// </summary>
    private static readonly TimeSpan Grace = TimeSpan.FromSeconds(5);

    /// <summary>A start waits for seven epochs, one after the other.</summary>
    private static readonly TimeSpan OsdProposeDelay = TimeSpan.FromMilliseconds(10);

    public static MonitorDaemonOptions Apply(MonitorDaemonOptions options)
    {
        foreach (var setting in Settings)
        {
            options = options.TryApply(setting, out var changed, out var error)
                ? changed
                : throw new InvalidOperationException(error);
        }

        var monitor = options.Monitor with { OsdProposeDelay = OsdProposeDelay, OsdProposeInterval = OsdProposeDelay };
        return options.WithGrace(Grace) with { Monitor = monitor };
    }
}
