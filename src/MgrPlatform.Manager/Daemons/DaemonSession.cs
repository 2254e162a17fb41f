using MgrPlatform.Modules.Data.Backend;

namespace MgrPlatform.Manager.Daemons;

/// <summary>The state reported over one connection. Its messages are handled sequentially.</summary>
public sealed class DaemonSession(DaemonPeer peer)
{
    public DaemonPeer Peer { get; } = peer;

    /// <summary>The daemon that it reports for; null before it has opened.</summary>
    public DaemonKey? Key => Record?.Key;

    /// <summary>It has registered as a service, so the service map has it.</summary>
    public bool IsService { get; internal set; }

    internal DaemonRecord? Record { get; set; }

    /// <summary>
    /// Whether the daemon has announced its shutdown. Its timer can still send a report. If that closed the connection, the daemon would
    /// reconnect and register again.
    /// </summary>
    internal bool IsClosed { get; set; }

    /// <summary>The counters that the daemon has declared. Reset for every connection.</summary>
    internal CounterLayout Layout { get; set; } = CounterLayout.Empty;
}
