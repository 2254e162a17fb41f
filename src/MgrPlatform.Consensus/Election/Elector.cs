using MgrPlatform.Consensus.Members;
using MgrPlatform.Consensus.Messages;
using MgrPlatform.Consensus.Store;
using MgrPlatform.Consensus.Timing;

namespace MgrPlatform.Consensus.Election;

/// <summary>
/// Elects the best candidate in <see cref="Order"/> that a majority can reach. The epoch is odd during an election and even for an
/// established quorum. Unlike in Ceph, a member votes only once per epoch, so an even epoch has at most one leader. Because it
/// cannot change its vote, a member first waits briefly for a better candidate.
/// </summary>
internal sealed class Elector(MachineContext context)
{
    // These keep the timeouts in order on slow hardware: a voter decides before the candidate stops waiting for votes, and the
    // candidate stops waiting before the election times out.
    private const int VoterSettleSteps = RoundTimeouts.MaxSteps / 2;
    private const int CandidateSettleSteps = RoundTimeouts.MaxSteps - 1;

    private readonly SortedDictionary<int, MemberTraits> _acks = []; // Empty unless this member is a candidate.
    private uint _lowestNextEpoch;
    private int? _vote;
    private int? _deferredVote;
    private bool _isVoteStored;

    public CandidateOrder Order { get; } = new(context);

    public SavedProposals Saved { get; } = new(context);

    public uint Epoch { get; private set; }

    /// <summary>The quorum that this member belongs to, or that it is about to declare.</summary>
    public IReadOnlyList<int> Quorum { get; private set; } = [];

    /// <summary>The traits that each quorum member reported, by rank. Empty unless this member is the leader.</summary>
    public IReadOnlyDictionary<int, MemberTraits> Metadata { get; private set; } = new Dictionary<int, MemberTraits>();

    /// <summary>The features and the release that the whole quorum has, with this leader's metadata.</summary>
    public MemberTraits CommonTraits => new(
        Metadata.Values.Aggregate(ulong.MaxValue, static (common, member) => common & member.Features),
        Metadata.Values.Aggregate(ulong.MaxValue, static (common, member) => common & member.MonFeatures),
        Metadata.Values.Min(static member => member.Release),
        context.Identity.Traits.Metadata);

    private bool IsElecting => Epoch % 2 == 1;

    private bool IsCandidate => _acks.Count > 0;

    public void Load() => Epoch = (uint)context.Store.GetNumber(StoreKeys.Monitor, StoreKeys.ElectionEpoch);

    /// <summary>Clears the state of the current election. Proposals that arrived during probing are kept for the next one.</summary>
    public void Reset()
    {
        _acks.Clear();
        _vote = null;
        _deferredVote = null;
        _isVoteStored = false;
        Quorum = [];
        Metadata = new Dictionary<int, MemberTraits>();
    }

    /// <summary>Makes the next election that this member starts supersede the one with this odd epoch.</summary>
    public void Supersede(uint epoch) => _lowestNextEpoch = epoch + 2;

    /// <summary>Starts a new election, or joins one that started while this member was probing.</summary>
    public void Start()
    {
        Reset();
        var next = IsElecting ? Epoch + 2 : Epoch + 1;
        Epoch = Math.Max(next, Math.Max(_lowestNextEpoch, Saved.HighestEpoch));
        var proposers = Saved.Take(Epoch).Where(rank => !context.Links.IsInMinority(rank));
        Order.Begin(Epoch);
        var best = Order.Best([context.Rank, .. proposers]);
        if (best == context.Rank)
        {
            BecomeCandidate();
            return;
        }

        context.SetPeerTimeout(QuorumTimer.Election, context.Options.ElectionTimeout);
        Consider(best);
    }

    /// <summary>Wins without an election. Used when this is the only member of the monmap.</summary>
    public void WinAlone()
    {
        Reset();
        Epoch = IsElecting ? Epoch + 1 : Epoch + 2;
        Quorum = [context.Rank];
        Metadata = new SortedDictionary<int, MemberTraits> { [context.Rank] = context.Identity.Traits };
        context.Write(EpochWrite());
    }

