using MgrPlatform.Commands;
using MgrPlatform.Consensus;
using MgrPlatform.Messenger.Protocol;
using MgrPlatform.Monitor.Store;
using MgrPlatform.Wire.Messages;
using MgrPlatform.Wire.Messages.Commands;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Events;

/// <summary>What the core is told.</summary>
public abstract record MonitorInput
{
    private MonitorInput()
    {
    }

    /// <summary>The first input, once.</summary>
    /// <param name="Hints">Addresses of monitors to ask besides those of the map, as a configuration names them.</param>
    public sealed record Started(IReadOnlyList<EntityAddressVector> Hints) : MonitorInput;

    /// <summary>A client has logged in.</summary>
    /// <param name="Connection">The driver's number for it, never used again.</param>
    /// <param name="Socket">Where it connects from.</param>
    public sealed record ClientReady(long Connection, PeerEntity Peer, EntityAddress Socket) : MonitorInput;

    public sealed record ClientMessage(long Connection, Message Message, ulong TransactionId) : MonitorInput
    {
        /// <summary>In bytes, as it came.</summary>
        public int Size { get; init; }
    }

    public sealed record ClientClosed(long Connection) : MonitorInput;

    /// <summary>A message of another monitor; its connection has proved that it is one.</summary>
    /// <param name="Address">As <see cref="EntityAddressVector.ToString"/> writes it.</param>
    public sealed record MonitorMessage(string Address, Message Message) : MonitorInput;

    /// <summary>The session with another monitor is over.</summary>
    public sealed record MonitorLost(string Address) : MonitorInput;

    /// <summary>The active manager says something.</summary>
    /// <param name="Connection">As <see cref="MonitorEffect.ConnectToManager"/> numbers it.</param>
    public sealed record ManagerMessage(long Connection, Message Message, ulong TransactionId) : MonitorInput;

    /// <summary>That connection to the manager is over, or never was.</summary>
    public sealed record ManagerLost(long Connection, string Reason) : MonitorInput;

    public sealed record TimerFired(QuorumTimer Timer) : MonitorInput;

    /// <summary>Time has passed.</summary>
    public sealed record Tick : MonitorInput;

    /// <inheritdoc cref="QuorumInput.Stored"/>
    public sealed record Stored(long Number, TimeSpan Blocked = default) : MonitorInput;

    /// <summary>The store takes no writes.</summary>
    public sealed record StoreFailed(string Reason) : MonitorInput;

    /// <summary>How full the store's disk is; every now and then.</summary>
    public sealed record SpaceMeasured(StoreSpace Space) : MonitorInput;

    /// <inheritdoc cref="QuorumInput.Slowed"/>
    public sealed record Slowed(double Factor) : MonitorInput;

    /// <summary>
    /// Somebody on this machine asks this monitor itself, as with <c>ceph tell</c>; answered within the step, quorum or not.
    /// </summary>
    /// <param name="Command">As JSON.</param>
    public sealed record Asked(string Command, Action<MCommandReply> Reply) : MonitorInput;

    /// <summary>The result of <see cref="MonitorEffect.Compute"/>.</summary>
    public sealed record Computed(CommandResult Result) : MonitorInput;

    /// <summary>Leave in good order.</summary>
    public sealed record StopRequested : MonitorInput;
}
