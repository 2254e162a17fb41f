using MgrPlatform.Consensus.Messages;

namespace MgrPlatform.Consensus.Paxos;

/// <summary>The peon's side of Paxos: promises proposal numbers, accepts values and applies the leader's commits.</summary>
internal sealed class PaxosPeon(MachineContext context, PaxosLog log, LeaseKeeper lease, LeasePromise promise)
{
    private uint _epoch;
    private int _leader;

    public PaxosPhase Phase { get; private set; }

    public void Start(uint epoch, int leader)
    {
        _epoch = epoch;
        _leader = leader;
        Phase = PaxosPhase.Recovering;
        lease.Reset();
        ResetLeaseTimeout();
    }

    public void Stop() => Phase = PaxosPhase.Inactive;

    public void OnMessage(PaxosMessage message)
    {
        switch (message.Operation)
        {
            case PaxosOperation.Collect:
                OnCollect(message);
                break;
            case PaxosOperation.Begin:
                OnBegin(message);
                break;
            case PaxosOperation.Commit:
                OnCommit(message);
                break;
            case PaxosOperation.Lease:
                OnLease(message);
                break;
            case PaxosOperation.Last or PaxosOperation.Accept or PaxosOperation.LeaseAck:
                context.Drop(DropReason.WrongRole);
                break;
            default:
                context.Drop(DropReason.UnknownOperation);
                break;
        }
    }

    private void OnCollect(PaxosMessage collect)
    {
        if (collect.FirstCommitted > log.Last + 1)
        {
            context.RequestTransition(Transition.Bootstrap, "the leader has trimmed versions that this monitor needs");
            return;
        }

        Phase = PaxosPhase.Recovering;
        lease.Grant(TimeSpan.Zero);
        ResetLeaseTimeout();
        if (collect.Pn > log.AcceptedPn)
        {
            log.Promise(collect.Pn, () =>
            {
                context.Pass(Failpoint.Paxos2LastPromised);
                ReplyToCollect(collect);
            });
        }
        else
        {
            ReplyToCollect(collect); // The reply carries the promised number, which a leader with a lower one must exceed.
        }
    }

    private void ReplyToCollect(PaxosMessage collect) => promise.AfterHold(log.IfPnUnchanged(() => SendLast(collect)));

    private PaxosMessage Reply(PaxosOperation operation, PaxosMessage request) =>
        log.Message(_epoch, operation) with { Lease = request.Sent, LeaseLength = promise.Make(promise.WantedLength) };

    private void SendLast(PaxosMessage collect)
    {
        var values = log.Values(collect.LastCommitted + 1, log.Last);
        var last = Reply(PaxosOperation.Last, collect);
        if (log.Pending is { } pending && collect.LastCommitted <= log.Last)
        {
            values[pending.Version] = pending.Bytes;
            last = last with { UncommittedPn = pending.Pn };
        }

        context.Send(_leader, last with { Values = values });
    }

    private void OnBegin(PaxosMessage begin)
    {
        if (begin.Pn != log.AcceptedPn)
        {
            OnUnexpectedPn(begin.Pn < log.AcceptedPn);
            return;
        }

        if (begin.LastCommitted == log.Last + 1 && log.Pending is { } pending && pending.Pn == begin.Pn)
        {
            // A begin for the next version implies that the pending one was committed. The leader skipped its commit message, or it
            // was lost.
            context.Emit(log.CommitPending());
        }

        if (begin.LastCommitted != log.Last)
        {
            context.RequestTransition(Transition.Bootstrap, "the leader proposed a version out of sequence");
            return;
        }

        if (!begin.Values.TryGetValue(log.Last + 1, out var bytes) || !context.Codec.TryDecode(bytes, out var transaction))
        {
            context.Drop(DropReason.Malformed);
            return;
        }

        // Give up the lease. From now on the leader may commit the value without this peon's knowledge, so reads could be stale.
        lease.Grant(TimeSpan.Zero);
        Phase = PaxosPhase.Updating;
        ResetLeaseTimeout();
        log.Accept(bytes, transaction, () =>
        {
            context.Pass(Failpoint.Paxos5BeginAccepted);
            // Identify the version by the begin, not by the current log. Otherwise the reply to a repeated begin could be mistaken
            // for an accept of the following version.
            context.Send(_leader, Reply(PaxosOperation.Accept, begin) with
            {
                LastCommitted = begin.LastCommitted,
                UncommittedPn = bytes.Length >= context.Options.LargeValueSize ? begin.Pn : 0,
            });
        });
    }

    private void OnCommit(PaxosMessage commit)
    {
        var values = commit.Values;
        if (values.Count == 0 && log.Pending is { } pending && pending.Pn == commit.Pn && pending.Version == commit.LastCommitted)
        {
            // A leader proposes only one value per version and proposal number, so the pending value is the one that the commit
            // omits.
            values = new Dictionary<ulong, byte[]> { [pending.Version] = pending.Bytes };
        }

        var committed = log.StoreState(values, commit.LastCommitted);
        if (committed is null)
        {
            context.Drop(DropReason.Malformed);
            return;
        }

        context.Pass(Failpoint.Paxos9CommitStored);
        foreach (var version in committed)
        {
            context.Emit(version);
        }

        if (commit.LastCommitted > log.Last)
        {
            context.RequestTransition(Transition.Bootstrap, "a commit message was lost");
            return;
        }

        ResetLeaseTimeout();
        if (commit.Pn == log.AcceptedPn && commit.LastCommitted == log.Last && Phase == PaxosPhase.Updating && log.Pending is null)
        {
            BecomeReadable(commit.Lease);
        }
    }

    private void OnLease(PaxosMessage grant)
    {
        if (grant.LastCommitted > log.Last)
        {
            context.RequestTransition(Transition.Bootstrap, "the leader has commits that this monitor lacks");
            return;
        }

        if (grant.Pn != log.AcceptedPn)
        {
            OnUnexpectedPn(grant.Pn < log.AcceptedPn);
            return;
        }

        // Ignore a lease that was granted before the latest begin, because that begin revoked it.
        if (grant.LastCommitted < log.Last || Phase == PaxosPhase.Updating)
        {
            context.Drop(DropReason.StalePn);
            return;
        }

        ResetLeaseTimeout();
        context.Send(_leader, Reply(PaxosOperation.LeaseAck, grant));
        BecomeReadable(grant.Lease);
    }

    private void BecomeReadable(TimeSpan end)
    {
        Phase = PaxosPhase.Active;
        lease.Grant(end);
        if (lease.IsValid(context.Now))
        {
            context.Emit(new QuorumEffect.ReadinessChanged());
        }
    }

    private void OnUnexpectedPn(bool isOld)
    {
        if (isOld)
        {
            context.Drop(DropReason.StalePn);
        }
        else
        {
            context.RequestTransition(Transition.Bootstrap, "the leader used an unexpected proposal number");
        }
    }

    private void ResetLeaseTimeout() => context.SetPeerTimeout(QuorumTimer.LeaseTimeout, context.Options.LeaseAckTimeout);
}
