using System.Globalization;
using MgrPlatform.Manager.Commands;
using MgrPlatform.Manager.Pg;
using MgrPlatform.Manager.State;
using MgrPlatform.Messenger;
using MgrPlatform.Modules.Backend;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Manager.Term;

/// <summary>The data sources and targets of the manager's built-in commands.</summary>
internal sealed partial class ActiveTerm
{
    private BuiltInContext BuiltInContext(PgMapSnapshot map) => new(map, UTime.From(_time.GetUtcNow()))
    {
        Release = _state.Release,
        Config = _state.Config,
        Services = () => _services.Current,
        ServiceStatus = ServiceStatus,
        FindDaemon = _daemons.Find,
        Devices = () => _state.Devices,
        DeviceRecords = _state.DeviceRecords,
        IsConnected = osd => Connections(osd).Any(),
        OptionsOf = (type, id) =>
        {
            if ((type, id) == ("mgr", _options.Configuration.Name.Id))
            {
                return ConfigViews.ToDaemonOptions(_state.Config);
            }

            var key = new DaemonKey(type, id);
            return _daemons.Find(key) is null ? null : new DaemonOptions(_daemons.ConfigOf(key), _daemons.DefaultsOf(key));
        },
    };

    private IEnumerable<PeerConnection> Connections(int osd) =>
        _server.FindConnection(new DaemonKey("osd", osd.ToString(CultureInfo.InvariantCulture))) is { } connection ? [connection] : [];

    private SortedList<string, IReadOnlyDictionary<string, ServiceDaemonStatus>> ServiceStatus() => new(
        _daemons.Services().GroupBy(static service => service.Daemon.Key.Type, StringComparer.Ordinal).ToDictionary(
            static type => type.Key,
            static IReadOnlyDictionary<string, ServiceDaemonStatus> (type) => type.ToDictionary(
                static service => service.Daemon.Key.Id,
                static service => new ServiceDaemonStatus(Time(service.StatusReceivedAt), Time(service.LastSeen), service.Daemon.Status),
                StringComparer.Ordinal),
            StringComparer.Ordinal),
        StringComparer.Ordinal);

    private static UTime Time(double seconds) => UTime.From(DateTimeOffset.UnixEpoch.AddSeconds(seconds));
}
