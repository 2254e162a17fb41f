using MgrPlatform.Consensus;
using MgrPlatform.Monitor.Caps;
using MgrPlatform.Monitor.Configuration;
using MgrPlatform.Monitor.Dispatch;
using MgrPlatform.Monitor.Events;
using MgrPlatform.Monitor.Services;
using MgrPlatform.Monitor.Services.Auth;
using MgrPlatform.Monitor.Services.Health;
using MgrPlatform.Monitor.Services.Monmap;
using MgrPlatform.Monitor.Services.TimeCheck;
using MgrPlatform.Monitor.Sessions;
using MgrPlatform.Monitor.Store;
using MgrPlatform.Wire.Cephx;
using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Messages;
using MgrPlatform.Wire.Messages.Commands;
using MgrPlatform.Wire.Messages.Mon;
using MgrPlatform.Wire.Messages.Quorum;
using MgrPlatform.Wire.Primitives;
using LogLevel = Microsoft.Extensions.Logging.LogLevel;

namespace MgrPlatform.Monitor.Daemon;

/// <summary>
/// The monitor's logic, without sockets, clocks or disk syncs. Its inputs are messages, time and completed writes, and its outputs
/// are effects. It is single-threaded and deterministic: the same inputs, store and random source give the same effects.
/// </summary>
public sealed class MonitorCore
{
    private readonly MonitorContext _monitor;
    private readonly QuorumDriver _quorum;
    private readonly ReplyCache _replies;
    private readonly Proposer _proposals;
    private readonly ManagerForwarder _managers;
    private readonly RequestDispatcher _requests;
    private readonly SubscriptionDispatcher _subscriptions;
    private readonly CommandDispatcher _commands;
    private TimeSpan _nextTick;
    private TimeSpan? _announcedTick;
    private TimeSpan? _backlogSince;
    private TimeSpan? _outsideSince = TimeSpan.Zero;
    private bool _wasLeftOut;

    public MonitorCore(MonitorIdentity identity, MonitorOptions options, QuorumOptions quorum, IMonitorStore store, FillRandom random)
    {
        _monitor = new MonitorContext(identity.Name, options, store, random) { Addresses = identity.Addresses };
        _monitor.Services = MonitorServices.Create(_monitor);
        var forward = new LeaderForwarder(_monitor);
        _commands = new CommandDispatcher(_monitor);
        _commands.Load();
        _replies = new ReplyCache(_monitor);
        _proposals = new Proposer(_monitor, _replies);
        _managers = new ManagerForwarder(_monitor);
        _requests = new RequestDispatcher(_monitor, forward, _managers, _proposals, _commands, _replies);
        _monitor.RetryLater = _requests.RetryLater;
        _monitor.Defer = _requests.Defer;
        _monitor.HasBacklog = () => _requests.HasBacklog;
        _subscriptions = new SubscriptionDispatcher(_monitor);
        var machine = new QuorumMachine(identity.ToQuorum(), quorum, new QuorumStore(store), new QuorumCodec());
        _monitor.BrokenLinks = () => machine.BrokenLinks;
        _monitor.FailingDisks = () => machine.FailingDisks;
        _quorum = new QuorumDriver(_monitor, machine, _proposals, _requests, _subscriptions, _replies);
    }

    /// <summary>Exposes the monitor's state, mainly for tests and the simulator's checkers.</summary>
    public MonitorContext Context => _monitor;

    /// <summary>The committed cephx keys, for handshakes. Any thread may read this.</summary>
    public KeyServer Keys => _monitor.Service<AuthService>().Keys;

    /// <summary>Lets the core cut long steps short. A driver that sets this must execute <see cref="MonitorEffect.Compute"/>.</summary>
    public ILoopPressure? Pressure
    {
        get => _monitor.Budget.Pressure;
        set => _monitor.Budget.Pressure = value;
    }

    /// <param name="now">The wall-clock time.</param>
    /// <param name="elapsed">The monotonic clock, which must never go back.</param>
    public void Step(MonitorInput input, UTime now, TimeSpan elapsed, List<MonitorEffect> effects)
    {
        _monitor.Now = now;
        _monitor.Elapsed = elapsed;
        _monitor.Effects = effects;
        _monitor.Budget.BeginStep();
        _quorum.UpdateContext();
        Take(input);

        // The writes that are queued behind this message join the same proposal. The announced tick proposes it at the latest.
        if (input is not MonitorInput.ClientMessage || Pressure?.HasClientInputs != true)
        {
            _quorum.Propose();
        }

        DisconnectClientsIfLeftOut();
        _managers.ConnectIfNeeded();
        AnnounceTick();
    }

    /// <summary>The monitors that the driver pings while it waits for the disk.</summary>
    internal IReadOnlyList<string> ListPingTargets() => _quorum.ListPingTargets();

