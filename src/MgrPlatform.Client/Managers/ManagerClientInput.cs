using MgrPlatform.Messenger;
using MgrPlatform.Wire.Maps.Mgr;
using MgrPlatform.Wire.Messages;

namespace MgrPlatform.Client.Managers;

/// <summary>An event that the driver delivers to a <see cref="ManagerClientMachine"/>.</summary>
public closed record ManagerClientInput
{
    public sealed record TimePassed : ManagerClientInput;

    public sealed record MapChanged(MgrMap Map) : ManagerClientInput;

    /// <param name="Problem">Why a map cannot be decoded; null when all maps decode again.</param>
    public sealed record MapProblemChanged(string? Problem) : ManagerClientInput;

    public sealed record ConnectionOpened(int Connection) : ManagerClientInput;

    public sealed record ConnectionClosed(int Connection, CloseReason Reason) : ManagerClientInput;

    public sealed record Received(int Connection, ulong TransactionId, Message Message) : ManagerClientInput;

    /// <param name="Id">A positive, increasing ID chosen by the driver. It is used as the transaction ID.</param>
    /// <param name="TellFsid">
    /// For a <c>tell</c> command, the cluster's fsid, by which the manager recognizes such a command. Null for an ordinary manager
    /// command.
    /// </param>
    /// <param name="Deadline">The uptime at which the command fails with ETIMEDOUT.</param>
    public sealed record CommandGiven(ulong Id, string Command, ReadOnlyMemory<byte> Data, Guid? TellFsid, TimeSpan Deadline)
        : ManagerClientInput
    {
        /// <summary>The only manager that may run it; null for whichever is active.</summary>
        public string? OnlyManager { get; init; }
    }

    public sealed record Abandoned(ulong Id) : ManagerClientInput;

    public sealed record Stopped : ManagerClientInput;
}
