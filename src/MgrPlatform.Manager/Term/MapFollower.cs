using MgrPlatform.Client.Monitors;
using MgrPlatform.Manager.Backend;
using MgrPlatform.Manager.Daemons;
using MgrPlatform.Wire.Maps.Osd;

namespace MgrPlatform.Manager.Term;

/// <summary>Applies the monitors' maps and events to the state of a term. Owned by the term's loop.</summary>
internal sealed class MapFollower(
    MonitorClient monitors,
    ManagerBackend backend,
    TermStatistics statistics,
    ServiceRegistry services,
    DaemonRoster roster,
    MetadataFetcher metadata,
    MonitorWatch watch,
    TermSubscriptions subscriptions)
{
    /// <summary>Starts the tracking that only an active manager does: PG reports, and how long services have been silent.</summary>
    public void Begin(DateTimeOffset now)
    {
        statistics.Begin(now);
        if (monitors.Maps.OsdMap is { } osdMap)
        {
            statistics.Follow(osdMap, now);
        }

        if (monitors.Maps.ServiceMap is { } serviceMap)
        {
            services.Load(serviceMap, UnixSeconds.Of(now));
        }
    }

    public void Apply(MonitorEvent monitorEvent, DateTimeOffset now)
    {
        if (monitorEvent is MonitorEvent.OsdMapChanged osdMap)
        {
            // First, as in ceph-mgr: a module that is notified of a new pool finds it in "df" too.
            statistics.Follow(osdMap.Map, now);
        }

        backend.Apply(monitorEvent);
        roster.Follow(monitorEvent);
        switch (monitorEvent)
        {
            case MonitorEvent.OsdMapChanged:
                subscriptions.MarkApplied("osdmap");
                break;
            case MonitorEvent.FsMapChanged:
                subscriptions.MarkApplied("fsmap");
                break;
            case MonitorEvent.MgrMapChanged changed:
                metadata.FollowManagers(changed.Map);
                break;
            case MonitorEvent.ServiceMapChanged changed:
                if (statistics.HasBegun)
                {
                    services.Load(changed.Map, UnixSeconds.Of(now));
                }

                subscriptions.MarkApplied("servicemap");
                break;
            case MonitorEvent.DigestArrived:
                watch.OnDigest();
                break;
            case MonitorEvent.KeysChanged changed:
                subscriptions.MarkApplied($"kv:{changed.Keys.Prefix}");
                break;
            default:
                break;
        }
    }
}
