namespace MgrPlatform.Consensus.Paxos;

/// <summary>
/// A pause between two rounds, in which every member gets a lease and serves its waiting reads. Without it, rounds that each outlast the
/// lease could follow each other forever. The leader offers leases until every peon has acknowledged one before it could have expired.
/// Only progress depends on this, never safety.
/// </summary>
internal sealed class ReadTurn(MachineContext context, LeaseKeeper lease)
{
    // One offer renews the promises, and the next one grants the lease.
    private const int OffersPerAttempt = 2;

    private int _offersLeft;
    private TimeSpan _offeredAt;
    private TimeSpan _offerEnd;

    public bool IsOpen { get; private set; }

    /// <summary>Whether every peon has replied to the latest offer.</summary>
    public bool IsAnswered => IsOpen && lease.AnsweredSince >= _offeredAt;

    /// <summary>Whether the answered offer has ended the turn, or must be repeated.</summary>
    public bool IsComplete => context.Now < _offerEnd || _offersLeft == 0;

    /// <summary>
    /// Each member can spoil one attempt with its lazy sync of the last commit. If one more fails, the lease is too short for the links,
    /// and writes must not wait for it.
    /// </summary>
    public void Open(int members)
    {
        IsOpen = true;
        _offersLeft = OffersPerAttempt * (members + 1);
    }

    /// <summary>Records that the leader sends a lease to every peon now.</summary>
    public void OnOffered()
    {
        _offersLeft--;
        _offeredAt = context.Now;
        _offerEnd = lease.EarliestGrantEnd;
    }

    public void Close() => IsOpen = false;
}
