using MgrPlatform.Consensus.Messages;
using MgrPlatform.Consensus.Store;

namespace MgrPlatform.Consensus.Paxos;

/// <summary>
/// The leader's side of Paxos. It first collects the values that the quorum has accepted and completes any unfinished round. It
/// then runs one round at a time, each with all queued proposals, and grants leases between rounds.
/// A value commits when a majority has accepted it and no peon can still serve stale reads, so every peon that holds a lease must
/// accept it. During a burst of proposals the leader withholds leases, and a commit waits only for the fastest majority. The other
/// peons may lag by at most one version. A round that has used up much of the lease is followed by a <see cref="ReadTurn"/>.
/// </summary>
internal sealed class PaxosLeader(MachineContext context, PaxosLog log, LeaseKeeper lease, LeasePromise promise, ProposalQueue proposals)
{
    private readonly LeaseSender _leases = new(context, log, lease);
    private readonly ReadTurn _readTurn = new(context, lease);
    private readonly HashSet<int> _replied = []; // Members that have replied to the current collect or begin.
    private readonly HashSet<int> _behind = [];  // Members that have not accepted the last committed value.
    private readonly Dictionary<int, ulong> _peerLast = [];
    private readonly List<PendingValue> _uncommitted = [];
    private uint _epoch;
    private IReadOnlyList<int> _quorum = [];
    private IReadOnlyList<int> _peons = [];
    private PendingValue? _previous;
    private TimeSpan _roundStartedAt;
    private TimeSpan _committed;

    public PaxosPhase Phase { get; private set; }

    /// <summary>Until this time, a member outside the quorum may hold a lease from the previous quorum.</summary>
    public TimeSpan OldLeaseEnd { get; private set; }

    public bool IsWaitingForOldLease => context.Now < OldLeaseEnd;

    public void Start(uint epoch, IReadOnlyList<int> quorum, TimeSpan oldLeaseEnd)
    {
        _epoch = epoch;
        _quorum = quorum;
        _peons = [.. quorum.Where(rank => rank != context.Rank)];
        OldLeaseEnd = oldLeaseEnd;
        _behind.Clear();
        _leases.Start(epoch, _peons);
        lease.Lead(_peons);
        Collect(0);
    }

    public void Stop()
    {
        Phase = PaxosPhase.Inactive;
        _previous = null;
        _uncommitted.Clear();
        _replied.Clear();
        _readTurn.Close();
    }

    public void OnMessage(int from, PaxosMessage message)
    {
        if (message.Operation is PaxosOperation.Last or PaxosOperation.Accept or PaxosOperation.LeaseAck
            && !lease.RecordPromise(from, message.Lease, message.Sent, message.LeaseLength))
        {
            context.Drop(DropReason.Malformed);
            return;
        }

        switch (message.Operation)
        {
            case PaxosOperation.Last:
                OnLast(from, message);
                break;
            case PaxosOperation.Accept:
                OnAccept(from, message);
                break;
            case PaxosOperation.LeaseAck:
                OnLeaseAck(from);
                break;
            case PaxosOperation.Collect or PaxosOperation.Begin or PaxosOperation.Commit or PaxosOperation.Lease:
                context.Drop(DropReason.WrongRole);
                break;
            default:
                context.Drop(DropReason.UnknownOperation);
                break;
        }
    }

    public void Propose(QuorumInput.Proposed proposal)
    {
        proposals.Add(proposal);
        BeginNext();
    }

    /// <summary>Handles the expiry of the previous quorum's lease, a due lease renewal, or the end of a burst of commits.</summary>
    public void OnTimer(QuorumTimer timer)
    {
        if (timer == QuorumTimer.OldLease)
        {
            BeginNext();
            context.Emit(new QuorumEffect.ReadinessChanged());
        }
        else if (timer == QuorumTimer.LeaseRenew && Phase == PaxosPhase.Active)
        {
            _leases.Renew();
        }
        else if (timer == QuorumTimer.LeaseGrant && Phase == PaxosPhase.Active)
        {
            _leases.SendLeases();
        }
    }

    private void Collect(ulong floor)
    {
        Phase = PaxosPhase.Recovering;
        _replied.Clear();
        _peerLast.Clear();
        _uncommitted.Clear();
        _previous = null;
        log.ChoosePn(floor, SendCollect);
        context.Pass(Failpoint.Paxos1CollectChosen);
        if (_peons.Count > 0)
        {
            context.SetPeerTimeout(QuorumTimer.AcceptTimeout, context.Options.AcceptTimeout);
        }
    }

    private void SendCollect()
    {
        foreach (var peon in _peons)
        {
            context.Send(peon, log.Message(_epoch, PaxosOperation.Collect));
        }

        promise.AfterHold(log.IfPnUnchanged(() => FinishCollect(context.Rank)));
    }

