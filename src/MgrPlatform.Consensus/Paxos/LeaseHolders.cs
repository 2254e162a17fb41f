using MgrPlatform.Consensus.Members;

namespace MgrPlatform.Consensus.Paxos;

/// <summary>
/// Tracks which members may still serve reads under a lease of the previous quorum. If a new quorum excludes one of them, its
/// leader must wait for that lease to expire before it commits anything. What is recorded for an epoch applies only to the quorum
/// that directly follows it, because after a gap there may have been a quorum that this member never saw.
/// </summary>
internal sealed class LeaseHolders(MachineContext context)
{
    private const uint NextQuorum = 2; // Quorums have even epochs.
    private readonly HashSet<string> _released = [];
    private HashSet<string>? _holders;
    private uint _epoch;

    /// <summary>
    /// Records the start of a quorum. Until <see cref="OnOldLeasesExpired"/> is called, any member outside it may still hold a lease.
    /// </summary>
    public void OnQuorumStarted(uint epoch)
    {
        _epoch = epoch;
        _holders = null;
        _released.Clear();
    }

    /// <summary>Records that all older leases have expired, so only members of this quorum can hold one.</summary>
    public void OnOldLeasesExpired(uint epoch, IReadOnlyList<int> quorum)
    {
        if (epoch == _epoch && _holders is null)
        {
            _holders = [.. quorum.Select(rank => context.Map.Members[rank].Address)];
        }
    }

    /// <summary>Records that a member of this epoch's quorum has stepped down and given up its lease.</summary>
    public void OnLeaseReleased(string address, uint epoch)
    {
        if (epoch == _epoch)
        {
            _released.Add(address);
        }
    }

    /// <summary>Whether a member outside the new quorum may still hold a lease.</summary>
    public bool MayExistOutside(uint epoch, IReadOnlyList<int> quorum)
    {
        var isNext = _epoch > 0 && epoch == _epoch + NextQuorum;
        var outside = context.Map.Members.Where((_, rank) => !quorum.Contains(rank));
        return isNext ? outside.Any(MayHoldLease) : outside.Any();
    }

    private bool MayHoldLease(QuorumMember member) =>
        !_released.Contains(member.Address) && (_holders is null || _holders.Contains(member.Address));
}
