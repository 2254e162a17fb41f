namespace MgrPlatform.Consensus.Messages;

/// <summary>What a member knows about its links to the others. Pings carry it. Older releases neither send nor read it.</summary>
/// <param name="MapEpoch">The monmap that the ranks refer to.</param>
/// <param name="Unheard">The ranks from which the sender receives nothing.</param>
/// <param name="Unlinked">The ranks with which the sender cannot talk both ways. This includes the unheard ones.</param>
/// <param name="IsInMinority">Whether the sender has links, but not to a majority, and so cannot win an election.</param>
public sealed record LinkReport(uint MapEpoch, IReadOnlyList<int> Unheard, IReadOnlyList<int> Unlinked, bool IsInMinority)
{
    public bool Equals(LinkReport? other) =>
        other is not null
        && (MapEpoch, IsInMinority) == (other.MapEpoch, other.IsInMinority)
        && Unheard.SequenceEqual(other.Unheard)
        && Unlinked.SequenceEqual(other.Unlinked);

    public override int GetHashCode() => Unlinked.Count;
}