    /// <summary>Joins an election that another member started. The machine must already have left its quorum.</summary>
    public void MoveTo(uint epoch)
    {
        Reset();
        Epoch = epoch;
        Order.Begin(epoch);
        context.SetPeerTimeout(QuorumTimer.Election, context.Options.ElectionTimeout);
    }

    /// <summary>Handles another member's proposal for the current epoch.</summary>
    public void OnProposed(int from)
    {
        if (_vote is { } vote && vote != context.Rank)
        {
            if (vote == from && _isVoteStored)
            {
                SendAck(from, Epoch); // The candidate proposed again, so it has not received the vote.
            }

            return;
        }

        if (Order.IsBefore(context.Rank, from))
        {
            if (!IsCandidate)
            {
                BecomeCandidate();
            }
            else if (!_acks.ContainsKey(from) && _isVoteStored)
            {
                context.Send(from, Message(ElectionOperation.Propose));
            }

            return;
        }

        Consider(from);
    }

    /// <summary>Records a vote. Returns true if it wins the election; the caller must then take the leader role.</summary>
    public bool OnAcked(int from, MemberTraits traits)
    {
        if (!IsCandidate || !IsElecting)
        {
            context.Drop(DropReason.WrongRole);
            return false;
        }

        _acks[from] = traits;
        return TryWin();
    }

    /// <summary>
    /// Accepts a victory and returns true if it comes from the candidate that this member voted for in the current election.
    /// </summary>
    public bool OnVictory(int from, uint epoch, IReadOnlyList<int> quorum)
    {
        if (!IsElecting || epoch != Epoch + 1 || _vote != from || !quorum.Contains(context.Rank))
        {
            return false;
        }

        Reset();
        Epoch = epoch;
        Quorum = [.. quorum];
        context.Write(EpochWrite());
        return true;
    }

    /// <summary>
    /// Called when the settle timeout expires. Wins if a majority has voted, or else casts a deferred vote. Returns true if the
    /// election is won.
    /// </summary>
    public bool OnSettled()
    {
        if (!IsElecting)
        {
            return false;
        }

        if (IsCandidate && _acks.Count >= context.Map.Majority)
        {
            DeclareVictory();
            return true;
        }

        if (_deferredVote is { } deferred && (_vote is null || _vote == context.Rank))
        {
            Vote(deferred);
        }

        return false;
    }

    /// <summary>Called when the election times out. Wins and returns true if a majority has voted for this member.</summary>
    public bool OnTimeout() => IsElecting && IsCandidate && _acks.Count >= context.Map.Majority && Win();

    /// <summary>Wins and returns true if a majority, including every reachable member with a working disk, has voted.</summary>
    public bool TryWin()
    {
        if (!IsElecting || !IsCandidate || _acks.Count < context.Map.Majority)
        {
            return false;
        }

        for (var rank = 0; rank < context.Map.Members.Count; rank++)
        {
            if (!_acks.ContainsKey(rank) && context.Links.IsLinked(rank) && !context.Disks.IsFailing(rank))
            {
                return false;
            }
        }

        return Win();
    }

    /// <summary>Whether this member voted for the given rank in the current election.</summary>
    public bool HasVotedFor(int rank) => IsElecting && _vote == rank;

    /// <summary>
    /// Re-evaluates a deferred vote, because the better candidate that this member was waiting for may have become unreachable.
    /// </summary>
    public void Reconsider()
    {
        if (IsElecting && _deferredVote is { } deferred)
        {
            Consider(deferred);
        }
    }

    /// <summary>
    /// Proposes again to a member that is alive but has not voted. A proposal is lost before the two have exchanged probes,
    /// and the member would then stay outside the quorum until its election times out.
    /// </summary>
    public void ResendProposal(int from)
    {
        if (IsElecting && IsCandidate && _isVoteStored && !_acks.ContainsKey(from))
        {
            context.Send(from, Message(ElectionOperation.Propose));
        }
    }