    internal bool IsDiskFailing => _quorum.IsDiskFailing;

    private void Take(MonitorInput input)
    {
        Action? action = input switch
        {
            MonitorInput.Started started => () => OnStarted(started),
            MonitorInput.ClientReady ready => () => OnReady(ready),
            MonitorInput.ClientMessage message => () => OnClientMessage(message),
            MonitorInput.ClientClosed closed when _monitor.Find(closed.Connection) is { } session => () => OnClosed(session),
            MonitorInput.MonitorMessage message when !_monitor.IsWithdrawn => () => OnMonitorMessage(message.Address, message.Message),
            MonitorInput.ClientClosed or MonitorInput.MonitorMessage => null,
            MonitorInput.MonitorLost lost => () => _quorum.OnConnectionLost(lost.Address),
            MonitorInput.ManagerMessage message => () => _managers.OnMessage(message.Connection, message.Message, message.TransactionId),
            MonitorInput.ManagerLost lost => () => _managers.OnLost(lost.Connection, lost.Reason),
            MonitorInput.TimerFired fired => () => _quorum.Step(new QuorumInput.TimerFired(fired.Timer)),
            MonitorInput.Stored stored => () => OnStored(stored),
            MonitorInput.StoreFailed failed => () => _quorum.Step(new QuorumInput.StoreFailed(failed.Reason)),
            MonitorInput.StopRequested => () => _quorum.Step(new QuorumInput.StopRequested()),
            MonitorInput.SpaceMeasured measured => () => _monitor.Service<HealthService>().Measured(measured.Space),
            MonitorInput.Asked asked => () => asked.Reply(_commands.Tell(Peer(), new MCommand(_monitor.Fsid, [asked.Command]))),
            MonitorInput.Computed computed => () => _requests.OnComputed(computed.Result),
            MonitorInput.Slowed slowed => () => _quorum.Step(new QuorumInput.Slowed(slowed.Factor)),
            MonitorInput.Tick => TickAndServeBacklog,
        };
        action?.Invoke();
    }

    private void OnStored(MonitorInput.Stored stored)
    {
        _quorum.Step(new QuorumInput.Stored(stored.Number, stored.Blocked));
        _monitor.Service<HealthService>().Disk.Note(stored.Blocked, _quorum.DiskLatency, _quorum.IsDiskFailing);
    }

    private void TickAndServeBacklog()
    {
        OnTick();
        ServeBacklog();
    }

    private void OnStarted(MonitorInput.Started started)
    {
        if (MonitorSeed.ReadMonMap(_monitor.Store) is { } seed)
        {
            _monitor.MonMap = seed;
        }

        _replies.Load();
        foreach (var service in _monitor.PaxosServices)
        {
            service.Refresh();
        }

        foreach (var service in _monitor.PaxosServices)
        {
            service.RunPostRefresh();
        }

        _nextTick = _monitor.Elapsed + _monitor.Options.TickInterval;
        _outsideSince = _monitor.Elapsed;
        _quorum.Step(new QuorumInput.Started([.. started.Hints.Select(static hint => hint.ToString())]));
    }

    private void OnReady(MonitorInput.ClientReady ready)
    {
        if (ready.Peer.Identity is not { } identity)
        {
            _monitor.Effects.Add(new MonitorEffect.Close(ready.Connection, "the client is not authenticated"));
            return;
        }

        var caps = identity.AllowAll ? MonitorCaps.AllowAll : MonitorCaps.Parse(identity.Caps);
        var session = new MonitorSession(
            ready.Connection, identity.Name, identity.GlobalId, ready.Peer.Addresses, ready.Socket, ready.Peer.Features, caps)
        {
            PeerType = ready.Peer.Type,
            PendingKeyStamp = identity.PendingKeyStamp,
        };
        _monitor.Add(session);
        _monitor.Activity.Counters["session_add"]++;
        foreach (var service in _monitor.Services)
        {
            service.OnSessionStart(session);
        }
    }

    private void OnClosed(MonitorSession session)
    {
        _monitor.Remove(session.Connection);
        _requests.Drop(session);
        _monitor.Activity.Leave(session);
        foreach (var service in _monitor.Services)
        {
            service.OnSessionEnd(session);
        }
    }

    private void OnClientMessage(MonitorInput.ClientMessage input)
    {
        if (_monitor.Find(input.Connection) is not { } session)
        {
            return;
        }

        session.LastSeen = _monitor.Elapsed;
        switch (input.Message)
        {
            case MMonGetMap:
                _monitor.Send(session, _monitor.Service<MonmapService>().Message());
                break;
            case MMonSubscribe subscribe:
                _subscriptions.Take(session, subscribe);
                break;
            case MForward or MRoute or MMonElection or MMonPaxos or MMonProbe or MMonSync:
                _monitor.Close(session, "the client sent a message that only monitors may send");
                break;
            default:
                _requests.Take(new MonitorOperation(session, input.Message, input.TransactionId)
                {
                    ElectionEpoch = _monitor.ElectionEpoch,
                    Size = input.Size,
                });
                break;
        }
    }

