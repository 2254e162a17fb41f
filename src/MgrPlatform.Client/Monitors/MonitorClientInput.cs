using MgrPlatform.Messenger;
using MgrPlatform.Messenger.Auth;
using MgrPlatform.Wire.Cephx;
using MgrPlatform.Wire.Messages;
using MgrPlatform.Wire.Messages.Mon;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Client.Monitors;

/// <summary>An event that the driver delivers to a <see cref="MonitorClientMachine"/>.</summary>
public closed record MonitorClientInput
{
    public sealed record Started : MonitorClientInput;

    /// <summary>The time in <see cref="MonitorClientMachine.NextWake"/> was reached. It is harmless at any other time.</summary>
    public sealed record TimePassed : MonitorClientInput;

    /// <summary>A connection is authenticated and open.</summary>
    /// <param name="Tickets">The tickets obtained, or null without cephx.</param>
    public sealed record ConnectionOpened(int Connection, ulong GlobalId, ClientTickets? Tickets) : MonitorClientInput;

    /// <summary>A connection was closed or could not be established.</summary>
    public sealed record ConnectionClosed(int Connection, CloseReason Reason) : MonitorClientInput;

    public sealed record Received(int Connection, ulong TransactionId, Message Message) : MonitorClientInput;

    /// <summary>A message with a map arrived intact, but its content cannot be decoded.</summary>
    public sealed record MapUndecodable(int Connection, MessageType Type, string Reason) : MonitorClientInput;

    /// <param name="Start">The first version to receive, or 0 to start with the latest.</param>
    public sealed record SubscriptionWanted(string Name, ulong Start, bool Once) : MonitorClientInput;

    /// <summary>The subscription is not renewed in the next session. The monitor may keep sending updates until then.</summary>
    public sealed record SubscriptionDropped(string Name) : MonitorClientInput;

    /// <param name="Id">A positive, increasing ID chosen by the driver. It is used as the transaction ID.</param>
    /// <param name="Deadline">The uptime at which the request fails with ETIMEDOUT.</param>
    public sealed record CommandGiven(ulong Id, string Command, ReadOnlyMemory<byte> Data, TimeSpan Deadline) : MonitorClientInput;

    /// <inheritdoc cref="CommandGiven"/>
    public sealed record VersionAsked(ulong Id, string What, TimeSpan Deadline) : MonitorClientInput;

    /// <summary>The caller has cancelled this request.</summary>
    public sealed record Abandoned(ulong Id) : MonitorClientInput;

    /// <summary>A line for the cluster log.</summary>
    public sealed record Logged(LogLevel Level, string Channel, string Text, string Module = "") : MonitorClientInput;

    /// <summary>A daemon's message to send at most once. It is not resent if it is lost with a session.</summary>
    /// <param name="ReplacesEarlier">Whether to drop queued messages of the same type that are waiting for a session.</param>
    public sealed record MessageGiven(Message Message, bool ReplacesEarlier = false) : MonitorClientInput;

    /// <summary>A service rejected a ticket, so the tickets should be renewed.</summary>
    public sealed record TicketRejected : MonitorClientInput;

    /// <summary>A client presented a ticket that the current rotating keys cannot decrypt, so they should be fetched again.</summary>
    public sealed record RotatingKeysStale : MonitorClientInput;

    /// <summary>The current content of the keyring and the configuration.</summary>
    public sealed record Reloaded(CephxKey? Key, IReadOnlyList<EntityAddress> Seeds) : MonitorClientInput;

    /// <summary>Authenticate again as a new instance, with a new global ID.</summary>
    public sealed record NewGlobalIdWanted : MonitorClientInput;

    public sealed record Stopped : MonitorClientInput;
}
