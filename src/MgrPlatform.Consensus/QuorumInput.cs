using MgrPlatform.Consensus.Messages;
using MgrPlatform.Consensus.Members;
using MgrPlatform.Consensus.Store;

namespace MgrPlatform.Consensus;

/// <summary>An event that the driver delivers to <see cref="QuorumMachine"/>.</summary>
public closed record QuorumInput
{
    /// <summary>Loads the state from the store and starts probing. It must be the first input and is delivered once.</summary>
    /// <param name="Hints">Addresses to probe besides those of the monmap.</param>
    public sealed record Started(IReadOnlyList<string> Hints) : QuorumInput;

    /// <summary>A message arrived. The driver must have authenticated the sender as a monitor.</summary>
    /// <param name="Address">The sender's address, in the same form as <see cref="QuorumMember.Address"/>.</param>
    public sealed record Received(string Address, QuorumMessage Message) : QuorumInput;

    /// <summary>The session with a peer was reset, or the peer's process has exited. Messages in flight may have been lost.</summary>
    public sealed record ConnectionReset(string Address) : QuorumInput;

    /// <summary>A timer expired. One that was cancelled or reset is detected and ignored.</summary>
    public sealed record TimerFired(QuorumTimer Timer) : QuorumInput;

    /// <summary>The write with this number and all earlier writes are on disk.</summary>
    /// <param name="Number">The number of the write, or 0 if the sync covered only non-durable writes.</param>
    /// <param name="Blocked">How long the sync kept the driver from delivering inputs.</param>
    public sealed record Stored(long Number, TimeSpan Blocked = default) : QuorumInput;

    /// <summary>A write failed. The member exits, because it can no longer persist its promises.</summary>
    public sealed record StoreFailed(string Reason) : QuorumInput;

    /// <summary>
    /// The host is overloaded, so a silent peer is more likely slow than down. Timeouts for peers are multiplied by the factor.
    /// Lease lengths do not change.
    /// </summary>
    public sealed record Slowed(double Factor) : QuorumInput;

    /// <summary>
    /// Requests that a transaction be committed. All proposals that are queued during one Paxos round are committed together in the
    /// next, in order. Each gets exactly one <see cref="QuorumEffect.ProposalFinished"/>.
    /// <para>
    /// Prepare a transaction from the store only while <see cref="QuorumMachine.IsRecovered"/> is true, because a newly elected
    /// leader may lack values that an earlier leader committed.
    /// </para>
    /// </summary>
    /// <param name="Ticket">An ID chosen by the driver, which is returned with the outcome.</param>
    public sealed record Proposed(long Ticket, StoreTransaction Transaction) : QuorumInput;

    /// <summary>
    /// The monmap service has read a newer map from the store. The driver delivers this while it performs the effects of that
    /// commit, or immediately afterwards.
    /// </summary>
    public sealed record MapChanged(QuorumMap Map) : QuorumInput;

    /// <summary>Leaves the quorum, and replaces the store with a full copy from the quorum that the other members form.</summary>
    public sealed record SyncForced : QuorumInput;

    /// <summary>
    /// Leave the quorum and notify its members, so that they elect at once. The driver keeps the member out by dropping its later messages.
    /// </summary>
    public sealed record StepDownRequested : QuorumInput;

    /// <summary>Shuts down cleanly. The member notifies the quorum, so that the others need not wait for a timeout.</summary>
    public sealed record StopRequested : QuorumInput;
}
