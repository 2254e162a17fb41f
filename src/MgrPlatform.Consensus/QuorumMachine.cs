using MgrPlatform.Consensus.Election;
using MgrPlatform.Consensus.Members;
using MgrPlatform.Consensus.Messages;
using MgrPlatform.Consensus.Paxos;
using MgrPlatform.Consensus.Probing;
using MgrPlatform.Consensus.Store;
using MgrPlatform.Consensus.Sync;

namespace MgrPlatform.Consensus;

/// <summary>
/// The state machine of one monitor: probing, synchronizing, electing, and Paxos as leader or peon. It is single-threaded and has
/// no clock, timer, socket or file. The driver performs the effects of a step in order and then delivers the next input.
/// <para>
/// All times come from a monotonic clock that must keep advancing while the process is suspended. The wall clock is never used. No
/// message from a peer makes the machine throw.
/// </para>
/// </summary>
public sealed class QuorumMachine
{
    private readonly MachineContext _context;
    private readonly PaxosLog _log;
    private readonly Membership _membership;
    private readonly Elector _elector;
    private readonly LeaseKeeper _lease;
    private readonly LeasePromise _promise;
    private readonly LeaseHolders _holders;
    private readonly ProposalQueue _proposals;
    private readonly PaxosLeader _leader;
    private readonly PaxosPeon _peon;
    private readonly Prober _prober;
    private readonly SyncRequester _requester;
    private readonly SyncProvider _provider;
    private readonly ElectionRoutes _elections;
    private readonly ProbeRoutes _probes;
    private readonly SyncRoutes _syncs;
    private readonly PaxosRoutes _paxos;
    private readonly PeerWatch _watch;
    private MemberTraits _traits = MemberTraits.None;
    private byte[] _leaderCommands = [];
    private int? _ownRank;

    public QuorumMachine(QuorumIdentity identity, QuorumOptions options, IQuorumStore store, IQuorumCodec codec)
    {
        options.Validate();
        _context = new MachineContext(identity, options, store, codec);
        _log = new PaxosLog(_context);
        _elector = new Elector(_context);
        _membership = new Membership(_context, _log, _elector);
        _promise = new LeasePromise(_context);
        _lease = new LeaseKeeper(_context, _promise);
        _holders = new LeaseHolders(_context);
        _proposals = new ProposalQueue(_context);
        _leader = new PaxosLeader(_context, _log, _lease, _promise, _proposals);
        _peon = new PaxosPeon(_context, _log, _lease, _promise);
        _prober = new Prober(_context);
        _requester = new SyncRequester(_context, _log, this);
        _provider = new SyncProvider(_context, _log);
        _elections = new ElectionRoutes(_context, _elector, _membership, _prober, _holders, this);
        var witness = new Witness(_context, _log, _membership);
        _probes = new ProbeRoutes(_context, _log, _membership, witness, _prober, _requester, _elections, this);
        _syncs = new SyncRoutes(_context, _membership, witness, _requester, _provider, this);
        _paxos = new PaxosRoutes(_context, _leader, _peon, _holders, _membership, this);
        _watch = new PeerWatch(_context, _requester, _elections, _promise, this);
    }

    public QuorumRole Role { get; private set; } = QuorumRole.Probing;

    /// <summary>The election epoch. It is odd while an election is in progress.</summary>
    public uint Epoch => _elector.Epoch;

    /// <summary>The ranks in the quorum, or empty if this member is not in one.</summary>
    public IReadOnlyList<int> Quorum => IsInQuorum ? _elector.Quorum : [];

    /// <summary>The leader's rank; -1 outside a quorum.</summary>
    public int Leader { get; private set; } = QuorumMap.NoRank;

    /// <summary>This member's rank, or -1 if it is not in the monmap.</summary>
    public int Rank => _context.Rank;

    public QuorumMap Map => _context.Map;

    public bool HasJoined => _membership.HasJoined;

    public ulong FirstCommitted => _log.First;

    public ulong LastCommitted => _log.Last;

    /// <summary>The highest proposal number that this member has promised. It never decreases.</summary>
    public ulong AcceptedPn => _log.AcceptedPn;

    public bool IsInQuorum => Role is QuorumRole.Leader or QuorumRole.Peon;

    /// <summary>
    /// Whether this former member has been removed from the monmap. It exits once a majority of the new monmap has that map.
    /// </summary>
    public bool IsRemoved => Role == QuorumRole.Probing && _context.Rank == QuorumMap.NoRank && HasJoined;

