using MgrPlatform.Consensus.Store;
using MgrPlatform.Consensus.Timing;

namespace MgrPlatform.Consensus.Paxos;

/// <summary>
/// This member's promises for leases longer than <c>mon_lease</c>, which on slow hardware would expire before it is granted. A new leader
/// waits only for <c>mon_lease</c>, so each member enforces a longer promise itself: it holds up the recovery of a quorum that lacks a
/// possible lease holder. An upper bound of the length is on disk before the promise is made, so that a restart does not break it.
/// </summary>
internal sealed class LeasePromise(MachineContext context)
{
    // A grant arrives up to one sync and two round trips after the request that it counts from.
    private const int LatenciesPerLease = 4;
    private static readonly TimeSpan MaxLength = TimeSpan.FromSeconds(15);

    private TimeSpan _writtenBound;
    private TimeSpan _previousBound;
    private long _boundWrite;
    private TimeSpan _promisedUntil;
    private TimeSpan _heldUntil;
    private Action? _held;

    /// <summary>How much longer this member holds up its quorum's recovery. Not positive if it does not.</summary>
    public TimeSpan RemainingHold => _heldUntil - context.Now;

    public TimeSpan WantedLength => Durations.Min(context.Peers.QuorumLatency * LatenciesPerLease, MaxLength);

    private TimeSpan DurableBound => context.LastStored >= _boundWrite ? _writtenBound : _previousBound;

    public void Load()
    {
        var milliseconds = context.Store.GetNumber(StoreKeys.Monitor, StoreKeys.MaxLeaseMilliseconds);
        _writtenBound = TimeSpan.FromMilliseconds(Math.Min(milliseconds, MaxLength.TotalMilliseconds));
        Make(_writtenBound);
    }

    /// <summary>Stores a higher bound when the latency requires one, and removes it after the last long promise has expired.</summary>
    public void UpdateBound()
    {
        var wanted = WantedLength;
        var isNeeded = wanted > context.Options.Lease && context.Map.Members.Count > 1;
        if (isNeeded && wanted > _writtenBound)
        {
            // Twice as much, because each change costs a sync.
            var milliseconds = (long)Durations.Min(wanted * 2, MaxLength).TotalMilliseconds;
            _previousBound = DurableBound;
            _writtenBound = TimeSpan.FromMilliseconds(milliseconds);
            var value = context.Number((ulong)milliseconds);
            var write = new StoreTransactionBuilder().Put(StoreKeys.Monitor, StoreKeys.MaxLeaseMilliseconds, value);
            _boundWrite = context.WriteDurably(write.Build());
        }
        else if (!isNeeded && _writtenBound > TimeSpan.Zero && context.Now >= _promisedUntil)
        {
            _previousBound = _writtenBound = TimeSpan.Zero;
            context.Write(new StoreTransactionBuilder().Erase(StoreKeys.Monitor, StoreKeys.MaxLeaseMilliseconds).Build());
        }
    }

    /// <summary>Promises as much of this length as the stored bound allows. Returns that, or zero for <c>mon_lease</c>.</summary>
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
}
