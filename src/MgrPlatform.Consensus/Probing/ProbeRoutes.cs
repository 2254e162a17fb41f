using MgrPlatform.Consensus.Election;
using MgrPlatform.Consensus.Members;
using MgrPlatform.Consensus.Messages;
using MgrPlatform.Consensus.Paxos;
using MgrPlatform.Consensus.Sync;

namespace MgrPlatform.Consensus.Probing;

/// <summary>
/// Replies to probes, and decides from probe replies whether to adopt a monmap, sync, call an election or keep waiting.
/// </summary>
internal sealed class ProbeRoutes(
    MachineContext context,
    PaxosLog log,
    Membership membership,
    Witness witness,
    Prober prober,
    SyncRequester requester,
    ElectionRoutes elections,
    QuorumMachine machine)
{
    /// <summary>
    /// The highest version that this member has ever had, for a sync request. It is 0 if the member may have lost its store; only a
    /// provider that has every acknowledged value serves such a request.
    /// </summary>
    private ulong HighestVersionEver => membership.IsTrusted || membership.HasJoined ? Math.Max(log.Last, Math.Max(requester.Floor, 1)) : 0;

    public ProbeMessage Message(ProbeOperation operation) => new()
    {
        Operation = operation,
        Fsid = context.Identity.Fsid,
        Name = context.Identity.Name,
        Map = operation == ProbeOperation.Reply ? context.Map : null,
        Quorum = operation == ProbeOperation.Reply ? machine.Quorum : [],
        Leader = machine.Leader,
        HasEverJoined = membership.HasHistory,
        PaxosFirst = log.First,
        PaxosLast = log.Last,
        RequiredFeatures = context.Options.RequiredFeatures,
        Release = context.Identity.Traits.Release,
    };

    public void OnProbe(string from, int rank, ProbeMessage probe)
    {
        if (probe.Fsid != context.Identity.Fsid)
        {
            context.Drop(DropReason.WrongCluster);
            return;
        }

        switch (probe.Operation)
        {
            case ProbeOperation.Probe:
                OnProbeRequest(from, rank, probe);
                break;
            case ProbeOperation.Reply:
                prober.NoteJoined(from, probe.HasEverJoined);
                OnReply(from, probe);
                break;
            case ProbeOperation.MissingFeatures:
                machine.Exit(
                    ExitReason.Incompatible,
                    $"mon.{probe.Name} refused this monitor: it lacks features that the quorum requires; upgrade it");
                break;
            default:
                context.Drop(DropReason.UnknownOperation);
                break;
        }
    }

    private void OnProbeRequest(string from, int rank, ProbeMessage probe)
    {
        if (probe.Release < context.Options.MinRelease)
        {
            context.SendTo(from, Message(ProbeOperation.MissingFeatures));
            return;
        }

        prober.NoteJoined(from, probe.HasEverJoined);
        if (rank == QuorumMap.NoRank)
        {
            prober.AddHint(from);
        }

        if (machine.IsInQuorum && rank != QuorumMap.NoRank && rank != context.Rank && machine.Quorum.Contains(rank))
        {
            // A probing member has left the quorum. It may have lost its store, and then must not copy from and join this quorum.
            context.RequestTransition(Transition.Bootstrap, $"{context.NameOf(from)} has restarted probing");
            context.SendTo(from, Message(ProbeOperation.Reply) with { Quorum = [], Leader = QuorumMap.NoRank });
        }
        else if (machine.IsInQuorum && probe.HasEverJoined && log.Last + 1 < probe.PaxosFirst)
        {
            context.RequestTransition(Transition.Bootstrap, $"{context.NameOf(from)} is too far ahead; a full sync is required");
        }
        else if (elections.KeepsOut(rank))
        {
            // The leader's reply would make the sender call an election in vain. Without it, the sender keeps probing and syncs from peons.
            context.Drop(DropReason.NotAdmitted);
        }
        else if (machine.Role != QuorumRole.Synchronizing && (membership.IsTrusted || !prober.KnowsOfQuorum))
        {
            // To an empty member, a witness presents itself as a quorum, so that the member may sync from it.
            var reply = Message(ProbeOperation.Reply);
            if (!machine.IsInQuorum && !probe.HasEverJoined && witness.CanProvideFor(from))
            {
                reply = reply with { Quorum = [context.Rank], Leader = context.Rank };
            }

            context.SendTo(from, reply);
        }
    }

    private void OnReply(string from, ProbeMessage reply)
    {
        if (machine.Role is not (QuorumRole.Probing or QuorumRole.Electing))
        {
            return; // The reply arrived after probing had finished.
        }

        if (reply.Map is { } map && IsBetter(map, reply.HasEverJoined))
        {
            membership.Adopt(map);
            context.RequestTransition(Transition.Bootstrap, $"{context.NameOf(from)} has a newer monmap");
            return;
        }

        if (machine.IsRemoved)
        {
            OnReplyToRemoved(from, reply);
            return;
        }

        if (machine.Role == QuorumRole.Probing && reply.PaxosFirst <= reply.PaxosLast && !TryStartSync(from, reply))
        {
            SeekQuorum(from, context.Map.RankOf(from), reply);
        }
    }

    /// <summary>
    /// Handles a probe reply after this member was removed from the monmap. It exits only when a majority of the new monmap has
    /// that map, because members with the old map may still need its vote. For example, after a change from two members to one, the
    /// remaining member could not form a quorum under the old map.
    /// </summary>
    private void OnReplyToRemoved(string from, ProbeMessage reply)
    {
        var rank = context.Map.RankOf(from);
        if (rank != QuorumMap.NoRank && reply.Map is { } map && map.Epoch >= context.Map.Epoch && prober.AddSuccessor(rank))
        {
            machine.Exit(ExitReason.Removed, "this monitor was removed from the monmap");
        }
    }

    private bool IsBetter(QuorumMap map, bool hasEverJoined) =>
        hasEverJoined
        && map.Members.Count > 0
        && (map.Epoch > context.Map.Epoch
            || (!membership.HasHistory && map.Epoch == context.Map.Epoch && !map.HasSameMembers(context.Map)));

    /// <summary>
    /// Starts a sync from the sender if one is needed and allowed. Returns true if the reply must not be used to form a quorum.
    /// </summary>
    private bool TryStartSync(string from, ProbeMessage reply)
    {
        if (requester.IsInFullSync || !membership.IsTrusted)
        {
            return TryStartFirstSync(from, reply);
        }

        if (requester.IsForced)
        {
            // A full sync discards the values that this member accepted. Only a quorum that has recovered without it is sure to
            // have them.
            if (reply.Quorum.Count > 0 && reply.PaxosLast >= log.Last)
            {
                StartSync(from, reply, isFull: true, known: 0);
            }

            return true;
        }

        if (reply.PaxosLast < requester.Floor || !reply.HasEverJoined)
        {
            return false;
        }

        if (log.Last + 1 < reply.PaxosFirst && reply.PaxosFirst > 1)
        {
            StartSync(from, reply, isFull: true, HighestVersionEver);
            return true;
        }

        if (log.Last + context.Options.PaxosMaxJoinDrift < reply.PaxosLast)
        {
            StartSync(from, reply, isFull: false, log.Last);
            return true;
        }

        return false;
    }

    private bool TryStartFirstSync(string from, ProbeMessage reply)
    {
        if (!reply.HasEverJoined)
        {
            return requester.IsInFullSync; // Two new members may form a quorum. A member with a partial copy must ignore a new one.
        }

        // If this monitor has been in a quorum, it knows the highest version that it had (the floor), and may sync from any monitor that
        // has at least that version. Otherwise it may sync only from a member of a current quorum.
        var mayProvide = reply.PaxosLast > 0 && (membership.HasJoined ? reply.PaxosLast >= requester.Floor : reply.Quorum.Count > 0);
        if (mayProvide)
        {
            StartSync(from, reply, isFull: true, HighestVersionEver);
        }

        return true;
    }

    private void StartSync(string provider, ProbeMessage reply, bool isFull, ulong known)
    {
        if (context.Now < requester.RetryAt)
        {
            context.SetTimer(QuorumTimer.SyncRetry, requester.RetryAt - context.Now);
            return;
        }

        // Only a provider with a lease serves an empty member, and under a steady write load a peon rarely has one.
        var isPeon = reply.Quorum.Count > 0 && reply.Leader != context.Map.RankOf(provider);
        var mayRefuseAgain = known == 0 && isPeon && requester.IsRetrying;
        if (!mayRefuseAgain)
        {
            machine.BecomeSynchronizing(provider, isFull, known);
        }
    }

    private void SeekQuorum(string from, int rank, ProbeMessage reply)
    {
        if (reply.Quorum.Count > 0)
        {
            if (context.Rank == QuorumMap.NoRank)
            {
                RequestJoin(reply);
            }
            else if (reply.Leader == (reply.Map ?? context.Map).RankOf(from))
            {
                // Only the leader admits a member, and its reply proves that the link to it works both ways.
                context.RequestTransition(Transition.Elect, "joining the existing quorum");
            }

            return;
        }

        // Every reply counts towards a majority, because a member whose vote cannot be trusted does not reply.
        if (rank != QuorumMap.NoRank && context.Rank != QuorumMap.NoRank && prober.AddOutside(rank))
        {
            context.RequestTransition(Transition.Elect, "a majority of monitors is reachable");
        }
        else if (elections.IsAskedToVoteBy(rank))
        {
            context.RequestTransition(Transition.Elect, $"{context.NameOf(from)} has called an election");
        }
        else if (rank == QuorumMap.NoRank)
        {
            prober.AddHint(from);
        }
    }

    private void RequestJoin(ProbeMessage reply)
    {
        if (reply.Leader >= 0 && reply.Leader < context.Map.Members.Count)
        {
            context.Send(reply.Leader, new JoinMessage(context.Identity.Fsid, context.Identity.Name, context.Identity.Address));
        }
    }
}
