using System.Collections.ObjectModel;
using System.Globalization;
using MgrPlatform.Monitor.Sessions;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Messages;
using MgrPlatform.Wire.Messages.Osd;

namespace MgrPlatform.Monitor.Services.Osd;

/// <summary>
/// Notifies running OSDs that the map lists as down or at another address, so that they boot again. An OSD normally learns this
/// from its peers' heartbeats. When all OSDs are down at once, after a network failure or <c>osd down all</c>, only the monitors
/// can notify it.
/// </summary>
internal sealed class StrayOsds(OsdMapService service, MapDistributor maps)
{
    private readonly SortedSet<int> _stopping = [];
    private uint _notifiedDownUntil;

    private MonitorContext Monitor => service.Context;

    private OsdMap Map => service.Map;

    /// <summary>
    /// If an OSD sends a message that only an up OSD would send, but the map does not have it up at that address, replies with
    /// the maps that it lacks and returns true. Returns false if this monitor's map is older than the sender's.
    /// <para><see cref="MOSDFull"/> from a down OSD is processed normally, because an OSD reports its fullness before it boots
    /// and waits until the map agrees.</para>
    /// </summary>
    public bool NotifyStray(MonitorOperation operation)
    {
        if (operation.Session.Osd is not { } osd || EpochOf(operation.Message) is not { } epoch || epoch > service.LastCommitted
            || IsUpAt(osd, operation.Session) || (operation.Message is MOSDFull && !Map.IsUp(osd)))
        {
            return false;
        }

        if (epoch == 0 && !Monitor.IsLeader)
        {
            return false; // The OSD may be up in an epoch that this peon has not seen, so the leader decides.
        }

        maps.ReplyMaps(operation, epoch == 0 ? service.LastCommitted : epoch + 1);
        return true;
    }

    /// <summary>
    /// Sends the new map to the OSDs that are connected to this monitor and have just been marked down, because their next
    /// message may be minutes away. OSDs that asked to be marked down are skipped.
    /// </summary>
    public void NotifyDownOsds()
    {
        var since = _notifiedDownUntil;
        _notifiedDownUntil = Map.Epoch;
        if (since == 0 || since >= Map.Epoch || !Monitor.IsInQuorum)
        {
            return;
        }

        foreach (var session in Monitor.Sessions)
        {
            if (session.Osd is { } osd && Map.Exists(osd) && !Map.IsUp(osd) && Map.Daemons.Infos[osd].DownAt > since
                && !_stopping.Contains(osd)
                && Map.Client.ClientAddresses[osd].Equals(session.Addresses))
            {
                Monitor.Send(session, maps.MapsFrom(Map.Epoch));
            }
        }

        _stopping.Clear();
    }

    /// <summary>Records that an OSD has asked to be marked down.</summary>
    public void OnStopping(int osd) => _stopping.Add(osd);

    public void OnRestart() => _stopping.Clear();

    /// <summary>
    /// Returns the map epoch that a message carries, or 0 if the sender left it unset. Returns null for the message types that a
    /// down OSD may also send.
    /// </summary>
    private static ulong? EpochOf(Message message) => message switch
    {
        MOSDBeacon beacon => beacon.PaxosVersion,
        MOSDAlive alive => alive.PaxosVersion,
        MOSDFull full => full.PaxosVersion,
        MOSDFailure failure => failure.Epoch,
        MOSDPGTemp temporary => temporary.Epoch,
        MOSDPGCreated created => created.PaxosVersion,
        MOSDPGReadyToMerge merge => merge.PaxosVersion,
        _ => null,
    };

    // The address must match too: if a newer process of this OSD is up, messages from the old one do not apply to it.
    private bool IsUpAt(int osd, MonitorSession session) =>
        Map.IsUp(osd) && Map.Client.ClientAddresses[osd].Equals(session.Addresses);
}
