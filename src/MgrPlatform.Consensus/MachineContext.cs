using MgrPlatform.Consensus.Members;
using MgrPlatform.Consensus.Messages;
using MgrPlatform.Consensus.Probing;
using MgrPlatform.Consensus.Store;
using MgrPlatform.Consensus.Timing;

namespace MgrPlatform.Consensus;

/// <summary>
/// The state that all parts of <see cref="QuorumMachine"/> share: the current step's time and effects, the monmap, the timers, and
/// the callbacks that wait for durable writes.
/// </summary>
internal sealed class MachineContext(QuorumIdentity identity, QuorumOptions options, IQuorumStore store, IQuorumCodec codec)
{
    private readonly Dictionary<QuorumTimer, TimeSpan> _timers = [];
    private readonly Queue<(long Number, Action Then)> _waiting = [];
    private readonly long[] _drops = new long[Enum.GetValues<DropReason>().Length];
    private ICollection<QuorumEffect> _effects = [];
    private long _writes;

    public QuorumIdentity Identity { get; } = identity;

    public QuorumOptions Options { get; } = options;

    public IQuorumCodec Codec { get; } = codec;

    public StoreView Store { get; } = new(store, codec);

    public PeerTracker Peers { get; } = new(options);

    public LinkTable Links => field ??= new LinkTable(this);

    public DiskTable Disks => field ??= new DiskTable(this);

    public RoundTimeouts Rounds { get; } = new();

    /// <summary>The number of the last write that is known to be on disk.</summary>
    public long LastStored { get; private set; }

    public QuorumMap Map { get; set; } = new(0, [], []);

    public int Rank { get; set; } = QuorumMap.NoRank;

    /// <summary>The quorum that this member leads or follows, or null.</summary>
    public FormedQuorum? Quorum { get; set; }

    public IEnumerable<int> OtherRanks => Enumerable.Range(0, Map.Members.Count).Where(rank => rank != Rank);

    public TimeSpan Now { get; private set; }

    public Transition PendingTransition { get; private set; }

    /// <summary>The reason for the most recently requested transition, for logs and status output.</summary>
    public string TransitionReason { get; private set; } = "";

    public void BeginStep(TimeSpan now, ICollection<QuorumEffect> effects)
    {
        Now = now;
        _effects = effects;
        Store.BeginStep();
    }

    public void Emit(QuorumEffect effect) => _effects.Add(effect);

    /// <summary>Returns a name for log messages, such as <c>mon.a</c>, or the address if it is not in the monmap.</summary>
    public string NameOf(string address)
    {
        var rank = Map.RankOf(address);
        return rank == QuorumMap.NoRank ? address : $"mon.{Map.Members[rank].Name}";
    }

    public void RemoveFormerMembers<T>(Dictionary<string, T> byAddress) =>
        PeerTracker.KeepOnly(byAddress, Map.Members.Select(static member => member.Address).ToHashSet());

    public void Send(int rank, QuorumMessage message) => SendTo(Map.Members[rank].Address, message);

    public void SendTo(string address, QuorumMessage message)
    {
        Peers.MarkSent(address, Now);
        Emit(new QuorumEffect.Send(address, message));
    }

    /// <summary>Writes without waiting for the disk.</summary>
    public void Write(StoreTransaction transaction)
    {
        Store.Remember(transaction);
        Emit(new QuorumEffect.Write(++_writes, transaction, Durable: false));
    }

    /// <summary>
    /// Writes the transaction and calls <paramref name="then"/> once it is on disk, unless <see cref="CancelWriteCallbacks"/> is
    /// called first.
    /// </summary>
    public void WriteDurably(StoreTransaction transaction, Action then) => _waiting.Enqueue((WriteDurably(transaction), then));

    /// <summary>Returns the write's number, to compare with <see cref="LastStored"/>.</summary>
    public long WriteDurably(StoreTransaction transaction)
    {
        Store.Remember(transaction);
        Emit(new QuorumEffect.Write(++_writes, transaction, Durable: true));
        return _writes;
    }

