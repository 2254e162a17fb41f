namespace MgrPlatform.Consensus.Election;

/// <summary>Decides whether a member interrupts its quorum with an election, to continue without a member whose sync is overdue.</summary>
internal sealed class DiskEviction(MachineContext context)
{
    private const int MaxDoublings = 4;

    private static readonly TimeSpan FirstRetry = TimeSpan.FromMinutes(1);

    private TimeSpan _nextAttempt;
    private int _attempts;

    public void OnQuorumFormed(IReadOnlyList<int> quorum)
    {
        if (!quorum.Any(context.Disks.IsFailing))
        {
            _nextAttempt = TimeSpan.Zero;
            _attempts = 0;
        }
    }

    public bool IsWorthAnElection(int slow, IReadOnlyList<int> quorum, int leader)
    {
        if (context.Disks.IsFastMajority(quorum.Where(rank => rank == context.Rank || context.Links.IsLinked(rank))))
        {
            return leader == context.Rank || leader == slow || context.Disks.Handicap(leader) > 0;
        }

        // A fast majority would need members from outside the quorum. They answer pings, but may be unable to vote, and a futile
        // election takes long on a slow disk.
        if (context.Now < _nextAttempt || !context.Disks.SeesFastMajority || IsLeftToLeader(leader))
        {
            return false;
        }

        _nextAttempt = context.Now + (FirstRetry * (1 << Math.Min(_attempts++, MaxDoublings)));
        return true;
    }

    private bool IsLeftToLeader(int leader) => leader != context.Rank && context.Disks.Handicap(leader) == 0;
}
