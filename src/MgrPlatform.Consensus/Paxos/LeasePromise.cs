using MgrPlatform.Consensus.Store;
using MgrPlatform.Consensus.Timing;

namespace MgrPlatform.Consensus.Paxos;

/// <summary>
/// Tracks this member's promises for leases longer than <c>mon_lease</c>. Slow hardware needs them, because a normal lease would
/// expire before its grant arrives.
/// <para>
/// A new leader waits only for <c>mon_lease</c>, so each member enforces a longer promise itself: it delays the Paxos recovery of
/// any quorum that excludes a possible lease holder. An upper bound of the length is on disk before the promise is made, so that
/// the promise survives a restart.
/// </para>
/// </summary>
internal sealed class LeasePromise(MachineContext context)
{
    // A lease is measured from the leader's request, and its grant arrives up to one disk sync and two round trips later.
    private const int LatenciesPerLease = 4;

    // The stored bound leaves room to grow, because raising it costs a sync.
    private const double BoundFactor = 1.5;

    private static readonly TimeSpan MaxLength = TimeSpan.FromSeconds(15);

    private TimeSpan _writtenBound;
    private TimeSpan _previousBound;
    private long _boundWrite;
    private TimeSpan _promisedUntil;
    private TimeSpan _heldUntil;
    private Action? _held;

    /// <summary>How much longer this member delays its quorum's recovery. Zero or negative if it does not.</summary>
    public TimeSpan RemainingHold => _heldUntil - context.Now;

    public TimeSpan WantedLength => Durations.Min(context.Peers.QuorumLatency * LatenciesPerLease, MaxLength);

    private TimeSpan DurableBound => context.LastStored >= _boundWrite ? _writtenBound : _previousBound;

    public void Load()
    {
        var milliseconds = context.Store.GetNumber(StoreKeys.Monitor, StoreKeys.MaxLeaseMilliseconds);
        _writtenBound = TimeSpan.FromMilliseconds(Math.Min(milliseconds, MaxLength.TotalMilliseconds));
        Make(_writtenBound);
    }

    /// <summary>Stores a higher bound when the latency requires one, and lowers it as the last long promise runs out.</summary>
    public void UpdateBound()
    {
        var wanted = WantedLength;
        var isNeeded = wanted > context.Options.Lease && context.Map.Members.Count > 1;
        var remaining = Durations.Max(_promisedUntil - context.Now, TimeSpan.Zero);
        if (isNeeded && wanted > _writtenBound)
        {
            _boundWrite = context.WriteDurably(ChangeBound(Durations.Min(wanted * BoundFactor, MaxLength)));
        }
        else if (!isNeeded && remaining + context.Options.Lease < _writtenBound)
        {
            // Otherwise each restart would assume the whole bound again. The next leader's own wait covers up to mon_lease.
            context.Write(ChangeBound(remaining > context.Options.Lease ? remaining : TimeSpan.Zero));
        }
    }

    /// <summary>
    /// Promises a lease of this length, limited by the bound on disk. Returns the promised length, or zero if it is just
    /// <c>mon_lease</c>.
    /// </summary>
    public TimeSpan Make(TimeSpan wanted)
    {
        var length = Durations.Min(wanted, DurableBound);
        if (length <= context.Options.Lease)
        {
            return TimeSpan.Zero;
        }

        _promisedUntil = Durations.Max(_promisedUntil, context.Now + (length * (1 + context.Options.LeaseMargin)));
        return length;
    }

    public void EnterQuorum(bool lacksLeaseHolder) =>
        _heldUntil = lacksLeaseHolder && context.Options.EnforcesLongLeases ? _promisedUntil : TimeSpan.Zero;

    public void LeaveQuorum()
    {
        _heldUntil = TimeSpan.Zero;
        _held = null;
    }

    /// <summary>Runs this member's part of the recovery as soon as no promise to an earlier quorum forbids it.</summary>
    public void AfterHold(Action recover)
    {
        _held = recover;
        if (RemainingHold > TimeSpan.Zero)
        {
            context.SetTimer(QuorumTimer.LeaseHold, RemainingHold);
        }
        else
        {
            EndHold();
        }
    }

    public void EndHold()
    {
        var recover = _held;
        _held = null;
        recover?.Invoke();
    }

    private StoreTransaction ChangeBound(TimeSpan bound)
    {
        _previousBound = Durations.Min(DurableBound, bound);
        _writtenBound = bound;
        var write = new StoreTransactionBuilder();
        var value = context.EncodeNumber((ulong)Math.Ceiling(bound.TotalMilliseconds));
        return bound > TimeSpan.Zero
            ? write.Put(StoreKeys.Monitor, StoreKeys.MaxLeaseMilliseconds, value).Build()
            : write.Erase(StoreKeys.Monitor, StoreKeys.MaxLeaseMilliseconds).Build();
    }
}