    /// <summary>The other members that are currently unreachable.</summary>
    public IEnumerable<QuorumMember> Silent => _context.Map.Members.Where(
        member => member.Address != _context.Identity.Address && !_context.Peers.IsReachable(member.Address, _context.Now));

    /// <summary>The names of running members that have been unable to talk to each other for some seconds.</summary>
    public IEnumerable<(string One, string Other)> BrokenLinks => _watch.BrokenLinks.Lasting;

    /// <summary>How long this member's recent syncs took. Zero on a healthy disk, also after a single slow sync.</summary>
    public TimeSpan DiskLatency => _context.Peers.Disk.Value;

    /// <summary>The members whose disks are so slow that a quorum avoids them, with the longest sync of each.</summary>
    public IEnumerable<(string Name, TimeSpan Sync)> FailingDisks => _context.Disks.Failing;

    /// <summary>Whether this member is one of <see cref="FailingDisks"/>.</summary>
    public bool IsDiskFailing => _context.Disks.IsFailing(_context.Rank);

    /// <summary>Whether the others have or can form a quorum without this member, which stays out until its disk recovers.</summary>
    public bool IsLeftOutForDisk => IsDiskFailing && (_context.Disks.IsLeftOut || _context.Disks.SeesFastMajority);

    internal bool IsTrusted => _membership.IsTrusted;

    /// <summary>The monotonic time at which this member's read lease expires.</summary>
    public TimeSpan LeaseEnd => _lease.End;

    /// <summary>How many messages were dropped for this reason.</summary>
    public long Dropped(DropReason reason) => _context.Drops(reason);

    /// <summary>
    /// Whether this member can serve a linearizable read now and has at least this Paxos version. If true, its store contains every
    /// write that any monitor has acknowledged. Pass the time at which the read is performed.
    /// </summary>
    public bool IsReadable(ulong version, TimeSpan now)
    {
        var phaseAllowsReads = Role switch
        {
            QuorumRole.Leader => _leader.Phase is PaxosPhase.Active or PaxosPhase.Updating,
            QuorumRole.Peon => _peon.Phase == PaxosPhase.Active,
            _ => false,
        };
        return phaseAllowsReads && _log.Last > 0 && version <= _log.Last && _lease.IsValid(now);
    }

    /// <summary>
    /// Whether this member is the leader and has every value that earlier leaders committed. Only then may a proposal be prepared
    /// from the store. It stays true during a Paxos round; proposals made meanwhile go into the next round.
    /// </summary>
    public bool IsRecovered => Role == QuorumRole.Leader && _leader.Phase is PaxosPhase.Active or PaxosPhase.Updating;

    /// <summary>Whether a proposal would be started at once.</summary>
    public bool IsWriteable(TimeSpan now) =>
        Role == QuorumRole.Leader && _leader.Phase == PaxosPhase.Active && now >= _leader.OldLeaseEnd && _lease.IsValid(now);

    /// <summary>Processes one input at the given monotonic time, and appends the resulting effects.</summary>
    public void Step(QuorumInput input, TimeSpan now, ICollection<QuorumEffect> effects)
    {
        if (Role == QuorumRole.Stopped)
        {
            return;
        }

        _context.BeginStep(now, effects);
        switch (input)
        {
            case QuorumInput.Started started:
                OnStarted(started);
                break;
            case QuorumInput.Received received:
                OnReceived(received.Address, received.Message);
                break;
            case QuorumInput.ConnectionReset reset:
                _watch.OnReset(reset.Address);
                break;
            case QuorumInput.TimerFired fired when _context.TryExpire(fired.Timer, out var late):
                OnTimer(fired.Timer, late);
                break;
            case QuorumInput.Stored stored:
                _watch.OnSynced(stored.Blocked);
                _context.Stored(stored.Number);
                break;
            case QuorumInput.Slowed slowed:
                _context.Peers.TimeoutFactor = slowed.Factor;
                break;
            case QuorumInput.StoreFailed failed:
                Exit(ExitReason.StoreFailed, failed.Reason);
                break;
            case QuorumInput.Proposed proposed when Role == QuorumRole.Leader:
                _leader.Propose(proposed);
                break;
            case QuorumInput.Proposed proposed:
                _proposals.Refuse(proposed.Ticket);
                break;
            case QuorumInput.MapChanged changed when changed.Map.Epoch > _context.Map.Epoch:
                _context.Map = changed.Map;
                _context.RequestTransition(Transition.Bootstrap, "the monmap changed");
                break;
            case QuorumInput.SyncForced:
                _requester.Force();
                break;
            case QuorumInput.StepDownRequested:
                _elections.AnnounceStepDown();
                _context.RequestTransition(Transition.Bootstrap, "'quorum exit' was requested");
                break;
            case QuorumInput.StopRequested:
                _elections.AnnounceStepDown();
                Exit(ExitReason.Stopped, "stopped");
                break;
            default:
                break; // A stale timer or monmap needs no action.
        }

        ApplyRequests();
    }