    public void Stored(long number)
    {
        LastStored = Math.Max(LastStored, number);
        while (_waiting.TryPeek(out var waiting) && waiting.Number <= number)
        {
            _waiting.Dequeue();
            waiting.Then();
        }
    }

    /// <summary>
    /// Cancels the callbacks that wait for durable writes, because the role that registered them has ended. The writes still
    /// complete.
    /// </summary>
    public void CancelWriteCallbacks() => _waiting.Clear();

    public void SetTimer(QuorumTimer timer, TimeSpan wait)
    {
        _timers[timer] = Now + wait;
        Emit(new QuorumEffect.SetTimer(timer, Now + wait));
    }

    /// <summary>
    /// Sets a timeout for a response from other members, scaled by the load factor or the backoff, whichever is larger.
    /// </summary>
    public void SetPeerTimeout(QuorumTimer timer, TimeSpan wait, int steps = RoundTimeouts.MaxSteps) =>
        BeginRound(timer, wait * Math.Max(Peers.TimeoutFactor, Rounds.Backoff(timer)), steps);

    /// <summary>
    /// Sets a timer whose deadline is extended on slow hardware by the latency of <paramref name="steps"/> disk syncs or round
    /// trips.
    /// </summary>
    public void BeginRound(QuorumTimer timer, TimeSpan wait, int steps)
    {
        Rounds.Begin(timer, Now + wait, steps);
        SetTimer(timer, wait);
    }

    /// <summary>Requests a bootstrap, and increases the timeout for the next round that uses this timer.</summary>
    public void FailRound(QuorumTimer timer, string reason)
    {
        Rounds.BackOff(timer);
        RequestTransition(Transition.Bootstrap, reason);
    }

    public void CancelRoleTimers()
    {
        foreach (var timer in _timers.Keys.Except([QuorumTimer.Ping, QuorumTimer.ProviderSweep]).Order().ToList())
        {
            CancelTimer(timer);
        }
    }

    public bool IsSet(QuorumTimer timer) => _timers.ContainsKey(timer);

    public void CancelTimer(QuorumTimer timer)
    {
        if (_timers.Remove(timer))
        {
            Emit(new QuorumEffect.CancelTimer(timer));
        }
    }

    /// <summary>
    /// Returns true if the timer has expired, with the time since its deadline in <paramref name="late"/>. Returns false if it was
    /// cancelled, is not due, or has been extended because of latency.
    /// </summary>
    public bool TryExpire(QuorumTimer timer, out TimeSpan late)
    {
        late = TimeSpan.Zero;
        if (!_timers.TryGetValue(timer, out var due) || Now < due)
        {
            return false;
        }

        var extension = Rounds.Deadline(timer, Peers.QuorumLatency) - Now;
        if (extension > TimeSpan.Zero)
        {
            SetTimer(timer, Durations.Min(extension, Options.PingInterval)); // Check again soon, because the latency may fall.
            return false;
        }

        late = Now - due;
        _timers.Remove(timer);
        return true;
    }

    /// <summary>
    /// Requests a role change. It is applied at the end of the step, so that a handler never sees the role change under it.
    /// </summary>
    public void RequestTransition(Transition transition, string reason)
    {
        if (transition > PendingTransition)
        {
            PendingTransition = transition;
            TransitionReason = reason;
        }
    }

    public void ClearTransition() => PendingTransition = Transition.None;

    public void Pass(Failpoint failpoint)
    {
        if (Options.EmitFailpoints)
        {
            Emit(new QuorumEffect.Passed(failpoint));
        }
    }

    public void Drop(DropReason reason) => _drops[(int)reason]++;

    public long Drops(DropReason reason) => _drops[(int)reason];

    public byte[] EncodeNumber(ulong number) => Codec.EncodeNumber(number);
}