    /// <summary>Causes a sync, without changing the content of the store.</summary>
    public void RewriteEpoch() => context.WriteDurably(EpochWrite());

    public ElectionMessage Message(ElectionOperation operation) => new()
    {
        Operation = operation,
        Fsid = context.Identity.Fsid,
        Epoch = Epoch,
        Map = context.Map,
        Traits = context.Identity.Traits,
        Silent = Order.Silent,
    };

    private bool Win()
    {
        DeclareVictory();
        return true;
    }

    private void BecomeCandidate()
    {
        _vote = context.Rank;
        _acks[context.Rank] = context.Identity.Traits;
        context.SetPeerTimeout(QuorumTimer.Election, context.Options.ElectionTimeout);
        context.SetPeerTimeout(QuorumTimer.Settle, context.Options.SettleTime, CandidateSettleSteps);
        context.WriteDurably(EpochWrite(), Propose);
    }

    private void Propose()
    {
        if (!IsCandidate)
        {
            return; // This member voted for a better candidate while the write was in progress.
        }

        _isVoteStored = true;

        for (var rank = 0; rank < context.Map.Members.Count; rank++)
        {
            if (rank != context.Rank)
            {
                context.Send(rank, Message(ElectionOperation.Propose));
            }
        }
    }

    /// <summary>
    /// Handles the proposal of a better candidate. A vote cannot be changed, so it is deferred briefly if an even better candidate
    /// is reachable.
    /// </summary>
    private void Consider(int from)
    {
        // A vote for a candidate that cannot win might be the one that another candidate lacks.
        if ((_vote is { } vote && vote != context.Rank) || context.Links.IsInMinority(from))
        {
            return;
        }

        if (!Order.HasBetterCandidate(from))
        {
            Vote(from);
            return;
        }

        // Every ping can lead here, so a timer that restarted each time might never expire.
        var isWaiting = IsCandidate || _deferredVote is not null;
        _deferredVote = Order.Best([_deferredVote ?? from, from]);
        if (!isWaiting)
        {
            context.SetPeerTimeout(QuorumTimer.Settle, context.Options.SettleTime / 2, VoterSettleSteps);
        }
    }

    private void Vote(int candidate)
    {
        // A member can safely withdraw its vote for itself, because no other member counts it. A vote that was sent must never
        // change.
        _acks.Clear();
        _deferredVote = null;
        _vote = candidate;
        _isVoteStored = false;
        context.CancelTimer(QuorumTimer.Settle);
        context.SetPeerTimeout(QuorumTimer.Election, context.Options.ElectionTimeout * 1.2);
        var epoch = Epoch;
        context.WriteDurably(EpochWrite(), () => SendAck(candidate, epoch));
    }

    private void SendAck(int candidate, uint epoch)
    {
        if (Epoch == epoch && _vote == candidate)
        {
            _isVoteStored = true;
            context.Send(candidate, Message(ElectionOperation.Ack));
        }
    }

    private void DeclareVictory()
    {
        Quorum = context.Disks.WithoutSpares(_acks.Keys);
        Metadata = new SortedDictionary<int, MemberTraits>(Quorum.ToDictionary(static rank => rank, rank => _acks[rank]));
        _acks.Clear();
        _vote = null;
        _deferredVote = null;
        Epoch++;

        // This write need not be durable: no other member can win this epoch, and after a crash the next election starts above it.
        context.Write(EpochWrite());
    }

    /// <summary>The epoch is written even if it is unchanged, so that a member whose store fails cannot propose or vote.</summary>
    private StoreTransaction EpochWrite() =>
        new([new StoreOperation(StoreOperationKind.Put, StoreKeys.Monitor, StoreKeys.ElectionEpoch, context.EncodeNumber(Epoch))]);
}
