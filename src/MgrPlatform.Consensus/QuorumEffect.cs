using MgrPlatform.Consensus.Members;
using MgrPlatform.Consensus.Messages;
using MgrPlatform.Consensus.Store;

namespace MgrPlatform.Consensus;

/// <summary>
/// An action for the driver. The driver must perform the effects of a step in order, before it delivers the next input. An effect
/// that depends on a durable write is emitted only after <see cref="QuorumInput.Stored"/> confirms that write, so a driver cannot
/// send a message too early.
/// </summary>
public closed record QuorumEffect
{
    /// <summary>Queues a message for a peer. Messages may be lost, but messages to one peer must not be reordered.</summary>
    public sealed record Send(string Address, QuorumMessage Message) : QuorumEffect;

    /// <summary>
    /// Applies a transaction to the store atomically, after all earlier writes. It must be visible to reads immediately.
    /// <para>
    /// For a durable write, the driver syncs it and all earlier writes to disk and then reports <see cref="QuorumInput.Stored"/>.
    /// It continues with the following effects without waiting for the sync. A non-durable write may reach the disk with the next
    /// durable one; the driver should sync it after about a second if none follows.
    /// </para>
    /// <para>
    /// If the write fails immediately, the driver must skip the remaining effects and report <see cref="QuorumInput.StoreFailed"/>.
    /// </para>
    /// </summary>
    /// <param name="Number">The write's sequence number, starting at 1.</param>
    public sealed record Write(long Number, StoreTransaction Transaction, bool Durable) : QuorumEffect;

    /// <summary>
    /// Requests <see cref="QuorumInput.TimerFired"/> at this monotonic time. Replaces any earlier deadline of the same timer.
    /// </summary>
    public sealed record SetTimer(QuorumTimer Timer, TimeSpan Due) : QuorumEffect;

    public sealed record CancelTimer(QuorumTimer Timer) : QuorumEffect;

    /// <summary>
    /// This member's role, quorum or epoch changed. Requests waiting for a quorum are retried or abandoned, and forwarded requests are
    /// resent.
    /// </summary>
    /// <param name="Quorum">The ranks in the quorum, or empty if this member is not in one.</param>
    /// <param name="Leader">The leader's rank, or -1 if there is none.</param>
    /// <param name="Traits">The features that all quorum members support, and their oldest release.</param>
    /// <param name="Metadata">The traits that each quorum member reported in the election, by rank. Empty except on the leader.</param>
    /// <param name="LeaderCommands">The encoded command descriptions from the leader's victory message.</param>
    /// <param name="Reason">Why the role changed, for logs and status output. May be empty.</param>
    public sealed record RoleChanged(
        QuorumRole Role,
        uint Epoch,
        IReadOnlyList<int> Quorum,
        int Leader,
        MemberTraits Traits,
        IReadOnlyDictionary<int, MemberTraits> Metadata,
        byte[] LeaderCommands,
        string Reason) : QuorumEffect;

    /// <summary>This Paxos version has been applied to the store. Each service checks whether the transaction changed its keys.</summary>
    public sealed record Committed(ulong Version, StoreTransaction Value) : QuorumEffect;

    /// <summary>A sync has replaced the whole store, so every service reloads its state.</summary>
    public sealed record Reloaded(ulong Version) : QuorumEffect;

    /// <summary>A full sync has started. The store does not hold a valid cluster state until <see cref="Reloaded"/> is emitted.</summary>
    public sealed record Cleared : QuorumEffect;

    /// <param name="Version">The Paxos version that contains the proposal, or 0 if the outcome is not a commit.</param>
    public sealed record ProposalFinished(long Ticket, ProposalOutcome Outcome, ulong Version) : QuorumEffect;

    /// <summary>
    /// The result of <see cref="QuorumMachine.IsReadable"/> or <see cref="QuorumMachine.IsWriteable"/> may have changed, so the
    /// driver should check its waiting requests again.
    /// </summary>
    public sealed record ReadinessChanged : QuorumEffect;

    /// <summary>
    /// This member now uses a monmap that it received from a peer. The map is already in the store. The monmap service gets its own
    /// copy later, through Paxos or a sync.
    /// </summary>
    public sealed record MapAdopted(QuorumMap Map) : QuorumEffect;

    /// <summary>Closes all sessions with other monitors, because this member's rank has changed.</summary>
    public sealed record DropConnections : QuorumEffect;

    /// <summary>The process must exit. The machine accepts no further input.</summary>
    public sealed record Exit(ExitReason Reason, string Text) : QuorumEffect;

    /// <summary>
    /// The machine passed a point at which a test may kill the member. Emitted only with
    /// <see cref="QuorumOptions.EmitFailpoints"/>.
    /// </summary>
    public sealed record Passed(Failpoint Failpoint) : QuorumEffect;
}
