using MgrPlatform.Consensus;
using MgrPlatform.Consensus.Members;
using MgrPlatform.Consensus.Messages;
using MgrPlatform.Monitor.Dispatch;
using MgrPlatform.Monitor.Events;
using MgrPlatform.Monitor.Services;
using MgrPlatform.Monitor.Services.Monmap;
using MgrPlatform.Wire.Encoding;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Monitor.Daemon;

/// <summary>Runs the quorum state machine within a step of the core, and keeps the services' view of the quorum up to date.</summary>
internal sealed partial class QuorumDriver
{
    private readonly MonitorContext _monitor;
    private readonly QuorumMachine _machine;
    private readonly Proposer _proposals;
    private readonly RequestDispatcher _requests;
    private readonly SubscriptionDispatcher _subscriptions;
    private readonly ReplyCache _replies;
    private readonly Queue<QuorumInput> _inputs = [];
    private readonly List<QuorumEffect> _effects = [];
    private QuorumMap? _map;
    private IReadOnlyDictionary<int, MemberTraits> _members = new SortedDictionary<int, MemberTraits>();
    private bool _isActive;
    private bool _wasReadable;
    private bool _isRunning;

    public QuorumDriver(
        MonitorContext monitor,
        QuorumMachine machine,
        Proposer proposals,
        RequestDispatcher requests,
        SubscriptionDispatcher subscriptions,
        ReplyCache replies)
    {
        _monitor = monitor;
        _machine = machine;
        _proposals = proposals;
        _requests = requests;
        _subscriptions = subscriptions;
        _replies = replies;
    }

    public TimeSpan DiskLatency => _machine.DiskLatency;

    public bool IsDiskFailing => _machine.IsDiskFailing;

    public bool IsLeftOutForDisk => _machine.IsLeftOutForDisk;

    /// <summary>The rank of the monitor at this address; -1 if the map has none.</summary>
    public int RankOf(string address) => _machine.Map.RankOf(address);

    /// <summary>Copies the state machine's current readability, rank and role into the monitor's context.</summary>
    public void UpdateContext()
    {
        _monitor.IsReadable = _machine.IsReadable(_machine.LastCommitted, _monitor.Elapsed);
        _monitor.Rank = _machine.Rank;
        _monitor.State = _machine.Role switch
        {
            QuorumRole.Probing => "probing",
            QuorumRole.Synchronizing => "synchronizing",
            QuorumRole.Electing => "electing",
            QuorumRole.Leader => "leader",
            QuorumRole.Peon => "peon",
            _ => "shutdown",
        };
    }

    /// <summary>
    /// Passes an input to the state machine and executes the effects, including those of any inputs that this causes. A nested call
    /// only queues its input.
    /// </summary>
    public void Step(QuorumInput input)
    {
        _inputs.Enqueue(input);
        if (_isRunning)
        {
            return;
        }

        _isRunning = true;
        try
        {
            do
            {
                while (_inputs.TryDequeue(out var next))
                {
                    _effects.Clear();
                    _machine.Step(next, _monitor.Elapsed, _effects);
                    ExecuteEffects();
                }

                if (_proposals.Take() is { } proposed)
                {
                    _inputs.Enqueue(new QuorumInput.Proposed(proposed.Ticket, QuorumCodec.FromMonitor(proposed.Value)));
                }
            }
            while (_inputs.Count > 0);
        }
        finally
        {
            _isRunning = false;
        }
    }

    /// <summary>Starts a requested step-down or forced sync, and proposes the pending changes if they are due.</summary>
    public void Propose()
    {
        if (_monitor.IsWithdrawn && _machine.IsInQuorum)
        {
            Step(new QuorumInput.StepDownRequested());
        }

        if (_monitor.IsSyncWanted)
        {
            _monitor.IsSyncWanted = false;
            Step(new QuorumInput.SyncForced());
        }

        if (_proposals.Take() is { } proposed)
        {
            Step(new QuorumInput.Proposed(proposed.Ticket, QuorumCodec.FromMonitor(proposed.Value)));
        }
    }

