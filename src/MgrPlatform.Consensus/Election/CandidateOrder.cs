namespace MgrPlatform.Consensus.Election;

/// <summary>
/// Orders the candidates of an election: allowed leaders first, then those that reach more members, then the lowest rank. A
/// member's reachability is fixed for an epoch and is sent with its proposal, so any two candidates agree on which is better.
/// A member that has links only to a minority cannot win, and comes last. A failing disk matters next.
/// Safety does not depend on this order; it follows from each member voting once per epoch.
/// </summary>
internal sealed class CandidateOrder(MachineContext context)
{
    private readonly Dictionary<int, (uint Epoch, int Silent)> _reported = [];
    private uint _epoch;

    public IReadOnlyList<int> Silent { get; private set; } = [];

    public void Begin(uint epoch)
    {
        _epoch = epoch;
        Silent = context.Map.PrefersConnected ? [.. context.OtherRanks.Where(rank => !context.Links.IsLinked(rank))] : [];
        Note(context.Rank, epoch, Silent.Count);
    }

    public void Note(int rank, uint epoch, int silent) => _reported[rank] = (epoch, silent);

    public int Best(IEnumerable<int> ranks) => ranks.MinBy(SortKey);

    public bool IsBefore(int rank, int other) => SortKey(rank).CompareTo(SortKey(other)) < 0;

    public bool HasBetterCandidate(int candidate) =>
        context.OtherRanks.Any(rank => context.Links.IsLinked(rank) && IsBefore(rank, candidate));

    public bool IsDisallowed(int rank) =>
        context.Map.Members.ElementAtOrDefault(rank) is not { } member || context.Map.DisallowedLeaders.Contains(member.Name);

    /// <summary>
    /// Returns the sort key of a candidate. A member that has not proposed in this epoch is judged by its last link report.
    /// </summary>
    private (bool IsInMinority, int Handicap, bool IsDisallowed, int Silent, int Rank) SortKey(int rank) => (
        context.Links.IsInMinority(rank),
        context.Disks.Handicap(rank),
        IsDisallowed(rank),
        _reported.TryGetValue(rank, out var report) && report.Epoch == _epoch ? report.Silent : ExpectedSilent(rank),
        rank);

    private int ExpectedSilent(int rank) => context.Map.PrefersConnected ? context.Links.ReportOf(rank)?.Unlinked.Count ?? 0 : 0;
}
