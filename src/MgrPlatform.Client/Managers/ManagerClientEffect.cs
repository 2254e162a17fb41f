using MgrPlatform.Commands;
using MgrPlatform.Wire.Messages;
using MgrPlatform.Wire.Messages.Mgr;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Client.Managers;

/// <summary>An action that a <see cref="ManagerClientMachine"/> requests from its driver. Effects must be performed in order.</summary>
public closed record ManagerClientEffect
{
    public sealed record Open(int Connection, EntityAddressVector Addresses) : ManagerClientEffect;

    public sealed record Close(int Connection) : ManagerClientEffect;

    public sealed record Send(int Connection, Message Message, ulong TransactionId) : ManagerClientEffect;

    /// <summary>Send the daemon's <c>MMgrOpen</c> to start a reporting session, in which no counters are declared yet.</summary>
    public sealed record Introduce(int Connection) : ManagerClientEffect;

    /// <summary>A daemon's report is due.</summary>
    public sealed record Report(int Connection, MMgrConfigure Wanted) : ManagerClientEffect;

    /// <summary>Notify the manager that the daemon is ending its reporting session.</summary>
    public sealed record SendClose(int Connection) : ManagerClientEffect;

    /// <summary>The manager rejected the ticket, so the tickets should be renewed.</summary>
    public sealed record RefreshTickets : ManagerClientEffect;

    public sealed record Replied(ulong Id, CommandResult Result) : ManagerClientEffect;

    /// <summary>The client is now connected to this manager, or to none if the name is null.</summary>
    public sealed record SessionChanged(string? Manager) : ManagerClientEffect;
}