    /// <summary>Takes the leader role after winning an election: sends the victory to the peons and starts Paxos recovery.</summary>
    internal void BecomeLeader()
    {
        EnterQuorum(QuorumRole.Leader, _context.Rank);
        _traits = _elector.CommonTraits;
        _leaderCommands = _context.Identity.Commands;
        var victory = _elector.Message(ElectionOperation.Victory) with { Quorum = Quorum, Traits = _traits, Commands = _leaderCommands };
        foreach (var peon in Quorum.Where(rank => rank != _context.Rank))
        {
            _context.Send(peon, victory);
        }

        var mustWait = _holders.MayExistOutside(Epoch, Quorum);
        _holders.OnQuorumStarted(Epoch);
        if (!mustWait)
        {
            _holders.OnOldLeasesExpired(Epoch, Quorum);
        }

        Announce();
        _leader.Start(Epoch, Quorum, mustWait ? _context.Now + _context.Options.OldLeaseWait : TimeSpan.Zero);
    }

    internal void BecomePeon(int leader, ElectionMessage victory)
    {
        EnterQuorum(QuorumRole.Peon, leader);
        _traits = victory.Traits;
        _leaderCommands = victory.Commands;
        _holders.OnQuorumStarted(Epoch);
        Announce();
        _peon.Start(Epoch, leader);
    }

    /// <summary>Leaves the current role to take part in an election.</summary>
    internal void BecomeElecting()
    {
        LeaveRole();
        Role = QuorumRole.Electing;
    }

    internal void BecomeSynchronizing(string provider, bool isFull, ulong known)
    {
        LeaveRole();
        _provider.Clear(); // A full sync empties the store that the sessions read from.
        Role = QuorumRole.Synchronizing;
        Announce($"copying {(isFull ? "everything" : "what is missing")} from {_context.NameOf(provider)}");
        _requester.Start(provider, isFull, known);
    }

    internal void SendProbe(string address, ProbeOperation operation) => _context.SendTo(address, _probes.Message(operation));

    internal void Announce(string reason = "") =>
        _context.Emit(new QuorumEffect.RoleChanged(
            Role, Epoch, Quorum, Leader, _traits, Role == QuorumRole.Leader ? _elector.Metadata : NoMetadata, _leaderCommands, reason));

    internal void Exit(ExitReason reason, string text)
    {
        if (Role == QuorumRole.Stopped)
        {
            return;
        }

        LeaveRole();
        Role = QuorumRole.Stopped;
        Announce();
        _context.Emit(new QuorumEffect.Exit(reason, text));
    }

    private static readonly Dictionary<int, MemberTraits> NoMetadata = [];

    private void OnStarted(QuorumInput.Started started)
    {
        var isInFullSync = _requester.IsInFullSync;
        if (!_log.Load() && !isInFullSync)
        {
            Exit(ExitReason.StoreFailed, "the Paxos versions in the store are inconsistent");
            return;
        }

        if (isInFullSync)
        {
            _context.Emit(new QuorumEffect.Cleared());
            _requester.ClearPartialCopy();
        }

        if (!_membership.Load(isInFullSync))
        {
            Exit(ExitReason.StoreFailed, "the store has no monmap");
            return;
        }

        _elector.Load();
        _promise.Load();
        foreach (var hint in started.Hints)
        {
            _prober.AddHint(hint);
        }

        _context.SetTimer(QuorumTimer.Ping, _context.Options.PingInterval);
        _context.RequestTransition(Transition.Bootstrap, "started");
    }

    private void OnReceived(string from, QuorumMessage message)
    {
        var rank = _context.Map.RankOf(from);
        var becameReachable = rank != QuorumMap.NoRank && rank != _context.Rank && _watch.OnHeard(from);
        switch (message)
        {
            case ProbeMessage probe:
                _probes.OnProbe(from, rank, probe);
                break;
            case ElectionMessage election:
                _elections.OnElection(from, rank, election);
                break;
            case PaxosMessage paxos:
                _paxos.OnPaxos(rank, paxos);
                break;
            case SyncMessage sync:
                _syncs.OnSync(from, sync);
                break;
            case PingMessage ping when rank != QuorumMap.NoRank && rank != _context.Rank:
                _watch.OnPing(from, ping);
                _elector.ResendProposal(rank);
                break;
            default:
                break; // The monmap service handles join requests.
        }

        if (becameReachable && Role == QuorumRole.Probing)
        {
            SendProbe(from, ProbeOperation.Probe);
        }
    }

