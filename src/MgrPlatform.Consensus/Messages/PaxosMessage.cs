using System.Collections.ObjectModel;

namespace MgrPlatform.Consensus.Messages;

/// <summary>
/// MMonPaxos. Its times come from monotonic clocks, so that setting a wall clock cannot extend a lease.
/// <para>
/// <see cref="Sent"/> is on the sender's clock, and <see cref="Lease"/> is on the receiver's. In a message from the leader,
/// <see cref="Lease"/> is the end of the granted lease, or zero for none. In a peon's reply, it echoes the <see cref="Sent"/> of
/// the leader's request.
/// </para>
/// </summary>
public sealed record PaxosMessage : QuorumMessage
{
    /// <summary>The election epoch.</summary>
    public required uint Epoch { get; init; }

    public required PaxosOperation Operation { get; init; }

    public ulong FirstCommitted { get; init; }

    public ulong LastCommitted { get; init; }

    public ulong PnFrom { get; init; }

    public ulong Pn { get; init; }

    /// <summary>
    /// In a <c>Last</c>, the proposal number of the uncommitted value. In an <c>Accept</c>, that of the accepted value if the commit may
    /// omit it, and otherwise 0.
    /// </summary>
    public ulong UncommittedPn { get; init; }

    public TimeSpan Lease { get; init; }

    /// <summary>In a peon's reply, the length of the lease that it promises to honor. Zero means <c>mon_lease</c>.</summary>
    public TimeSpan LeaseLength { get; init; }

    public TimeSpan Sent { get; init; }

    /// <summary>Encoded transactions, by Paxos version.</summary>
    public IReadOnlyDictionary<ulong, byte[]> Values { get; init; } = ReadOnlyDictionary<ulong, byte[]>.Empty;
}
