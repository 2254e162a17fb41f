using System.Globalization;
using MgrPlatform.Commands.Caps;
using MgrPlatform.Monitor.Caps;
using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Sessions;

/// <summary>
/// A client of this monitor, or one of another monitor whose request was forwarded to us: who it is, what it may do, what it wants to be
/// told.
/// </summary>
/// <param name="Connection">The driver's number for it; 0 for a client of another monitor.</param>
/// <param name="Name">Who it has proved to be. Not a key: a manager has several sessions.</param>
/// <param name="Addresses">Where it listens, or where it connects from.</param>
/// <param name="Features">What it understands; messages to it are encoded for these.</param>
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

    /// <summary>What the peer claims to be: a CLI with a daemon's key is a client. For display only, because it is not verified.</summary>
    public EntityType PeerType { get; init; } = Name.Type;

    /// <summary>Its number, when it is an OSD.</summary>
    public int? Osd { get; } =
        Name.Type == EntityType.Osd && int.TryParse(Name.Id, NumberStyles.None, CultureInfo.InvariantCulture, out var osd) ? osd : null;

    /// <summary>By name.</summary>
    public IReadOnlyDictionary<string, SessionSubscription> Subscriptions => _subscriptions;

    /// <summary>What the client calls its host; empty until it has subscribed to something.</summary>
    public string HostName { get; internal set; } = "";

    /// <summary>When it was last heard of, on the monitor's steady clock.</summary>
    public TimeSpan LastSeen { get; internal set; }

    /// <inheritdoc cref="Messenger.Auth.AuthenticatedPeer.PendingKeyStamp"/>
    internal UTime? PendingKeyStamp { get; set; }

    /// <summary>Requests of this session that wait to be tried again.</summary>
    internal int Waiting { get; set; }

    /// <summary>Requests of this session that the leader is to answer.</summary>
    internal int Forwarded { get; set; }

    /// <summary>Requests of this session that the active manager is to answer.</summary>
    internal int HandedOn { get; set; }

    /// <summary>The monitor's index, which lists this session's subscriptions; null for a client of another monitor.</summary>
    internal SubscriberIndex? Subscribers { get; set; }

    /// <summary>Whether its caps let it do this with a service: <c>osd</c>, <c>mgr</c> …</summary>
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
