using System.Globalization;
using MgrPlatform.Commands.Caps;
using MgrPlatform.Monitor.Caps;
using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Sessions;

/// <summary>
/// A client's identity, caps and subscriptions. The client is either connected to this monitor, or to another monitor that
/// forwarded its request.
/// </summary>
/// <param name="Connection">The driver's ID for the connection; 0 if the client is not connected to this monitor.</param>
/// <param name="Name">The authenticated entity name. It is not unique: a manager, for example, has several sessions.</param>
/// <param name="Addresses">The addresses that the client listens on, or else the one that it connects from.</param>
/// <param name="Features">The client's feature bits. Messages to it are encoded for these.</param>
public sealed record MonitorSession(
    long Connection,
    EntityName Name,
    ulong GlobalId,
    EntityAddressVector Addresses,
    EntityAddress Socket,
    Features Features,
    MonitorCaps Caps)
{
    private readonly SortedDictionary<string, SessionSubscription> _subscriptions = new(StringComparer.Ordinal);

    public EntityType Type => Name.Type;

    /// <summary>
    /// The type that the peer declares, such as <c>client</c> for a CLI that uses a daemon's key. It is for display only, because
    /// it is not verified.
    /// </summary>
    public EntityType PeerType { get; init; } = Name.Type;

    /// <summary>The OSD ID, or null if the client is not an OSD.</summary>
    public int? Osd { get; } =
        Name.Type == EntityType.Osd && int.TryParse(Name.Id, NumberStyles.None, CultureInfo.InvariantCulture, out var osd) ? osd : null;

    /// <summary>The subscriptions by name.</summary>
    public IReadOnlyDictionary<string, SessionSubscription> Subscriptions => _subscriptions;

    /// <summary>The host name that the client reports. It is empty until the client subscribes to something.</summary>
    public string HostName { get; internal set; } = "";

    /// <summary>When the client last sent a message, on the monitor's monotonic clock.</summary>
    public TimeSpan LastSeen { get; internal set; }

    /// <inheritdoc cref="Messenger.Auth.AuthenticatedPeer.PendingKeyStamp"/>
    internal UTime? PendingKeyStamp { get; set; }

    /// <summary>The number of this session's requests that are waiting to be retried.</summary>
    internal int Waiting { get; set; }

    /// <summary>The number of this session's requests that are waiting for the leader's reply.</summary>
    internal int Forwarded { get; set; }

    /// <summary>The number of this session's requests that are waiting for the active manager's reply.</summary>
    internal int ForwardedToManager { get; set; }

    /// <summary>The monitor's index, which lists this session's subscriptions; null for a client of another monitor.</summary>
    internal SubscriberIndex? Subscribers { get; set; }

    /// <summary>Whether the session's caps grant these permissions on a service, such as <c>osd</c> or <c>mgr</c>.</summary>
    public bool May(string service, CapPermissions needed) =>
        Caps.Allow(new CapRequest(Name, service, "", needed, Socket.EndPoint?.Address));

    internal SessionSubscription Subscribe(string what, ulong start, bool isOnce)
    {
        Subscribers?.Add(what, this);
        return _subscriptions[what] = new SessionSubscription(what, start, isOnce);
    }

    internal void Unsubscribe(string what)
    {
        Subscribers?.Remove(what, this);
        _subscriptions.Remove(what);
    }
}
