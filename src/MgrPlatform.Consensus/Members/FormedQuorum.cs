namespace MgrPlatform.Consensus.Members;

/// <summary>The result of an election: its even epoch, and the ranks in the quorum.</summary>
public sealed record FormedQuorum(uint Epoch, IReadOnlyList<int> Ranks)
{
    public bool Equals(FormedQuorum? other) => other is not null && Epoch == other.Epoch && Ranks.SequenceEqual(other.Ranks);

    public override int GetHashCode() => (int)Epoch;
}
