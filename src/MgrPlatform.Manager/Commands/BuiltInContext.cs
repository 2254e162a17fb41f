using MgrPlatform.Configuration;
using MgrPlatform.Manager.Pg;
using MgrPlatform.Manager.State;
using MgrPlatform.Modules.Data.Backend;
using MgrPlatform.Wire.Maps.Service;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Manager.Commands;

/// <summary>The state that built-in commands read. Values that are expensive to collect are functions.</summary>
public sealed record BuiltInContext(PgMapSnapshot Map, UTime Now)
{
    /// <summary>The Ceph release whose JSON format is used.</summary>
    public Release Release { get; init; } = Release.Pacific;

    /// <summary>The manager's options; null for the defaults.</summary>
    public ConfigSnapshot? Config { get; init; }

    /// <summary>Absent before the monitors have sent it.</summary>
    public Func<ServiceMap?> Services { get; init; } = static () => null;

    /// <summary>The status that service daemons reported, by type and name.</summary>
    public Func<IReadOnlyDictionary<string, IReadOnlyDictionary<string, ServiceDaemonStatus>>> ServiceStatus { get; init; } =
        static () => new SortedList<string, IReadOnlyDictionary<string, ServiceDaemonStatus>>();

    /// <summary>Returns null for an unknown daemon.</summary>
    public Func<DaemonKey, DaemonState?> FindDaemon { get; init; } = static _ => null;

    internal DeviceIndex Devices { get; init; } = DeviceIndex.Empty;

    /// <summary>Whether an OSD has a connection on which a message can be sent.</summary>
    public Func<int, bool> IsConnected { get; init; } = static _ => true;

    /// <summary>Returns a daemon's options by type and name; null for an unknown daemon.</summary>
    public Func<string, string, DaemonOptions?> OptionsOf { get; init; } = static (_, _) => null;
}
