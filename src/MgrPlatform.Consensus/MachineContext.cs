using MgrPlatform.Consensus.Members;
using MgrPlatform.Consensus.Messages;
using MgrPlatform.Consensus.Probing;
using MgrPlatform.Consensus.Store;
using MgrPlatform.Consensus.Timing;

namespace MgrPlatform.Consensus;

/// <summary>
/// What the parts of the machine share: the step under way, the monmap, the timers, the writes that are not on the disk yet.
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

    public RoundTimeouts Rounds { get; } = new();

    /// <summary>The number of the last write that is known to be on disk.</summary>
    public long LastStored { get; private set; }

    public QuorumMap Map { get; set; } = new(0, [], []);

    public int Rank { get; set; } = QuorumMap.NoRank;

    public TimeSpan Now { get; private set; }

    public Transition Wanted { get; private set; }

    /// <summary>Of the last transition; for people.</summary>
    public string WantedReason { get; private set; } = "";

    public void BeginStep(TimeSpan now, ICollection<QuorumEffect> effects)
    {
        Now = now;
        _effects = effects;
        Store.BeginStep();
    }

    public void Emit(QuorumEffect effect) => _effects.Add(effect);

    /// <summary>For people: <c>mon.a</c>, or the address of who is not in the monmap.</summary>
    public string NameOf(string address) =>
        Map.RankOf(address) is var rank && rank != QuorumMap.NoRank ? $"mon.{Map.Members[rank].Name}" : address;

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

    /// <summary>Writes, and goes on when it is on the disk, unless <see cref="Forget"/> comes between.</summary>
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

    /// <summary>The role that wanted to go on when its writes are on the disk is over. The writes themselves stay.</summary>
    public void Forget() => _waiting.Clear();

    public void SetTimer(QuorumTimer timer, TimeSpan wait)
    {
        _timers[timer] = Now + wait;
        Emit(new QuorumEffect.SetTimer(timer, Now + wait));
    }

    /// <summary>A timer after which others are given up on.</summary>
    public void AwaitOthers(QuorumTimer timer, TimeSpan wait, int steps = RoundTimeouts.MaxSteps) =>
        BeginRound(timer, wait * Math.Max(Peers.TimeoutFactor, Rounds.Backoff(timer)), steps);

    /// <summary>Sets a timer that slow hardware extends by the time of this many syncs or round trips.</summary>
    public void BeginRound(QuorumTimer timer, TimeSpan wait, int steps)
    {
        Rounds.Begin(timer, Now + wait, steps);
        SetTimer(timer, wait);
    }

    /// <summary>Starts over, with a longer timeout for the next round of this kind.</summary>
    public void FailRound(QuorumTimer timer, string reason)
    {
        Rounds.BackOff(timer);
        Want(Transition.Bootstrap, reason);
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

    /// <summary>Whether this wait is really over, and by how much; a driver's late or repeated news is not.</summary>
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
            SetTimer(timer, Durations.Min(extension, Options.PingInterval)); // The latency may fall again.
            return false;
        }

        late = Now - due;
        _timers.Remove(timer);
        return true;
    }

    /// <summary>The role changes when the step is done: never in the middle of it.</summary>
    public void Want(Transition transition, string reason)
    {
        if (transition > Wanted)
        {
            Wanted = transition;
            WantedReason = reason;
        }
    }

    public void WantNothing() => Wanted = Transition.None;

    public void Pass(Failpoint failpoint)
    {
        if (Options.EmitFailpoints)
        {
            Emit(new QuorumEffect.Passed(failpoint));
        }
    }

    public void Drop(DropReason reason) => _drops[(int)reason]++;

    public long Drops(DropReason reason) => _drops[(int)reason];

    public byte[] Number(ulong number) => Codec.EncodeNumber(number);
}