    private void OnMonitorMessage(string address, Message message)
    {
        switch (message)
        {
            case MForward when _monitor.IsInQuorum && !_monitor.Quorum.Contains(RankOf(address)):
                break; // The sender is not in the quorum, so the request may be stale. It resends its clients' requests after it rejoins.
            case MForward forward:
                OnForward(address, forward);
                break;
            case MRoute route:
                _requests.OnRoute(route);
                break;
            case MTimeCheck2 check:
                _monitor.Service<TimeCheckService>().OnMessage(RankOf(address), check);
                break;
            case MMonJoin or MMonGlobalId or MLog or MMonCommand:
                _requests.Take(new MonitorOperation(Peer(), message, 0) { ElectionEpoch = _monitor.ElectionEpoch });
                break;
            default:
                _quorum.OnMessage(address, message);
                break;
        }
    }

    private int RankOf(string address) => _quorum.RankOf(address);

    private void OnForward(string address, MForward forward)
    {
        try
        {
            var caps = MonitorCaps.Parse(forward.Caps);
            var session = new MonitorSession(
                0,
                forward.EntityName,
                (ulong)Math.Max(0, forward.Request.Source.Number),
                forward.ClientAddresses,
                forward.ClientSocketAddress,
                forward.ConnectionFeatures, caps);
            _requests.Take(new MonitorOperation(
                session, forward.Request.Open(), forward.Request.TransactionId, new ForwardRoute(address, forward.ForwardId))
            {
                ElectionEpoch = _monitor.ElectionEpoch,
                Size = forward.Request.Size,
            });
        }
        catch (WireFormatException error)
        {
            _monitor.Effects.Add(
                new MonitorEffect.Report(LogLevel.Warning, $"cannot decode a request forwarded by {address}: {error.Message}"));
        }
    }

    private void OnTick()
    {
        if (_monitor.Elapsed < _nextTick)
        {
            // This tick is early. It was requested for a proposal that is due, or by a service with its own deadline.
            foreach (var service in _monitor.Services.Where(service => _monitor.IsInQuorum && service.WakeAt <= _monitor.Elapsed))
            {
                service.Tick();
            }

            return;
        }

        _nextTick = _monitor.Elapsed + _monitor.Options.TickInterval;
        if (_monitor.IsInQuorum)
        {
            _outsideSince = null;
            foreach (var service in _monitor.Services)
            {
                service.Tick();
            }

            _proposals.CheckTrimming();
            return;
        }

        _outsideSince ??= _monitor.Elapsed;
        _quorum.NoQuorumWarning.LogIfDue(_monitor.Elapsed - _outsideSince.Value);
        if (_wasLeftOut || _monitor.Elapsed - _outsideSince > _monitor.Options.OutsideLimit)
        {
            DisconnectClients();
        }
    }

    /// <summary>Clients wait out an election, but a failing disk keeps this monitor out for long, and the others can serve them.</summary>
    private void DisconnectClientsIfLeftOut()
    {
        var isLeftOut = _quorum.IsLeftOutForDisk;
        if (isLeftOut && !_wasLeftOut)
        {
            DisconnectClients();
        }

        _wasLeftOut = isLeftOut;
    }

    private void DisconnectClients()
    {
        foreach (var session in _monitor.Sessions)
        {
            _monitor.Close(session, "this monitor is not in the quorum");
        }
    }

    private void ServeBacklog()
    {
        _backlogSince = null;
        _subscriptions.SendDeferred();
        _requests.ServeBacklog();
    }

    private void AnnounceTick()
    {
        _backlogSince = _requests.HasBacklog || _subscriptions.HasBacklog ? _backlogSince ?? _monitor.Elapsed : null;
        var due = Earlier(_nextTick, _proposals.Due);
        due = Earlier(due, _backlogSince);
        due = Earlier(due, _managers.WakeAt);
        due = Earlier(due, _subscriptions.WakeAt);
        if (_monitor.IsInQuorum)
        {
            foreach (var service in _monitor.Services)
            {
                due = Earlier(due, service.WakeAt);
            }
        }

        if (_announcedTick != due || due <= _monitor.Elapsed)
        {
            _announcedTick = due;
            _monitor.Effects.Add(new MonitorEffect.TickAt(due));
        }
    }

    private static TimeSpan Earlier(TimeSpan time, TimeSpan? other) => other < time ? other.Value : time;

    private static MonitorSession Peer() => new(
        0,
        new EntityName(EntityType.Monitor, ""),
        0,
        EntityAddressVector.Empty,
        EntityAddress.None,
        Features.Default,
        MonitorCaps.AllowAll);
}
