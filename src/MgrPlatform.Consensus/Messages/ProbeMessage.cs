using MgrPlatform.Consensus.Members;

namespace MgrPlatform.Consensus.Messages;

/// <summary>MMonProbe: discovers other monitors and exchanges their monmap, quorum and range of Paxos versions.</summary>
public sealed record ProbeMessage : QuorumMessage
{
    public required ProbeOperation Operation { get; init; }

    public required Guid Fsid { get; init; }

    public required string Name { get; init; }

    /// <summary>The ranks in the sender's quorum, or empty if it is not in one.</summary>
    public IReadOnlyList<int> Quorum { get; init; } = [];

    /// <summary>The leader's rank, or -1 if there is none.</summary>
    public int Leader { get; init; } = QuorumMap.NoRank;

    /// <summary>The sender's monmap. Set only in a reply.</summary>
    public QuorumMap? Map { get; init; }

    public bool HasEverJoined { get; init; }

    public ulong PaxosFirst { get; init; }

    public ulong PaxosLast { get; init; }

    public ulong RequiredFeatures { get; init; }

    public byte Release { get; init; }
}
