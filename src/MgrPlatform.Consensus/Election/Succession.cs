namespace MgrPlatform.Consensus.Election;

/// <summary>
/// Finds a peon that should lead instead of this member. Links between peons can fail or recover without an election, so the best
/// candidate of the last election may no longer be the best.
/// </summary>
internal sealed class Succession(MachineContext context, CandidateOrder order)
{
    private const int MaxDoublings = 4;

    private (int Rank, TimeSpan Since)? _successor;
    private int _attempts;

    public void OnQuorumFormed(bool isLeader)
    {
        _successor = null;
        _attempts = isLeader ? _attempts : 0;
    }

    /// <summary>
    /// Called periodically on the leader. Returns a peon that has been better for so long that a flapping link cannot be the reason.
    /// The wait doubles each time that this member wins the resulting election again.
    /// </summary>
    public int? TakeSuccessor(IReadOnlyList<int> quorum)
    {
        if (_successor is not { } successor || !ShouldLead(successor.Rank, quorum))
        {
            var better = quorum.Where(rank => ShouldLead(rank, quorum)).ToList();
            _successor = better.Count > 0 ? (better[0], context.Now) : null;
            _attempts = better.Count > 0 ? _attempts : 0;
            return null;
        }

        if (context.Now - successor.Since < context.Options.Probation * (1 << Math.Min(_attempts, MaxDoublings)))
        {
            return null;
        }

        _attempts++;
        return successor.Rank;
    }

    private bool ShouldLead(int rank, IReadOnlyList<int> quorum)
    {
        if (context.Links.ReportOf(rank) is not { } peon || context.Links.Own is not { } own)
        {
            return false;
        }

        if (context.Disks.Handicap(rank) != context.Disks.Handicap(context.Rank))
        {
            return context.Disks.Handicap(rank) < context.Disks.Handicap(context.Rank) && !peon.IsInMinority;
        }

        // Only members of the quorum have shown that they can vote. An outsider that answers pings may have a full disk.
        var voters = quorum.Count(member => !peon.Unlinked.Contains(member));
        if (order.IsDisallowed(rank) != order.IsDisallowed(context.Rank))
        {
            return order.IsDisallowed(context.Rank) && voters >= context.Map.Majority;
        }

        var isPreferred = context.Map.PrefersConnected ? peon.Unlinked.Count < own.Unlinked.Count : rank < context.Rank;
        return isPreferred && voters == quorum.Count;
    }
}
