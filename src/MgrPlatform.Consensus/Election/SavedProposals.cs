namespace MgrPlatform.Consensus.Election;

/// <summary>
/// The latest proposal of each candidate that arrived before this member took part in the election. Ceph drops such a proposal, and
/// both members then wait for a timeout.
/// </summary>
internal sealed class SavedProposals(MachineContext context)
{
    private readonly SortedDictionary<int, (uint Epoch, TimeSpan At)> _byRank = [];

    public uint HighestEpoch => Recent.Select(static proposal => proposal.Epoch).DefaultIfEmpty().Max();

    // A candidate repeats its proposal until it gives up. A vote for one that has given up would waste an election.
    private IEnumerable<(int Rank, uint Epoch)> Recent => _byRank
        .Where(saved => context.Now - saved.Value.At <= MaxAge && context.Links.IsLinked(saved.Key))
        .Select(static saved => (saved.Key, saved.Value.Epoch));

    private TimeSpan MaxAge => (context.Options.ElectionTimeout * context.Peers.TimeoutFactor) + context.Peers.QuorumLatency;

    public void Save(int rank, uint epoch) => _byRank[rank] = (epoch, context.Now);

    public bool HasFrom(int rank) => Recent.Any(proposal => proposal.Rank == rank);

    /// <summary>Returns the candidates of this epoch, and forgets all proposals.</summary>
    public List<int> Take(uint epoch)
    {
        var candidates = Recent.Where(proposal => proposal.Epoch == epoch).Select(static proposal => proposal.Rank).ToList();
        Clear();
        return candidates;
    }

    public void Clear() => _byRank.Clear();
}
