namespace MgrPlatform.Consensus.Members;

/// <summary>The parts of the monmap that consensus needs. A member's index in the list is its rank.</summary>
/// <param name="Epoch">The monmap epoch, or 0 for a map that no quorum has committed.</param>
/// <param name="Encoded">The complete monmap, encoded with all features.</param>
public sealed record QuorumMap(uint Epoch, IReadOnlyList<QuorumMember> Members, byte[] Encoded)
{
    /// <summary>The rank of a monitor that is not in the map.</summary>
    public const int NoRank = -1;

    /// <summary>The monitor features that a member must have to take part in an election.</summary>
    public ulong RequiredMonFeatures { get; init; }

    /// <summary>Names of members that come last in every election.</summary>
    public IReadOnlyList<string> DisallowedLeaders { get; init; } = [];

    /// <summary>Whether elections prefer the candidate that reaches the most members over the one with the lowest rank.</summary>
    public bool PrefersConnected { get; init; }

    public int Majority => (Members.Count / 2) + 1;

    public int RankOf(string address)
    {
        for (var rank = 0; rank < Members.Count; rank++)
        {
            if (Members[rank].Address == address)
            {
                return rank;
            }
        }

        return NoRank;
    }

    public int RankOfName(string name)
    {
        for (var rank = 0; rank < Members.Count; rank++)
        {
            if (Members[rank].Name == name)
            {
                return rank;
            }
        }

        return NoRank;
    }

    /// <summary>Whether both name the same members at the same addresses and ranks.</summary>
    public bool HasSameMembers(QuorumMap other) => Members.SequenceEqual(other.Members);
}
