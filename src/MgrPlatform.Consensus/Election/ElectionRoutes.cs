using MgrPlatform.Consensus.Members;
using MgrPlatform.Consensus.Messages;
using MgrPlatform.Consensus.Paxos;
using MgrPlatform.Consensus.Probing;

namespace MgrPlatform.Consensus.Election;

/// <summary>
/// Validates election messages and dispatches them according to the member's role. <see cref="Elector"/> handles only the election
/// in progress.
/// </summary>
internal sealed class ElectionRoutes(
    MachineContext context,
    Elector elector,
    Membership membership,
    Prober prober,
    LeaseHolders holders,
    QuorumMachine machine)
{
    private readonly Admission _admission = new(context);
    private readonly Succession _succession = new(context, elector.Order);
    private readonly DiskEviction _eviction = new(context);
    private uint _latestSeenEpoch;

    public void Start()
    {
        elector.Start();
        machine.Announce(context.TransitionReason);
        WinIf(elector.TryWin());
    }

    /// <summary>
    /// Notifies the quorum that this member is leaving. The caller must leave its role in the same step, because the others assume
    /// that its lease has ended.
    /// </summary>
    public void AnnounceStepDown()
    {
        var message = elector.Message(ElectionOperation.StepDown);
        foreach (var member in machine.Quorum.Where(rank => rank != context.Rank))
        {
            context.Send(member, message);
        }
    }

    public void OnQuorumFormed()
    {
        elector.Saved.Clear();
        _admission.OnQuorumFormed(machine.Quorum);
        _eviction.OnQuorumFormed(machine.Quorum);
        _succession.OnQuorumFormed(machine.Role == QuorumRole.Leader);
    }

    /// <summary>Whether this member leads a quorum that the outsider with this rank may not join yet.</summary>
    public bool KeepsOut(int rank) => machine.Role == QuorumRole.Leader && rank != QuorumMap.NoRank && !_admission.MayJoin(rank);

    /// <summary>
    /// Whether this probing member should vote for the candidate without having found a majority itself. The candidate may be the only
    /// member that it can reach. A member with an empty store must hear from a majority, to be sure that the cluster is new.
    /// </summary>
    public bool IsAskedToVoteBy(int rank) => membership.IsTrusted && elector.Saved.HasFrom(rank) && !context.Links.IsInMinority(rank);

    public void YieldToBetterLeader()
    {
        if (machine.Role == QuorumRole.Leader && _succession.TakeSuccessor(machine.Quorum) is { } rank)
        {
            context.RequestTransition(Transition.Elect, $"mon.{context.Map.Members[rank].Name} is now a better leader");
        }
    }

    public void OnTimer(QuorumTimer timer)
    {
        if (machine.Role != QuorumRole.Electing)
        {
            return;
        }

        if (timer == QuorumTimer.Settle)
        {
            WinIf(elector.OnSettled());
        }
        else if (elector.OnTimeout())
        {
            machine.BecomeLeader();
        }
        else
        {
            // Ceph starts the next election immediately. Probing first costs a round trip, but it keeps an isolated member from
            // raising its epoch without limit.
            context.FailRound(timer, "the election timed out");
        }
    }

    public void OnUnreachable(int rank)
    {
        if (elector.HasVotedFor(rank) && rank != context.Rank)
        {
            context.RequestTransition(Transition.Bootstrap, "the candidate is unreachable");
            return;
        }

        elector.Reconsider();
        WinIf(elector.TryWin());
    }

    public void TestFailingDisk()
    {
        if (context.Disks.NeedsTest)
        {
            elector.RewriteEpoch();
        }
    }

    /// <summary>Continues without a member whose sync has exceeded its limit, if the others are a majority.</summary>
    public void OnSyncOverdue(int rank)
    {
        var reason = $"the disk of mon.{context.Map.Members[rank].Name} is too slow";
        if (machine.Role == QuorumRole.Electing && elector.HasVotedFor(rank) && elector.Order.HasBetterCandidate(rank))
        {
            context.RequestTransition(Transition.Bootstrap, reason);
        }
        else if (machine.Role == QuorumRole.Electing)
        {
            elector.Reconsider();
            WinIf(elector.TryWin());
        }
        else if (machine.Quorum.Contains(rank) && _eviction.IsWorthAnElection(rank, machine.Quorum, machine.Leader))
        {
            context.RequestTransition(Transition.Elect, reason);
        }
    }

    public void OnLinkReport(int rank)
    {
        if (ShowsLaterQuorum(rank))
        {
            context.RequestTransition(Transition.Bootstrap, "a quorum has formed without this monitor");
            return;
        }

        if (machine.Role != QuorumRole.Electing)
        {
            return;
        }

        if (elector.HasVotedFor(rank) && (context.Links.IsInMinority(rank) || !context.Links.IsLinked(rank)))
        {
            context.RequestTransition(Transition.Bootstrap, "the candidate has lost links that it needs");
            return;
        }

        elector.Reconsider();
        WinIf(elector.TryWin());
    }

    public void OnElection(string address, int from, ElectionMessage message)
    {
        if (message.Fsid != context.Identity.Fsid)
        {
            context.Drop(DropReason.WrongCluster);
            return;
        }

        if (message.Map is { } map && map.Epoch > context.Map.Epoch && machine.Role != QuorumRole.Synchronizing)
        {
            membership.Adopt(map);
            context.RequestTransition(Transition.Bootstrap, "an election message carried a newer monmap");
            return;
        }

        if (from == QuorumMap.NoRank || from == context.Rank || context.Rank == QuorumMap.NoRank)
        {
            context.Drop(DropReason.NotInMap);
            return;
        }

        if (message.Map is { } older && older.Epoch < context.Map.Epoch)
        {
            machine.SendProbe(address, ProbeOperation.Reply); // The reply carries the newer monmap.
            return;
        }

        switch (message.Operation)
        {
            case ElectionOperation.Propose or ElectionOperation.Ack when Lacks(message.Traits):
                context.Send(from, elector.Message(ElectionOperation.Nak));
                break;
            case ElectionOperation.Propose:
                OnPropose(address, from, message);
                break;
            case ElectionOperation.Ack:
                OnAck(from, message);
                break;
            case ElectionOperation.Victory:
                OnVictory(from, message);
                break;
            case ElectionOperation.Nak:
                machine.Exit(
                    ExitReason.Incompatible,
                    $"{context.NameOf(address)} refused this monitor: it lacks features that the quorum requires; upgrade it");
                break;
            case ElectionOperation.StepDown:
                OnStepDown(address, from, message);
                break;
            default:
                context.Drop(DropReason.UnknownOperation);
                break;
        }
    }

    /// <summary>
    /// Whether the peer is in a later quorum that lacks this member. No other message tells a voter that its candidate has joined
    /// another leader. Each epoch counts once, because the peers keep showing it while this member asks to join.
    /// </summary>
    private bool ShowsLaterQuorum(int rank)
    {
        if (context.Links.ReportOf(rank)?.Quorum is not { } quorum || quorum.Epoch <= Math.Max(_latestSeenEpoch, elector.Epoch))
        {
            return false;
        }

        _latestSeenEpoch = quorum.Epoch;
        return !quorum.Ranks.Contains(context.Rank) && machine.Role != QuorumRole.Synchronizing;
    }

    private void OnPropose(string address, int from, ElectionMessage propose)
    {
        if (propose.Epoch % 2 == 0)
        {
            context.Drop(DropReason.Malformed);
            return;
        }

        if (!context.Links.IsLinked(from))
        {
            context.Drop(DropReason.NotAdmitted); // The candidate would never receive a vote.
            return;
        }

        elector.Order.Note(from, propose.Epoch, propose.Silent.Count);
        if (machine.Role == QuorumRole.Probing)
        {
            elector.Saved.Save(from, propose.Epoch);
            if (IsAskedToVoteBy(from))
            {
                machine.SendProbe(address, ProbeOperation.Probe); // The reply shows whether this member must sync before it votes.
            }

            return;
        }

        if (machine.Role == QuorumRole.Synchronizing)
        {
            context.Drop(DropReason.WrongRole);
            return;
        }

        if (!membership.IsTrusted && !prober.IsKnownNew(address))
        {
            // An empty member may have lost its store and its promises with it. It may vote only for a candidate that is also known
            // to be new, as in a new cluster.
            context.Drop(DropReason.WrongRole);
            return;
        }

        if (machine.IsInQuorum && !machine.Quorum.Contains(from))
        {
            OnOutsiderProposal(from, propose.Epoch);
            return;
        }

        if (propose.Epoch < elector.Epoch)
        {
            context.Drop(DropReason.WrongEpoch);
            elector.ResendProposal(from);
            return;
        }

        if (propose.Epoch > elector.Epoch)
        {
            machine.BecomeElecting();
            elector.MoveTo(propose.Epoch);
            machine.Announce($"{context.NameOf(address)} has called an election");
            elector.Saved.Take(propose.Epoch).ForEach(elector.OnProposed);
        }

        elector.OnProposed(from);
        WinIf(elector.TryWin());
    }

    /// <summary>
    /// Only the leader gives up a working quorum for an outsider. If peons did, an outsider that cannot reach the leader would cause
    /// one election after another without ever joining.
    /// </summary>
    private void OnOutsiderProposal(int from, uint epoch)
    {
        if (machine.Role == QuorumRole.Peon)
        {
            elector.Saved.Save(from, epoch); // The leader's call for this election may still be on its way.
        }
        else if (_admission.TryAdmit(from))
        {
            // The peons ignore the outsider's election, so the leader starts its own instead of voting in that one.
            elector.Supersede(epoch);
            context.RequestTransition(Transition.Elect, $"mon.{context.Map.Members[from].Name} wants to join");
        }
    }

    private void OnAck(int from, ElectionMessage ack)
    {
        if (machine.Role == QuorumRole.Leader && ack.Epoch + 1 == elector.Epoch && !machine.Quorum.Contains(from))
        {
            if (!context.Disks.IsFailing(from))
            {
                context.Rounds.BackOff(QuorumTimer.Settle);
                context.Rounds.BackOff(QuorumTimer.Election);
            }

            if (_admission.TryAdmit(from))
            {
                context.RequestTransition(Transition.Elect, $"the vote of mon.{context.Map.Members[from].Name} came late");
            }
        }
        else if (machine.Role != QuorumRole.Electing || ack.Epoch != elector.Epoch)
        {
            context.Drop(DropReason.WrongEpoch);
        }
        else
        {
            WinIf(elector.OnAcked(from, ack.Traits));
        }
    }

    private void OnVictory(int from, ElectionMessage victory)
    {
        if (machine.Role == QuorumRole.Electing
            && victory.Quorum.All(rank => rank >= 0 && rank < context.Map.Members.Count)
            && elector.OnVictory(from, victory.Epoch, victory.Quorum))
        {
            machine.BecomePeon(from, victory);
        }
        else
        {
            context.Drop(DropReason.WrongEpoch);
        }
    }

    private void OnStepDown(string address, int from, ElectionMessage stepDown)
    {
        // Record the released lease in any role. Another member may have received the step-down first and already started an
        // election.
        holders.OnLeaseReleased(address, stepDown.Epoch);
        if (machine.Role == QuorumRole.Electing && stepDown.Epoch + 1 == elector.Epoch)
        {
            context.Peers.MarkLost(address);
            OnUnreachable(from);
            return;
        }

        if (!machine.IsInQuorum || stepDown.Epoch != elector.Epoch || !machine.Quorum.Contains(from))
        {
            context.Drop(DropReason.WrongEpoch);
            return;
        }

        context.Peers.MarkLost(address);
        if (from == machine.Leader || machine.Role == QuorumRole.Leader)
        {
            context.RequestTransition(Transition.Elect, $"{context.NameOf(address)} stops");
        }
    }

    private bool Lacks(MemberTraits traits) =>
        ((context.Options.RequiredMonFeatures | context.Map.RequiredMonFeatures) & ~traits.MonFeatures) != 0
            || traits.Release < context.Options.MinRelease;

    private void WinIf(bool isWon)
    {
        if (isWon)
        {
            machine.BecomeLeader();
        }
    }
}
