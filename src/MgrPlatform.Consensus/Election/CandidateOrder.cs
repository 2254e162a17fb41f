namespace MgrPlatform.Consensus.Election;

/// <summary>
/// Orders the candidates of an election: allowed leaders first, then those that reach more members, then the lowest rank. A
/// member's reachability is fixed for an epoch and is sent with its proposal, so any two candidates agree on which is better.
/// Safety does not depend on this order; it follows from each member voting once per epoch.
/// </summary>
internal sealed class CandidateOrder(MachineContext context)
{
    private readonly Dictionary<int, (uint Epoch, int Silent)> _reported = [];
    private uint _epoch;

    public IReadOnlyList<int> Silent { get; private set; } = [];

    private IEnumerable<int> Others => Enumerable.Range(0, context.Map.Members.Count).Where(rank => rank != context.Rank);

    public void Begin(uint epoch)
    {
        _epoch = epoch;
        Silent = context.Map.PrefersConnected ? [.. Others.Where(rank => !IsReachable(rank))] : [];
        Note(context.Rank, epoch, Silent.Count);
    }

    public void Note(int rank, uint epoch, int silent) => _reported[rank] = (epoch, silent);

    public int Best(IEnumerable<int> ranks) => ranks.MinBy(SortKey);

    public bool IsBefore(int rank, int other) => SortKey(rank).CompareTo(SortKey(other)) < 0;

    public bool HasBetterCandidate(int candidate) => Others.Any(rank => IsReachable(rank) && IsBefore(rank, candidate));

    private bool IsReachable(int rank) => context.Peers.IsReachable(context.Map.Members[rank].Address, context.Now);

    /// <summary>
    /// Returns the sort key of a candidate. A member that has not proposed in this epoch is assumed to reach all others.
    /// </summary>
    private (bool IsDisallowed, int Silent, int Rank) SortKey(int rank) => (
        context.Map.Members.ElementAtOrDefault(rank) is not { } member || context.Map.DisallowedLeaders.Contains(member.Name),
        _reported.TryGetValue(rank, out var report) && report.Epoch == _epoch ? report.Silent : 0,
        rank);
}
