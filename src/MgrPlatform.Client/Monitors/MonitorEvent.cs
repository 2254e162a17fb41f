using MgrPlatform.Wire.Maps.Fs;
using MgrPlatform.Wire.Maps.Mgr;
using MgrPlatform.Wire.Maps.Mon;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Maps.Service;
using MgrPlatform.Wire.Messages;
using MgrPlatform.Wire.Messages.Mon;

namespace MgrPlatform.Client.Monitors;

/// <summary>
/// An update from the monitors or a change of the session, delivered in order. Each map is newer than the previous one of its kind.
/// </summary>
public closed record MonitorEvent
{
    public sealed record MonMapChanged(MonMap Map) : MonitorEvent;

    /// <summary>A new manager map. A monitor sends a map of epoch 0 to notify a manager that it is not registered.</summary>
    public sealed record MgrMapChanged(MgrMap Map) : MonitorEvent;

    /// <summary>A new OSD map. There is one event for each epoch that arrives, whether as a full or an incremental map.</summary>
    /// <param name="IsWhole">Whether this is the first map, or earlier epochs were skipped.</param>
    public sealed record OsdMapChanged(OsdMap Map, bool IsWhole) : MonitorEvent;

    public sealed record FsMapChanged(FsMap Map) : MonitorEvent;

    /// <summary>
    /// For a manager: it reported itself as active, but the monitors have a different active manager or none. An earlier or later
    /// manager map shows the same.
    /// </summary>
    public sealed record ManagerDismissed : MonitorEvent;

    public sealed record FsMapUserChanged(FsMapUser Map) : MonitorEvent;

    public sealed record ServiceMapChanged(ServiceMap Map) : MonitorEvent;

    /// <param name="Problem">Why a map cannot be decoded; null when all maps decode again.</param>
    public sealed record MapProblemChanged(string? Problem) : MonitorEvent;

    /// <summary>The complete set of this entity's options from the monitors' configuration database.</summary>
    public sealed record ConfigChanged(IReadOnlyDictionary<string, string> Options) : MonitorEvent;

    /// <summary>Keys under a subscribed prefix: either all of them, or only the changes.</summary>
    public sealed record KeysChanged(MKVData Keys) : MonitorEvent;

    /// <summary>The monitors' status and the cluster's health, as JSON.</summary>
    public sealed record DigestArrived(string MonStatus, string Health) : MonitorEvent;

    /// <summary>Lines of the cluster log.</summary>
    public sealed record ClusterLogged(IReadOnlyList<LogEntry> Entries) : MonitorEvent;

    /// <summary>A session is open, and the subscriptions and pending commands have been sent.</summary>
    /// <param name="Monitor">The monitor's name, or its address before the first monmap.</param>
    public sealed record SessionOpened(string Monitor, ulong GlobalId) : MonitorEvent;

    /// <param name="IsPlanned">The client closed the session to authenticate again.</param>
    public sealed record SessionLost(string Reason, bool IsPlanned = false) : MonitorEvent;

    /// <summary>
    /// The monitors assigned a different global ID, so the cluster sees a new instance. This happens if they have lost their
    /// rotating keys.
    /// </summary>
    public sealed record GlobalIdChanged(ulong Before, ulong Now) : MonitorEvent;

    /// <summary>New rotating keys or tickets have arrived.</summary>
    public sealed record KeysRenewed(bool Rotating) : MonitorEvent;

    /// <summary>A message that the client does not handle itself, such as one for an OSD.</summary>
    public sealed record MessageArrived(Message Message) : MonitorEvent;
}
