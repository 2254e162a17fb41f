using MgrPlatform.Monitor.Daemon;

namespace MgrPlatform.DevHost;

/// <summary>
/// What the monitors of a dev cluster are told differently: a developer's disk may be fuller than a server's, and the machine busier.
/// </summary>
internal static class DevSettings
{
    private static readonly string[] Settings = ["mon_data_avail_warn=5", "mon_data_avail_crit=0"];

    /// <summary>
    /// All monitors live in one process: one that is silent for a moment has no processor, as the others, and an election only costs more.
    /// One that is stopped closes its connections, and is missed at once.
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
