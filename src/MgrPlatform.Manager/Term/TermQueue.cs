using MgrPlatform.Client.Monitors;
using MgrPlatform.Manager.Basics;
using MgrPlatform.Wire.Messages.Mon;

namespace MgrPlatform.Manager.Term;

/// <summary>How the inputs of a term are merged when its loop falls behind. The newest maps and all key changes always arrive.</summary>
internal static class TermQueue
{
    /// <summary>Large enough that modules normally see every epoch of a map.</summary>
    public const int MergeAbove = 2048;

    /// <summary>Cluster log lines are no state, so only the newest are kept when they are merged.</summary>
    public const int MaxLogLines = 4096;

    public static InputQueue<TermInput> Create() => new(MergeAbove, KindOf, Merge);

    /// <summary>Posts the maps that the monitors sent before the term began.</summary>
    public static void Replay(ClusterMaps maps, InputQueue<TermInput> inputs)
    {
        foreach (var monitorEvent in new MonitorEvent?[]
        {
            maps.MonMap is { } monMap ? new MonitorEvent.MonMapChanged(monMap) : null,
            maps.Config is { } config ? new MonitorEvent.ConfigChanged(config) : null,
            maps.MgrMap is { } mgrMap ? new MonitorEvent.MgrMapChanged(mgrMap) : null,
            maps.OsdMap is { } osdMap ? new MonitorEvent.OsdMapChanged(osdMap, IsWhole: true) : null,
            maps.FsMap is { } fsMap ? new MonitorEvent.FsMapChanged(fsMap) : null,
            maps.ServiceMap is { } serviceMap ? new MonitorEvent.ServiceMapChanged(serviceMap) : null,
        })
        {
            if (monitorEvent is not null)
            {
                inputs.Post(new TermInput.FromMonitor(monitorEvent));
            }
        }
    }

    private static object KindOf(TermInput input) => input switch
    {
        TermInput.FromMonitor { What: MonitorEvent.KeysChanged changed } => changed.Keys.Prefix,
        TermInput.FromMonitor received => received.What.GetType(),
        TermInput.MetadataKnown known => (known.Type, known.Id),
        _ => input.GetType(),
    };

    private static TermInput Merge(TermInput earlier, TermInput later) =>
        (earlier, later) is (TermInput.FromMonitor first, TermInput.FromMonitor second)
            ? new TermInput.FromMonitor(Merge(first.What, second.What))
            : later;

    private static MonitorEvent Merge(MonitorEvent earlier, MonitorEvent later) => (earlier, later) switch
    {
        (MonitorEvent.KeysChanged first, MonitorEvent.KeysChanged { Keys.Incremental: true } second) =>
            new MonitorEvent.KeysChanged(Overlay(first.Keys, second.Keys)),
        (MonitorEvent.ClusterLogged first, MonitorEvent.ClusterLogged second) =>
            new MonitorEvent.ClusterLogged([.. first.Entries.Concat(second.Entries).TakeLast(MaxLogLines)]),
        (_, MonitorEvent.OsdMapChanged changed) => changed with { IsWhole = true },
        _ => later,
    };

    private static MKVData Overlay(MKVData earlier, MKVData changes)
    {
        var values = new Dictionary<string, byte[]?>(earlier.Values, StringComparer.Ordinal);
        foreach (var (key, value) in changes.Values)
        {
            values[key] = value;
        }

        return earlier with { Version = changes.Version, Values = values };
    }
}
