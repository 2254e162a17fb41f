using MgrPlatform.Wire.Maps.Mon;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Client.Monitors;

/// <summary>The current session with a monitor.</summary>
/// <param name="Name">The monitor's name, or empty if it was found before there was a monmap.</param>
internal sealed record MonitorSession(int Connection, string Name, EntityAddress Address, TimeSpan OpenedAt)
{
    /// <summary>When the hunt's backoff is next reduced because this session has been stable.</summary>
    public TimeSpan BackoffDecayAt { get; set; }

    public bool IsIn(MonMap map) =>
        map.Monitors.Values.Any(monitor => monitor.Addresses.Addresses.Any(address => Equals(address.EndPoint, Address.EndPoint)));
}