    private void OnTimer(QuorumTimer timer, TimeSpan late)
    {
        switch (timer)
        {
            case QuorumTimer.Ping:
                _watch.OnPingTime(late);
                break;
            case QuorumTimer.Probe:
                _context.RequestTransition(Transition.Bootstrap, "no quorum found");
                break;
            case QuorumTimer.Election or QuorumTimer.Settle:
                _elections.OnTimer(timer);
                break;
            case QuorumTimer.LeaseRenew or QuorumTimer.LeaseGrant or QuorumTimer.OldLease when Role == QuorumRole.Leader:
                if (timer == QuorumTimer.OldLease)
                {
                    _holders.OnOldLeasesExpired(Epoch, Quorum);
                }

                _leader.OnTimer(timer);
                break;
            case QuorumTimer.LeaseHold:
                _promise.EndHold();
                break;
            case QuorumTimer.LeaseTimeout:
                _context.FailRound(timer, "the leader did not renew the lease in time");
                break;
            case QuorumTimer.LeaseAckTimeout or QuorumTimer.AcceptTimeout:
                _context.FailRound(timer, "a peon did not respond to the leader in time");
                break;
            case QuorumTimer.Sync:
                _context.FailRound(timer, "the sync provider did not respond in time");
                break;
            case QuorumTimer.SyncRetry:
                _context.RequestTransition(Transition.Bootstrap, "retrying the sync");
                break;
            case QuorumTimer.ProviderSweep:
                _provider.Sweep();
                break;
            default:
                break;
        }
    }

    private void ApplyRequests()
    {
        if (Role == QuorumRole.Stopped)
        {
            return;
        }

        if (Role == QuorumRole.Leader && _context.PendingTransition == Transition.None)
        {
            _membership.MarkJoined();
        }

        // A transition may request another one. The limit of 8 is far above the longest possible chain.
        for (var round = 0; _context.PendingTransition != Transition.None && round < 8 && Role != QuorumRole.Stopped; round++)
        {
            var transition = _context.PendingTransition;
            _context.ClearTransition();
            if (transition == Transition.Bootstrap)
            {
                Bootstrap();
            }
            else
            {
                BecomeElecting();
                _elections.Start();
            }
        }
    }

    /// <summary>Leaves the current role and probes again. This is the common recovery path for timeouts and protocol errors.</summary>
    private void Bootstrap()
    {
        LeaveRole();
        Role = QuorumRole.Probing;
        _membership.Refresh(_requester.IsInFullSync);
        _context.Rank = _context.Map.RankOf(_context.Identity.Address);
        if (_context.Rank == QuorumMap.NoRank && HasJoined && _context.Map.RankOfName(_context.Identity.Name) != QuorumMap.NoRank)
        {
            Exit(ExitReason.AddressChanged, "this monitor's address changed in the monmap; restart it");
            return;
        }

        if (_ownRank is { } before && before != _context.Rank)
        {
            _elector.Saved.Clear();
            _context.Emit(new QuorumEffect.DropConnections());
        }

        _ownRank = _context.Rank;
        _context.Peers.KeepOnly(_context.Map.Members.Select(static member => member.Address).ToHashSet());
        Announce(_context.TransitionReason);
        if (_context.Map.Members.Count == 1 && _context.Rank == 0 && !_requester.IsInFullSync)
        {
            _elector.WinAlone();
            BecomeLeader();
            return;
        }

        _prober.Start(
            _probes.Message(ProbeOperation.Probe),
            countsItself: !_requester.IsInFullSync && (_membership.IsTrusted || !_prober.KnowsOfQuorum));
    }

    private void EnterQuorum(QuorumRole role, int leader)
    {
        _context.CancelRoleTimers();
        Role = role;
        Leader = leader;
        _context.Quorum = new FormedQuorum(Epoch, Quorum);
        _promise.EnterQuorum(_holders.MayExistOutside(Epoch, Quorum));
        _elections.OnQuorumFormed();
    }

    private void LeaveRole()
    {
        _context.CancelWriteCallbacks();
        _context.CancelRoleTimers();
        _leader.Stop();
        _peon.Stop();
        _lease.Reset();
        _promise.LeaveQuorum();
        _requester.Abort();
        _elector.Reset();
        _proposals.AbortAll();
        Leader = QuorumMap.NoRank;
        _context.Quorum = null;
        _traits = MemberTraits.None;
        _leaderCommands = [];
    }
}