    private void OnLast(int from, PaxosMessage last)
    {
        if (Phase != PaxosPhase.Recovering || last.Pn < log.AcceptedPn)
        {
            context.Drop(DropReason.StalePn);
            return;
        }

        if (last.FirstCommitted > log.Last + 1)
        {
            context.RequestTransition(Transition.Bootstrap, "a peon has trimmed versions that this monitor needs");
            return;
        }

        if (log.StoreState(last.Values, last.LastCommitted) is not { } committed)
        {
            context.Drop(DropReason.Malformed);
            return;
        }

        foreach (var version in committed)
        {
            context.Emit(version);
        }

        if (log.Last < last.LastCommitted)
        {
            context.RequestTransition(Transition.Bootstrap, "a peon did not send all missing versions");
            return;
        }

        _peerLast[from] = last.LastCommitted;
        if (!ShareState())
        {
            return;
        }

        if (last.Pn > log.AcceptedPn)
        {
            Collect(last.Pn);
            return;
        }

        if (last.UncommittedPn > 0 && last.Values.TryGetValue(last.LastCommitted + 1, out var bytes))
        {
            if (!context.Codec.TryDecode(bytes, out var transaction))
            {
                context.Drop(DropReason.Malformed);
                return;
            }

            _uncommitted.Add(new PendingValue(last.LastCommitted + 1, last.UncommittedPn, bytes, transaction));
        }

        FinishCollect(from);
    }

    /// <summary>Sends missing versions to each peon that has replied. Returns false if a peon needs trimmed versions.</summary>
    private bool ShareState()
    {
        foreach (var (peon, peerLast) in _peerLast.ToList())
        {
            if (log.First > 1 && peerLast + 1 < log.First)
            {
                context.RequestTransition(Transition.Bootstrap, "a peon needs versions that this monitor has trimmed");
                return false;
            }

            if (peerLast < log.Last)
            {
                context.Send(peon, log.Message(_epoch, PaxosOperation.Commit) with { Values = log.Values(peerLast + 1, log.Last) });
                _peerLast[peon] = log.Last;
            }
        }

        return true;
    }

    private void FinishCollect(int rank)
    {
        _replied.Add(rank);
        if (_replied.Count < _quorum.Count)
        {
            return;
        }

        context.CancelTimer(QuorumTimer.AcceptTimeout);
        if (log.Pending is { } own)
        {
            _uncommitted.Add(own);
        }

        _previous = _uncommitted.Where(value => value.Version == log.Last + 1).MaxBy(static value => value.Pn);
        _uncommitted.Clear();
        if (_previous is not null)
        {
            Phase = PaxosPhase.UpdatingPrevious;
            BeginNext();
            return;
        }

        BecomeActive();
    }

    private void BecomeActive()
    {
        Phase = PaxosPhase.Active;
        if (IsWaitingForOldLease && !context.IsSet(QuorumTimer.OldLease))
        {
            context.SetTimer(QuorumTimer.OldLease, OldLeaseEnd - context.Now);
        }

        _leases.Renew();
        context.Emit(new QuorumEffect.ReadinessChanged());
        BeginNext();
    }

    /// <summary>Starts the next round if a value is waiting, no round or read turn is running, and older leases have expired.</summary>
    private void BeginNext()
    {
        var isReady = Phase == PaxosPhase.Active ? proposals.HasWaiting : Phase == PaxosPhase.UpdatingPrevious && _previous is not null;
        if (!isReady || _readTurn.IsOpen)
        {
            return;
        }

        if (IsWaitingForOldLease)
        {
            context.SetTimer(QuorumTimer.OldLease, OldLeaseEnd - context.Now);
            return;
        }

        if (_previous is { } previous)
        {
            _previous = null;
            Begin(previous.Bytes, previous.Transaction);
            return;
        }

        var value = new StoreTransactionBuilder();
        if (log.Last == 0)
        {
            value.Put(StoreKeys.Paxos, StoreKeys.FirstCommitted, context.EncodeNumber(1));
        }

        proposals.TakeInto(value);
        log.AppendTrim(value);
        Phase = PaxosPhase.Updating;
        var transaction = value.Build();
        Begin(context.Codec.Encode(transaction), transaction);
    }

    /// <summary>The leader and the peons write in parallel. The leader counts itself only after its own write completes.</summary>
    private void Begin(byte[] bytes, StoreTransaction transaction)
    {
        _replied.Clear();
        _leases.OnBegin();
        _roundStartedAt = context.Now;
        var version = log.Last + 1;
        log.Accept(bytes, transaction, () =>
        {
            _replied.Add(context.Rank);
            CommitWhenAccepted(version);
        });
        context.Pass(Failpoint.Paxos3BeginWritten);
        if (_peons.Count == 0)
        {
            return;
        }

        var begin = log.Message(_epoch, PaxosOperation.Begin) with { Values = new Dictionary<ulong, byte[]> { [version] = bytes } };
        foreach (var peon in _peons)
        {
            context.Send(peon, begin);
        }

        context.SetPeerTimeout(QuorumTimer.AcceptTimeout, context.Options.AcceptTimeout);
        context.Pass(Failpoint.Paxos4BeginSent);
    }

