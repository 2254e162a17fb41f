using MgrPlatform.Commands;
using MgrPlatform.Messenger.Auth;
using MgrPlatform.Wire.Cephx;
using MgrPlatform.Wire.Handshake;
using MgrPlatform.Wire.Messages;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Client.Monitors;

/// <summary>An action that a <see cref="MonitorClientMachine"/> requests from its driver. Effects must be performed in order.</summary>
public closed record MonitorClientEffect
{
    /// <param name="Earlier">The previous tickets, which let the client keep its global ID. Null on the first connection.</param>
    public sealed record Open(int Connection, EntityAddress Address, AuthMethod Method, ClientTickets? Earlier) : MonitorClientEffect;

    /// <summary>Close this connection and ignore its further events. It may already be closed.</summary>
    public sealed record Close(int Connection) : MonitorClientEffect;

    public sealed record Send(int Connection, Message Message, ulong TransactionId) : MonitorClientEffect;

    /// <summary>The first session is open, and the monmap, the configuration and, for a daemon, the rotating keys have arrived.</summary>
    public sealed record Connected : MonitorClientEffect;

    /// <summary>There will be no more sessions: the first authentication failed, or the cluster is not the expected one.</summary>
    public sealed record Failed(int Errno, string Text) : MonitorClientEffect;

    public sealed record Replied(ulong Id, CommandResult Result) : MonitorClientEffect;

    /// <summary>The reply to a query for a map's versions.</summary>
    public sealed record VersionReceived(ulong Id, ulong Newest, ulong Oldest) : MonitorClientEffect;

    public sealed record Happened(MonitorEvent Event) : MonitorClientEffect;

    public sealed record TicketsChanged(ClientTickets? Tickets, ulong GlobalId) : MonitorClientEffect;

    public sealed record RotatingKeysChanged(RotatingKeys Keys) : MonitorClientEffect;

    /// <summary>
    /// A lost session cannot be restored, so read the keyring and configuration again. The driver replies with
    /// <see cref="MonitorClientInput.Reloaded"/>.
    /// </summary>
    public sealed record Reload : MonitorClientEffect;

    /// <summary>The next connections authenticate with this key.</summary>
    public sealed record KeyChanged(CephxKey Key) : MonitorClientEffect;

    /// <summary>A warning for the local log.</summary>
    public sealed record Noted(string Text) : MonitorClientEffect;
}
