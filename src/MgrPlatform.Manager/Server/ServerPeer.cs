using System.Net;
using MgrPlatform.Manager.Caps;
using MgrPlatform.Manager.Daemons;
using MgrPlatform.Messenger.Auth;
using MgrPlatform.Modules.Data.Backend;

namespace MgrPlatform.Manager.Server;

/// <summary>The server's state for one connection.</summary>
internal sealed class ServerPeer(AuthenticatedPeer identity, DaemonPeer daemon, ManagerCaps caps)
{
    public AuthenticatedPeer Identity { get; } = identity;

    public DaemonSession Session { get; } = new(daemon);

    public ManagerCaps Caps { get; } = caps;

    /// <summary>Whether the peer is a monitor, and not a CLI that uses the monitors' key.</summary>
    public bool IsRelay { get; init; }

    /// <summary>Where the connection comes from, for capabilities that name a network.</summary>
    public required IPAddress? SourceIp { get; init; }

    /// <summary>Commands of this peer that are in progress.</summary>
    public int Commands;

    public volatile bool IsClosed;

    /// <summary>The daemon for which it last opened a session. Unlike the session's key, it outlasts the session.</summary>
    public DaemonKey? OpenedAs { get; set; }
}
