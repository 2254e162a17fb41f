using System.Collections.ObjectModel;
using System.Globalization;
using MgrPlatform.Monitor.Sessions;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Messages;
using MgrPlatform.Wire.Messages.Osd;

namespace MgrPlatform.Monitor.Services.Osd;

/// <summary>
/// OSDs that live, and that the map has as down or at another address. They come back as soon as they learn it. Others tell them with their
/// heartbeats; but when all are down at once (a fault of the network, <c>osd down all</c>) only the monitors can.
/// </summary>
internal sealed class StrayOsds(OsdMapService service, MapDistributor maps)
{
    private readonly SortedSet<int> _stopping = [];
    private uint _notifiedDownUntil;

    private MonitorContext Monitor => service.Context;

    private OsdMap Map => service.Map;

    /// <summary>
    /// Answers the messages that only an OSD sends that takes itself for up, with the maps that it lacks. False when it is up, or when this
    /// monitor's own map is the older one. How full it is an OSD says before it boots, too, and boots only when the map agrees.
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
            return false; // It may be up since an epoch that has not reached us; the leader has them all.
        }

        maps.ReplyMaps(operation, epoch == 0 ? service.LastCommitted : epoch + 1);
        return true;
    }

    /// <summary>
    /// Tells our own OSDs of the epoch that has them as down, for their next message may be minutes away. Those that wanted it are answered
    /// anyway.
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
                Monitor.Send(session, maps.MapsFrom(Map.Epoch).First());
            }
        }

        _stopping.Clear();
    }

    /// <summary>It has asked to be marked down.</summary>
    public void OnStopping(int osd) => _stopping.Add(osd);

    public void OnRestart() => _stopping.Clear();

    /// <summary>
    /// The newest map that a message speaks of; 0 when it does not say, null when an OSD that is down may well send it.
    /// </summary>
    private static ulong? EpochOf(Message message) => message switch
    {
        MOSDBeacon beacon => beacon.PaxosVersion,
        MOSDAlive alive => alive.PaxosVersion,
        MOSDFull full => full.PaxosVersion,
        MOSDFailure failure => failure.Epoch,
        MOSDPGTemp temporary => temporary.Epoch,
        MOSDPGCreated created => created.PaxosVersion,
        MOSDPGReadyToMerge group => group.PaxosVersion,
        _ => null,
    };

    // Another start of it may be up: what this one says is not true of that one.
    private bool IsUpAt(int osd, MonitorSession session) =>
        Map.IsUp(osd) && Map.Client.ClientAddresses[osd].Equals(session.Addresses);
}