    private void OnAccept(int from, PaxosMessage accept)
    {
        if (accept.Pn == log.AcceptedPn && accept.LastCommitted + 1 == log.Last && _behind.Remove(from))
        {
            if (Phase == PaxosPhase.Active && _behind.Count == 0)
            {
                context.CancelTimer(QuorumTimer.AcceptTimeout);
            }
        }
        else if (Phase is PaxosPhase.Updating or PaxosPhase.UpdatingPrevious
            && accept.Pn == log.AcceptedPn
            && accept.LastCommitted == log.Last)
        {
            _replied.Add(from);
            _behind.Remove(from);
            _leases.OnAccepted(from, accept.UncommittedPn);
        }
        else
        {
            context.Drop(DropReason.StalePn);
            return;
        }

        CommitWhenAccepted(log.Last + 1);
    }

    private void CommitWhenAccepted(ulong version)
    {
        if (log.Pending?.Version != version || !IsAccepted(log.Pending))
        {
            return;
        }

        if (_replied.Count == _quorum.Count)
        {
            context.CancelTimer(QuorumTimer.AcceptTimeout);
            context.CancelTimer(QuorumTimer.LeaseAckTimeout); // The accepts prove that all peons are alive.
        }

        context.Pass(Failpoint.Paxos6AllAccepted);
        var bytes = log.Pending.Bytes;
        var changesMap = log.Pending.ChangesMap;
        if (changesMap)
        {
            lease.Release();
        }

        var committed = log.CommitPending();
        context.Pass(Failpoint.Paxos7CommitWritten);
        var commit = log.Message(_epoch, PaxosOperation.Commit) with { Values = new Dictionary<ulong, byte[]> { [version] = bytes } };
        var mayRead = _roundStartedAt - _committed >= context.Options.GrantDelay
            || context.Now - _leases.GrantedAt >= context.Options.GrantInterval;
        _committed = context.Now;
        _behind.UnionWith(_peons.Where(peon => !_replied.Contains(peon)));
        _leases.OnCommitted(commit, grants: mayRead);
        context.Emit(committed);
        proposals.Committed(version);
        Phase = PaxosPhase.Active;
        if (changesMap)
        {
            _leases.Renew(); // A new monmap restarts the quorum, but a write to the monmap prefix need not be a new map.
        }
        else if (lease.IsRunningOut && context.Options.GivesReadTurns)
        {
            _readTurn.Open(_quorum.Count);
            OfferReadTurn();
        }
        else
        {
            _leases.ScheduleRenewal();
            if (!mayRead && _peons.Count > 0)
            {
                context.SetTimer(QuorumTimer.LeaseGrant, context.Options.GrantDelay);
            }
        }

        context.Emit(new QuorumEffect.ReadinessChanged());
        BeginNext();
    }

    /// <summary>
    /// Whether the value can be committed. A new value needs a majority that includes the leader, no peon that still holds a lease,
    /// and no peon that has yet to accept the previous value. A monmap change or an earlier leader's value needs the whole quorum.
    /// </summary>
    private bool IsAccepted(PendingValue value) => Phase == PaxosPhase.Updating && !value.ChangesMap
        ? _replied.Contains(context.Rank) && _replied.Count >= context.Map.Majority && _behind.Count == 0 && !_leases.HasReaders
        : _replied.Count == _quorum.Count;

    private void OnLeaseAck(int from)
    {
        var isRenewed = _leases.OnAck(from);
        if (_readTurn.IsAnswered)
        {
            ContinueReadTurn();
        }
        else if (isRenewed)
        {
            if (Phase == PaxosPhase.Active)
            {
                _leases.SendLeases();
            }

            context.Emit(new QuorumEffect.ReadinessChanged());
        }
    }

    private void ContinueReadTurn()
    {
        context.CancelTimer(QuorumTimer.LeaseAckTimeout);
        context.Emit(new QuorumEffect.ReadinessChanged());
        if (!_readTurn.IsComplete)
        {
            OfferReadTurn();
            return;
        }

        _readTurn.Close();
        _leases.SendLeases(); // The offer may have had little time left, and the next renewal is not due yet.
        BeginNext();
    }

    private void OfferReadTurn()
    {
        _readTurn.OnOffered();
        _leases.Renew(grantsFollow: false);
    }
}
