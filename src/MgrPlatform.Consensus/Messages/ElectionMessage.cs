using MgrPlatform.Consensus.Members;

namespace MgrPlatform.Consensus.Messages;

/// <summary>MMonElection.</summary>
public sealed record ElectionMessage : QuorumMessage
{
    public required ElectionOperation Operation { get; init; }

    public required Guid Fsid { get; init; }

    /// <summary>The election epoch. It is odd while an election is in progress.</summary>
    public required uint Epoch { get; init; }

    /// <summary>The sender's monmap.</summary>
    public QuorumMap? Map { get; init; }

    /// <summary>The ranks in the new quorum. Set only in a victory.</summary>
    public IReadOnlyList<int> Quorum { get; init; } = [];

    /// <summary>The sender's traits. In a victory, the features and release common to the quorum, with the leader's metadata.</summary>
    public MemberTraits Traits { get; init; } = MemberTraits.None;

    /// <summary>The leader's encoded command descriptions. Set only in a victory.</summary>
    public byte[] Commands { get; init; } = [];

    /// <summary>
    /// The ranks that the sender could not reach when this election started. Set only if <see cref="QuorumMap.PrefersConnected"/>
    /// is true.
    /// </summary>
    public IReadOnlyList<int> Silent { get; init; } = [];
}
