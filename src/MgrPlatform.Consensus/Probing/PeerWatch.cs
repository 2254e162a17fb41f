using MgrPlatform.Consensus.Election;
using MgrPlatform.Consensus.Members;
using MgrPlatform.Consensus.Messages;
using MgrPlatform.Consensus.Paxos;
using MgrPlatform.Consensus.Sync;
using MgrPlatform.Consensus.Timing;

namespace MgrPlatform.Consensus.Probing;

/// <summary>
/// Sends pings to all members, and reacts to an unreachable peer sooner than a lease timeout would. The pings also measure and
/// report latencies.
/// </summary>
internal sealed class PeerWatch(
    MachineContext context, SyncRequester requester, ElectionRoutes elections, LeasePromise promise, QuorumMachine machine)
{
    private static readonly TimeSpan EchoInterval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan StableQuorumAge = TimeSpan.FromSeconds(10);

    private TimeSpan _nextEcho;
    private TimeSpan _stableAt;
    private uint _epoch;

    public BrokenLinks BrokenLinks { get; } = new(context);

    /// <summary>Records any message from another member. Returns true if that member was unreachable until now.</summary>
    public bool OnHeard(string address)
    {
        var isNew = context.Peers.MarkSeen(address, context.Now);
        if (isNew)
        {
            context.Links.OnReachable(address);
        }

        return isNew;
    }

    public void OnPing(string address, PingMessage ping)
    {
        var rank = context.Map.RankOf(address);
        var isFromDriver = ping is { Kind: PingKind.Stalled, Links: null };
        if (!isFromDriver)
        {
            context.Disks.OnReport(rank, ping.Links?.Disk);
        }

        if (ping.Links is { } report)
        {
            context.Links.OnReport(address, report);
            elections.OnLinkReport(rank);
        }

        switch (ping.Kind)
        {
            case PingKind.EchoRequest:
                Send(address, ping with { Kind = PingKind.EchoReply });
                break;
            case PingKind.EchoReply when !context.Disks.HasDelayed(rank, ping.Stamp):
                context.Peers.AddRoundTrip(address, ping.Stamp, context.Now);
                break;
            case PingKind.Latency:
                context.Peers.NoteLatency(address, ping.Stamp);
                break;
            case PingKind.Alive:
                context.Peers.NoteLatency(address, TimeSpan.Zero);
                break;
            case PingKind.Stalled:
                OnStalled(rank, ping.Stamp, isSync: isFromDriver);
                break;
            default:
                break;
        }
    }

    public void OnSynced(TimeSpan blocked)
    {
        context.Peers.Disk.Add(blocked);
        if (blocked >= SyncPings.Negligible)
        {
            context.Peers.Discount(blocked, context.Now);
            context.Rounds.NoteStall(blocked);
        }

        if (context.Disks.OnSynced(blocked))
        {
            context.Links.Update(); // The report must arrive before a proposal or a vote that waited for this sync.
        }
    }

    public void OnReset(string address)
    {
        context.Peers.MarkLost(address);
        context.Links.Update();
        OnUnreachable(address, "has closed its connection");
    }

    public void OnPingTime(TimeSpan late)
    {
        if (late > context.Options.PingInterval)
        {
            context.Peers.MarkAllSeen(context.Now);
        }

        var peers = context.Map.Members.Select(static member => member.Address).Where(peer => peer != context.Identity.Address).ToList();
        foreach (var peer in peers.Where(peer => !context.Peers.IsReachable(peer, context.Now)))
        {
            context.Peers.MarkLost(peer); // Otherwise the next late ping timer would mark it as seen again.

            // Nobody pings a monitor that is not in the monmap yet, so only the sync timeout can show that its provider has failed.
            if (context.Rank != QuorumMap.NoRank)
            {
                OnUnreachable(peer, "timed out");
            }
        }

        context.Links.Update();
        BrokenLinks.Update();
        context.Disks.OnPingTime();
        elections.TestFailingDisk();
        elections.YieldToBetterLeader();
        RequestEchoes(peers);
        ReportHold(peers);
        SendPings(peers);
        promise.UpdateBound();
        ResetBackoffIfStable();
        context.SetTimer(QuorumTimer.Ping, context.Options.PingInterval);
    }

    private void Send(string address, PingMessage ping) => context.SendTo(address, ping with { Links = context.Links.Own });

    private void OnStalled(int rank, TimeSpan age, bool isSync)
    {
        if (isSync && context.Disks.OnStalled(rank, age))
        {
            context.Links.Update();
            elections.OnSyncOverdue(rank);
        }

        if (context.Disks.IsIgnored(rank))
        {
            return;
        }

        context.Rounds.NoteStall(age);
        if (isSync && machine.Role is QuorumRole.Leader or QuorumRole.Electing)
        {
            RelayStall(rank, age);
        }
    }

    /// <summary>A peer that does not hear the stalled member would otherwise time out while this member waits for it.</summary>
    private void RelayStall(int stalled, TimeSpan age)
    {
        foreach (var rank in context.OtherRanks.Where(rank => context.Links.ReportOf(rank)?.Unheard.Contains(stalled) == true))
        {
            Send(context.Map.Members[rank].Address, new PingMessage(age, PingKind.Stalled));
        }
    }

    private bool IsWaitedFor(string address)
    {
        var rank = context.Map.RankOf(address);
        return !context.Disks.IsIgnored(rank) && !context.Disks.IsSpare(rank);
    }

    private void RequestEchoes(List<string> peers)
    {
        if (context.Now < _nextEcho)
        {
            return;
        }

        _nextEcho = context.Now + EchoInterval;
        foreach (var peer in peers.Where(peer => context.Peers.IsReachable(peer, context.Now)))
        {
            Send(peer, new PingMessage(context.Now, PingKind.EchoRequest));
        }
    }

    /// <summary>
    /// While a long lease promise delays the Paxos recovery, reports a stall so that every member extends its timeouts by that
    /// delay.
    /// </summary>
    private void ReportHold(List<string> peers)
    {
        var stall = promise.RemainingHold / RoundTimeouts.MaxSteps;
        if (stall > TimeSpan.Zero)
        {
            context.Rounds.NoteStall(stall);
            peers.ForEach(peer => Send(peer, new PingMessage(stall, PingKind.Stalled)));
        }
    }

    private void SendPings(List<string> peers)
    {
        var wasSlow = context.Peers.OwnLatency > TimeSpan.Zero;
        context.Peers.UpdateLatencies(context.Disks.OwnLatency, IsWaitedFor);
        var reportsLatency = wasSlow || context.Peers.OwnLatency > TimeSpan.Zero;
        var ping = reportsLatency ? new PingMessage(context.Peers.OwnLatency, PingKind.Latency) : new PingMessage(context.Now);
        foreach (var peer in peers.Where(peer => reportsLatency || context.Peers.NeedsPing(peer, context.Now)))
        {
            Send(peer, ping);
        }
    }

    private void ResetBackoffIfStable()
    {
        if (!machine.IsInQuorum || machine.Epoch != _epoch)
        {
            _epoch = machine.Epoch;
            _stableAt = context.Now + StableQuorumAge;
        }
        else if (context.Now >= _stableAt)
        {
            context.Rounds.ResetBackoff();
        }
    }

    private void OnUnreachable(string address, string what)
    {
        var rank = context.Map.RankOf(address);
        switch (machine.Role)
        {
            case QuorumRole.Peon when rank == machine.Leader:
            case QuorumRole.Leader when rank != context.Rank && machine.Quorum.Contains(rank):
            case QuorumRole.Synchronizing when requester.IsProvider(address):
                context.RequestTransition(Transition.Bootstrap, $"{context.NameOf(address)} {what}");
                break;
            case QuorumRole.Electing when rank != QuorumMap.NoRank:
                elections.OnUnreachable(rank);
                break;
            default:
                break;
        }
    }
}