    private void ExecuteEffects()
    {
        var isReady = false;
        HashSet<string>? prefixes = null;
        foreach (var effect in _effects.ToList())
        {
            Action? action = effect switch
            {
                QuorumEffect.Send send => () => Send(send),
                QuorumEffect.Write write => () => Write(write),
                QuorumEffect.SetTimer timer => () => _monitor.Effects.Add(new MonitorEffect.SetTimer(timer.Timer, timer.Due)),
                QuorumEffect.CancelTimer timer => () => _monitor.Effects.Add(new MonitorEffect.CancelTimer(timer.Timer)),
                QuorumEffect.RoleChanged changed => () => OnRoleChanged(changed),
                QuorumEffect.Committed => () => Refresh(prefixes ??= CommittedChanges.Prefixes(_effects)),
                QuorumEffect.Reloaded => () => Refresh(null),
                QuorumEffect.ProposalFinished finished => () => FinishProposal(finished),
                QuorumEffect.DropConnections => () => _monitor.Effects.Add(new MonitorEffect.DropMonitors()),
                QuorumEffect.Exit exit => () =>
                    _monitor.Effects.Add(new MonitorEffect.Exit(exit.Reason is not (ExitReason.Stopped or ExitReason.Removed), exit.Text)),
                QuorumEffect.ReadinessChanged or QuorumEffect.MapAdopted => null, // Both are handled once, after the loop.
                QuorumEffect.Cleared or QuorumEffect.Passed => null,
            };
            action?.Invoke();
            isReady |= effect is QuorumEffect.ProposalFinished or QuorumEffect.ReadinessChanged;
        }

        FollowMap();
        UpdateContext();
        if (isReady && !IsMapChanging())
        {
            OnReadiness();
        }
    }

    private void Send(QuorumEffect.Send send)
    {
        // A message that is held back counts as lost. It is sent again if the peer turns out to be an mgrp monitor.
        if (MaySend(send))
        {
            var message = WireMapping.ToWire(send.Message, _monitor.Addresses);
            _monitor.Effects.Add(new MonitorEffect.SendToMonitor(AsInMap(send.Address), message));
        }
    }

    private void Write(QuorumEffect.Write write)
    {
        _monitor.Store.Apply(QuorumCodec.ToMonitor(write.Transaction));
        _monitor.Effects.Add(write.Durable ? new MonitorEffect.Sync(write.Number) : new MonitorEffect.SyncSoon());
    }

    private void FinishProposal(QuorumEffect.ProposalFinished finished)
    {
        UpdateContext();
        _proposals.Finish(finished.Ticket, finished.Outcome);
    }

    /// <summary>
    /// Whether the services already have a new monmap, while the quorum's ranks still refer to the old one. No request may run then. The
    /// state machine gets the map within this step, and the waiting requests run after the election that follows.
    /// </summary>
    private bool IsMapChanging() =>
        _inputs.Count > 0 && _inputs.OfType<QuorumInput.MapChanged>().Any(changed => changed.Map.Epoch > _machine.Map.Epoch);

    private bool MaySend(QuorumEffect.Send send) => _mgrpPeers.MaySend(send.Address, send.Message)
        && _outdatedPeers.MaySend(send.Address, send.Message)
        && (!_monitor.IsWithdrawn || send.Message is ElectionMessage { Operation: ElectionOperation.StepDown });

    private void OnRoleChanged(QuorumEffect.RoleChanged changed)
    {
        FollowMap();
        var wasInQuorum = _monitor.IsInQuorum;
        _monitor.ElectionEpoch = changed.Epoch;
        _monitor.Quorum = changed.Quorum;
        _monitor.Leader = changed.Leader;
        _monitor.QuorumFeatures = (Features)changed.Traits.Features;
        _monitor.IsWriteable = false;
        _members = changed.Metadata;
        _isActive = false;
        _wasReadable = false;
        UpdateContext();

        // A monitor that a broken link or its disk keeps out probes and syncs every second. NoQuorumWarning reports the cause instead.
        var isRoutine = !wasInQuorum
            && changed.Role is QuorumRole.Probing or QuorumRole.Synchronizing
            && (_machine.IsDiskFailing || _machine.BrokenLinks.Any());
        _monitor.Effects.Add(new MonitorEffect.Report(
            isRoutine ? LogLevel.Debug : LogLevel.Information,
            $"{_monitor.State}, epoch {changed.Epoch}"
                + (changed.Quorum.Count > 0 ? $", quorum {string.Join(',', changed.Quorum)}, leader {changed.Leader}" : "")
                + (changed.Reason.Length > 0 ? $": {changed.Reason}" : "")));
        _proposals.EndLeading();
        if (wasInQuorum)
        {
            foreach (var service in _monitor.Services)
            {
                service.OnRestart();
            }
        }

        if (_monitor.IsInQuorum)
        {
            _monitor.QuorumSince = _monitor.Elapsed;
            _monitor.Activity.Counters["num_elections"]++;
            _monitor.Activity.Counters[_monitor.IsLeader ? "election_win" : "election_lose"]++;
            NoQuorumWarning.Reset();
            _requests.RedispatchForwarded();
        }
    }

