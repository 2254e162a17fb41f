using MgrPlatform.Consensus.Members;

namespace MgrPlatform.Consensus.Messages;

/// <summary>What a member knows about its links to the others. Pings carry it.</summary>
/// <param name="MapEpoch">The monmap that the ranks refer to.</param>
/// <param name="Unheard">The ranks from which the sender receives nothing.</param>
/// <param name="Unlinked">The ranks with which the sender cannot talk both ways. This includes the unheard ones.</param>
/// <param name="IsInMinority">Whether the sender has links, but not to a majority, and so cannot win an election.</param>
public sealed record LinkReport(uint MapEpoch, IReadOnlyList<int> Unheard, IReadOnlyList<int> Unlinked, bool IsInMinority)
{
    public DiskReport? Disk { get; init; }

    /// <summary>The sender's quorum. Null if it is in none.</summary>
    public FormedQuorum? Quorum { get; init; }

    public bool Equals(LinkReport? other) =>
        other is not null
        && (MapEpoch, IsInMinority, Disk, Quorum) == (other.MapEpoch, other.IsInMinority, other.Disk, other.Quorum)
        && Unheard.SequenceEqual(other.Unheard)
        && Unlinked.SequenceEqual(other.Unlinked);

    public override int GetHashCode() => Unlinked.Count;
}
