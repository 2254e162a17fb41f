using System.Globalization;
using MgrPlatform.Client.Monitors;
using MgrPlatform.Manager.Backend;
using MgrPlatform.Manager.Daemons;
using MgrPlatform.Manager.State;
using MgrPlatform.Wire.Maps.Osd;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Manager.Term;

/// <summary>Removes daemons that have left the cluster from the index, and publishes changes of it. Owned by the term's loop.</summary>
internal sealed partial class DaemonRoster(DaemonStateIndex daemons, ClusterState state, ManagerBackend backend, ILogger logger)
{
    private long _publishedVersion = -1;
    private IReadOnlyList<OsdInfo> _osdInfos = [];

    /// <summary>Removes the daemons that a new map no longer lists, and notes the OSDs that have booted.</summary>
    public void Follow(MonitorEvent monitorEvent)
    {
        switch (monitorEvent)
        {
            case MonitorEvent.OsdMapChanged { Map: var map }:
                var osds = Enumerable.Range(0, map.Client.OsdStates.Count).Where(map.Exists);
                Cull("osd", [.. osds.Select(static osd => osd.ToString(CultureInfo.InvariantCulture))]);
                daemons.ExpireMetadataOfBootedOsds(_osdInfos, map.Daemons.Infos);
                _osdInfos = map.Daemons.Infos;
                break;
            case MonitorEvent.FsMapChanged { Map: var map }:
                var ranked = map.Filesystems.SelectMany(static system => system.MdsMap.Daemons.Values);
                Cull("mds", [.. map.Standbys.Values.Select(static mds => mds.Name), .. ranked.Select(static mds => mds.Name)]);
                break;
            case MonitorEvent.MonMapChanged { Map: var map }:
                Cull("mon", [.. map.Ranks]);
                break;
            default:
                break;
        }
    }

    public void DropSilentServices(DateTimeOffset now)
    {
        foreach (var silent in daemons.DropSilentServices(UnixSeconds.Of(now), TermOptions.ServiceGrace(state.Config)))
        {
            ServiceSilent(logger, silent.ToString());
        }
    }

    /// <returns>Whether the daemons or their metadata have changed since the last call.</returns>
    public bool PublishChanges()
    {
        var version = daemons.MetadataVersion;
        if (version == _publishedVersion)
        {
            return false;
        }

        _publishedVersion = version;
        backend.RefreshDaemons();
        return true;
    }

    private void Cull(string type, HashSet<string> existing)
    {
        var culled = daemons.Cull(type, existing);
        if (culled > 0)
        {
            Culled(logger, culled, type);
        }
    }

    [LoggerMessage(EventId = 3304, Level = LogLevel.Information, Message = "Removing {Daemon}: no report within mgr_service_beacon_grace")]
    private static partial void ServiceSilent(ILogger logger, string daemon);

    [LoggerMessage(
        EventId = 3305,
        Level = LogLevel.Information,
        Message = "Removing {Count} {Type} daemons that are no longer in the cluster maps")]
    private static partial void Culled(ILogger logger, int count, string type);
}