    private void OnReadiness()
    {
        // The first leader of a new cluster is writeable before it is readable, because nothing is committed yet.
        if (!_wasReadable && (_monitor.IsReadable || _machine.IsWriteable(_monitor.Elapsed)))
        {
            _wasReadable = true;
            foreach (var service in _monitor.Services)
            {
                service.OnReadable();
            }
        }

        if (_machine.Role == QuorumRole.Leader && !_monitor.IsWriteable && _machine.IsWriteable(_monitor.Elapsed))
        {
            BeginLeading();
        }
        else if (_machine.Role == QuorumRole.Peon && !_isActive && _monitor.IsReadable)
        {
            BecomeActive();
        }

        if (_monitor.IsReadable)
        {
            _subscriptions.SendDeferred();
        }

        if (_monitor.IsReadable || _monitor.IsWriteable)
        {
            _requests.Retry();
        }
    }

    private void BeginLeading()
    {
        _monitor.IsWriteable = true;
        _proposals.BeginLeading();
        foreach (var service in _monitor.PaxosServices)
        {
            service.BeginLeading();
        }

        BecomeActive();
        var monmap = _monitor.Service<MonmapService>();
        var metadata = monmap.Metadata.Where(member => member.Key < _monitor.MonMap.Ranks.Count).ToDictionary();
        foreach (var (rank, traits) in _members)
        {
            metadata[rank] = traits.Metadata;
        }

        monmap.SetMetadata(new SortedDictionary<int, IReadOnlyDictionary<string, string>>(metadata));
        QuorumFormat.Raise(monmap);
        monmap.RaiseMinimumRelease([.. _members.Values.Select(static member => member.Metadata)]);
        _monitor.Log(
            Wire.Messages.Mon.LogLevel.Information,
            $"mon.{_monitor.Name} is new leader, mons {string.Join(',', _monitor.Quorum.Select(rank => _monitor.MonMap.Ranks[rank]))} " +
            $"in quorum (ranks {string.Join(',', _monitor.Quorum)})");
    }

    private void BecomeActive()
    {
        _isActive = true;
        foreach (var service in _monitor.Services)
        {
            service.OnActive();
        }

        _subscriptions.DeferAll();
    }

    /// <summary>
    /// Updates the services from the store. All of them load their state before any post-refresh hook runs, because the hooks read
    /// other services.
    /// </summary>
    /// <param name="prefixes">The store prefixes that changed; null to reload everything.</param>
    private void Refresh(HashSet<string>? prefixes)
    {
        if (prefixes is null)
        {
            _replies.Load();
        }
        else if (prefixes.Contains(ReplyCache.Prefix))
        {
            _replies.LoadNewRows();
        }

        Func<string, IEnumerable<string>>? keys = prefixes is null ? null : prefix => CommittedChanges.Keys(_effects, prefix);
        List<PaxosService> changed = [];
        foreach (var service in _monitor.PaxosServices)
        {
            var isAffected = prefixes is null || prefixes.Contains(service.Name);
            if (isAffected && service.Refresh(keys))
            {
                changed.Add(service);
            }
        }

        UpdateContext();
        var monmap = _monitor.Service<MonmapService>();
        if (monmap.LastCommitted > 0 && monmap.Map.Epoch > _machine.Map.Epoch)
        {
            _inputs.Enqueue(new QuorumInput.MapChanged(QuorumCodec.ToQuorum(monmap.Map)));
        }

        foreach (var service in changed)
        {
            service.RunPostRefresh();
        }
    }

    private void FollowMap()
    {
        if (ReferenceEquals(_map, _machine.Map))
        {
            return;
        }

        _map = _machine.Map;
        if (QuorumCodec.ToMonMap(_map) is { } map)
        {
            _monitor.MonMap = map;
        }

        if (_monitor.Rank != _machine.Rank)
        {
            _monitor.Rank = _machine.Rank;
            _monitor.Effects.Add(new MonitorEffect.RankChanged(_machine.Rank));
        }
    }
}
