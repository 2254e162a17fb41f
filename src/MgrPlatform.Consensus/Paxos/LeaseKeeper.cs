using MgrPlatform.Consensus.Timing;

namespace MgrPlatform.Consensus.Paxos;

/// <summary>
/// Tracks the lease during which this member may serve reads.
/// <para>
/// With each reply, a peon promises that it will not help another quorum commit for one lease length, measured from the time at
/// which the leader sent the request. The leader's lease ends with the earliest of these promises. The leader grants a peon the
/// remainder of that lease, added to the timestamp of the peon's latest reply. Every lease therefore ends before the promises that
/// it depends on, without synchronized clocks.
/// </para>
/// </summary>
internal sealed class LeaseKeeper(MachineContext context, LeasePromise promise)
{
    private readonly Dictionary<int, TimeSpan> _promisedUntil = []; // By peon, on the leader's clock.
    private readonly Dictionary<int, TimeSpan> _lastReplyTime = [];      // When each peon sent its latest reply, on that peon's clock.
    private readonly Dictionary<int, TimeSpan> _lastRequestTime = []; // When the leader sent the latest request that each peon replied to.
    private IReadOnlyList<int> _peons = [];
    private bool _isLeader;

    /// <summary>When this member's lease expires, on its own clock. Zero if it has none.</summary>
    public TimeSpan End { get; private set; }

    /// <summary>On a leader with peons: every peon has replied to a request that was sent at this time or later.</summary>
    public TimeSpan AnsweredSince => _peons.Min(_lastRequestTime.GetValueOrDefault);

    /// <summary>On a leader with peons: no lease that it grants now ends before this time, on the leader's clock.</summary>
    public TimeSpan EarliestGrantEnd => AnsweredSince + (End - context.Now);

    /// <summary>
    /// On the leader: whether waiting for the peons has used up a third of the lease. Otherwise a grant lasts for another third. A peon
    /// that gets it even later delays the next round by as much, and this is then true.
    /// </summary>
    public bool IsRunningOut => _peons.Count > 0 && End - context.Now <= 2 * (context.Now - AnsweredSince);

    public bool IsValid(TimeSpan now) => now < End;

    public void Lead(IReadOnlyList<int> peons)
    {
        Reset();
        _isLeader = true;
        _peons = peons;
        if (peons.Count == 0)
        {
            End = TimeSpan.MaxValue;
        }
    }

    public void Reset()
    {
        _promisedUntil.Clear();
        _lastReplyTime.Clear();
        _lastRequestTime.Clear();
        _peons = [];
        _isLeader = false;
        End = TimeSpan.Zero;
    }

    /// <summary>Gives up the leader's lease. The leader can neither read nor grant leases until every peon has promised again.</summary>
    public void Release()
    {
        if (_peons.Count > 0)
        {
            _promisedUntil.Clear();
            End = TimeSpan.Zero;
        }
    }

    /// <summary>Sets a peon's lease to the end time that the leader granted, on this member's clock. Zero revokes the lease.</summary>
    public void Grant(TimeSpan end) => End = end;

    /// <summary>
    /// Records a peon's promise. The leader sent the request at <paramref name="requestedAt"/> on its own clock, and the peon replied at
    /// <paramref name="repliedAt"/> on the peon's clock. Returns false if the times are invalid or this member is not the leader.
    /// </summary>
    public bool RecordPromise(int peon, TimeSpan requestedAt, TimeSpan repliedAt, TimeSpan length)
    {
        if (!_isLeader || requestedAt < TimeSpan.Zero || requestedAt > context.Now || repliedAt < TimeSpan.Zero)
        {
            return false;
        }

        // The leader makes the same promise itself, because it may be the only member that this quorum shares with the next.
        var until = requestedAt + Durations.Max(promise.Make(length), context.Options.Lease);
        _promisedUntil[peon] = Durations.Max(until, _promisedUntil.GetValueOrDefault(peon));
        _lastRequestTime[peon] = Durations.Max(requestedAt, _lastRequestTime.GetValueOrDefault(peon));

        if (!_lastReplyTime.TryGetValue(peon, out var replyTime) || repliedAt > replyTime)
        {
            _lastReplyTime[peon] = repliedAt;
        }

        if (_peons.Count > 0 && _peons.All(_promisedUntil.ContainsKey))
        {
            End = _peons.Min(member => _promisedUntil[member]);
        }

        return true;
    }

    /// <summary>Returns the lease end to grant to a peon, on the peon's clock, or zero if no lease can be granted.</summary>
    public TimeSpan GrantFor(int peon)
    {
        var left = End - context.Now;
        return left > TimeSpan.Zero && _lastReplyTime.TryGetValue(peon, out var replyTime) ? replyTime + left : TimeSpan.Zero;
    }
}
