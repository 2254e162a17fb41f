using MgrPlatform.Commands;
using MgrPlatform.Consensus;
using MgrPlatform.Messenger.Protocol;
using MgrPlatform.Monitor.Store;
using MgrPlatform.Wire.Messages;
using MgrPlatform.Wire.Messages.Commands;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Events;

/// <summary>An event that the driver passes to the core.</summary>
public closed record MonitorInput
{
    /// <summary>The first input. It is passed exactly once.</summary>
    /// <param name="Hints">Configured addresses of monitors to probe in addition to those in the monmap.</param>
    public sealed record Started(IReadOnlyList<EntityAddressVector> Hints) : MonitorInput;

    /// <summary>A client has authenticated.</summary>
    /// <param name="Connection">The driver's ID for the connection. IDs are never reused.</param>
    /// <param name="Socket">The client's socket address.</param>
    public sealed record ClientReady(long Connection, PeerEntity Peer, EntityAddress Socket) : MonitorInput;

    public sealed record ClientMessage(long Connection, Message Message, ulong TransactionId) : MonitorInput
    {
        /// <summary>The size of the received message in bytes.</summary>
        public int Size { get; init; }
    }

    public sealed record ClientClosed(long Connection) : MonitorInput;

    /// <summary>A message from a peer that has authenticated as a monitor.</summary>
    /// <param name="Address">The address in the format of <see cref="EntityAddressVector.ToString"/>.</param>
    public sealed record MonitorMessage(string Address, Message Message) : MonitorInput;

    /// <summary>The session with another monitor was closed or reset.</summary>
    public sealed record MonitorLost(string Address) : MonitorInput;

    /// <summary>A message from the active manager.</summary>
    /// <param name="Connection">The ID from <see cref="MonitorEffect.ConnectToManager"/>.</param>
    public sealed record ManagerMessage(long Connection, Message Message, ulong TransactionId) : MonitorInput;

    /// <summary>The connection to the manager was lost or could not be established.</summary>
    public sealed record ManagerLost(long Connection, string Reason) : MonitorInput;

    public sealed record TimerFired(QuorumTimer Timer) : MonitorInput;

    /// <summary>Time has passed.</summary>
    public sealed record Tick : MonitorInput;

    /// <inheritdoc cref="QuorumInput.Stored"/>
    public sealed record Stored(long Number, TimeSpan Blocked = default) : MonitorInput;

    /// <summary>The store can no longer be written.</summary>
    public sealed record StoreFailed(string Reason) : MonitorInput;

    /// <summary>A periodic measurement of the store's size and its disk's free space.</summary>
    public sealed record SpaceMeasured(StoreSpace Space) : MonitorInput;

    /// <inheritdoc cref="QuorumInput.Slowed"/>
    public sealed record Slowed(double Factor) : MonitorInput;

    /// <summary>
    /// A local <c>tell</c> command, such as one from the admin socket. It gets its reply within the step, even without a quorum.
    /// </summary>
    /// <param name="Command">The command as JSON.</param>
    public sealed record Asked(string Command, Action<MCommandReply> Reply) : MonitorInput;

    /// <summary>The result of <see cref="MonitorEffect.Compute"/>.</summary>
    public sealed record Computed(CommandResult Result) : MonitorInput;

    /// <summary>Leave the quorum cleanly and exit.</summary>
    public sealed record StopRequested : MonitorInput;
}
