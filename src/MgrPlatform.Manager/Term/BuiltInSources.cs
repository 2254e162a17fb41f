using System.Globalization;
using MgrPlatform.Manager.Commands;
using MgrPlatform.Manager.Daemons;
using MgrPlatform.Manager.Pg;
using MgrPlatform.Manager.Server;
using MgrPlatform.Manager.Settings;
using MgrPlatform.Manager.State;
using MgrPlatform.Messenger;
using MgrPlatform.Modules.Data.Backend;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Manager.Term;

/// <summary>The data sources and targets of the manager's built-in commands.</summary>
internal sealed class BuiltInSources(
    ManagerOptions options, ClusterState state, DaemonStateIndex daemons, ServiceRegistry services, DaemonServer server)
{
    public BuiltInContext ContextFor(PgMapSnapshot map) => new(map, UTime.From(options.Time.GetUtcNow()))
    {
        Release = state.Release,
        Config = state.Config,
        Services = () => services.Current,
        ServiceStatus = ServiceStatus,
        FindDaemon = daemons.Find,
        Devices = state.Devices,
        IsConnected = osd => ConnectionsOf(osd).Any(),
        OptionsOf = OptionsOf,
    };

    public IEnumerable<PeerConnection> ConnectionsOf(int osd) =>
        server.FindConnection(new DaemonKey("osd", osd.ToString(CultureInfo.InvariantCulture))) is { } connection ? [connection] : [];

    private DaemonOptions? OptionsOf(string type, string id)
    {
        if (type == "mgr" && id == options.Configuration.Name.Id)
        {
            return ConfigViews.ToDaemonOptions(state.Config);
        }

        var key = new DaemonKey(type, id);
        return daemons.Find(key) is null ? null : new DaemonOptions(daemons.ConfigOf(key), daemons.DefaultsOf(key));
    }

    private SortedList<string, IReadOnlyDictionary<string, ServiceDaemonStatus>> ServiceStatus()
    {
        var byType = new SortedList<string, IReadOnlyDictionary<string, ServiceDaemonStatus>>(StringComparer.Ordinal);
        foreach (var type in daemons.Services().GroupBy(static service => service.Daemon.Key.Type, StringComparer.Ordinal))
        {
            byType[type.Key] = type.ToDictionary(
                static service => service.Daemon.Key.Id,
                static service => new ServiceDaemonStatus(
                    UnixSeconds.ToUTime(service.StatusReceivedAt), UnixSeconds.ToUTime(service.LastSeen), service.Daemon.Status),
                StringComparer.Ordinal);
        }

        return byType;
    }
}
