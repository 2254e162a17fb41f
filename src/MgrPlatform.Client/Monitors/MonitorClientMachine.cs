using MgrPlatform.Commands;
using MgrPlatform.Messenger;
using MgrPlatform.Wire.Cephx;
using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Maps.Mon;
using MgrPlatform.Wire.Messages;
using MgrPlatform.Wire.Messages.Mon;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Client.Monitors;

/// <summary>
/// The state machine of a monitor client. It finds a monitor, authenticates, subscribes to maps, sends commands, and reconnects
/// with the same global ID after a failure. It has no socket, clock or task. One loop owns it and must call it again at
/// <see cref="NextWake"/>.
/// </summary>
public sealed class MonitorClientMachine
{
    // A session shorter than this counts as a failed attempt, which delays the next attempt at that monitor.
    private static readonly TimeSpan ShortSession = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan BackoffDecayInterval = TimeSpan.FromSeconds(10);

    private readonly MonitorClientOptions _options;
    private readonly MonitorHunt _hunt;
    private readonly MonitorInbox _inbox;
    private readonly ClusterCheck _check;
    private readonly TicketKeeper _tickets;
    private readonly SubscriptionTable _subscriptions = new();
    private readonly PendingCommands _commands;
    private readonly ClusterLogQueue _log;
    private readonly UndecodableMaps _undecodable = new();
    private readonly WaitingMessages _waiting;
    private Phase _phase;
    private MonitorSession? _session;
    private ulong _globalId;
    private bool _wantsNewGlobalId;
    private bool _wasConnected;
    private string _closedReason = "the client is closed";

    public MonitorClientMachine(MonitorClientOptions options, EntityAddressVector addresses, FillRandom random)
    {
        _options = options;
        Addresses = addresses;
        _hunt = new MonitorHunt(options, random);
        _inbox = new MonitorInbox(_subscriptions);
        _check = new ClusterCheck(options, _inbox);
        _tickets = new TicketKeeper(options.Key, options.Services, options.RotatingService, random);
        _commands = new PendingCommands(options.CommandLimit, options.CommandBytes);
        _log = new ClusterLogQueue(options.Name, options.LogLimit);
        _waiting = new WaitingMessages(options.MessageLimit);
        foreach (var name in (string[])["config", "monmap", .. options.Subscriptions])
        {
            _subscriptions.Want(name, 0, once: false);
        }
    }

    private enum Phase
    {
        Idle,
        Running,
        Over,
    }

    /// <summary>This entity's addresses, which cluster log entries include.</summary>
    public EntityAddressVector Addresses { get; set; }

    public MonMap? MonMap => _inbox.MonMap;

    /// <summary>Why the monitors refuse to restore a lost session; null if there is a session, or if they do not respond.</summary>
    public string? Refusal { get; private set; }

    /// <summary>What the client is waiting for, to show in a timeout message.</summary>
    public string WaitingFor => _session is null ? _hunt.LastFailure : $"the monitor has sent no {_inbox.FirstMissing}";

    /// <summary>The driver must deliver <see cref="MonitorClientInput.TimePassed"/> at this time, at the latest.</summary>
    public TimeSpan NextWake
    {
        get
        {
            if (_phase != Phase.Running)
            {
                return TimeSpan.MaxValue;
            }

            var wake = _commands.NextDeadline is { } deadline && deadline < _hunt.NextWake ? deadline : _hunt.NextWake;
            return _session is null
                ? wake
                : new[] { wake, _tickets.NextWake, _log.NextSend ?? TimeSpan.MaxValue, _session.BackoffDecayAt, _undecodable.RetryAt }
                    .Min();
        }
    }

    public void Step(Moment now, MonitorClientInput input, ICollection<MonitorClientEffect> effects)
    {
        switch (input)
        {
            case MonitorClientInput.Started when _phase == Phase.Idle:
                _phase = Phase.Running;
                _hunt.Begin(now.Uptime, isAgain: false, _tickets.Tickets, effects);
                break;
            case MonitorClientInput.Stopped:
                Stop(effects);
                return;
            case MonitorClientInput.CommandGiven command:
                OnCommand(command, effects);
                break;
            case MonitorClientInput.VersionAsked question:
                OnVersion(question, effects);
                break;
            case MonitorClientInput.Abandoned abandoned:
                _commands.Remove(abandoned.Id);
                break;
            case MonitorClientInput.SubscriptionWanted wanted:
                _inbox.Want(wanted.Name, wanted.Start, wanted.Once);
                break;
            case MonitorClientInput.SubscriptionDropped dropped:
                _subscriptions.Drop(dropped.Name);
                break;
            case MonitorClientInput.Logged line:
                _log.Add(now.Wall, line.Level, line.Channel, line.Text, Instance, Addresses, line.Module);
                break;
            case MonitorClientInput.MessageGiven given:
                OnMessageGiven(given, effects);
                break;
            case MonitorClientInput.TicketRejected:
                _tickets.RefreshTickets(now);
                break;
            case MonitorClientInput.RotatingKeysStale:
                _tickets.RefreshRotatingKeys(now);
                break;
            case MonitorClientInput.Reloaded reloaded when _session is null:
                OnReloaded(reloaded, effects);
                break;
            case MonitorClientInput.NewGlobalIdWanted when _phase == Phase.Running:
                RenewGlobalId(now, effects);
                break;
            case MonitorClientInput.ConnectionOpened opened when _phase == Phase.Running:
                OnOpened(opened, now, effects);
                break;
            case MonitorClientInput.ConnectionClosed closed when _phase == Phase.Running:
                OnClosed(closed, now, effects);
                break;
            case MonitorClientInput.Received received when received.Connection == _session?.Connection:
                OnReceived(received, now, effects);
                break;
            case MonitorClientInput.MapUndecodable map when map.Connection == _session?.Connection:
                OnUndecodable(map.Type, map.Reason, now, effects);
                break;
            default:
                break; // A timer tick, or an event from a connection that is no longer current.
        }

        if (_phase == Phase.Running)
        {
            OnTime(now, effects);
        }
    }

    private EntityInstance Instance => new(_options.Name.Type, long.TryParse(_options.Name.Id, out var number) ? number : (long)_globalId);

    private void OnTime(Moment now, ICollection<MonitorClientEffect> effects)
    {
        foreach (var id in _commands.TakeExpired(now.Uptime))
        {
            effects.Add(new MonitorClientEffect.Replied(id, CommandResult.Failure(Errno.TimedOut, $"timed out: {WhyNoReply()}")));
        }

        if (_session is null)
        {
            var failedRounds = _hunt.FailedRounds;
            if (_hunt.Pass(now.Uptime, _tickets.Tickets, effects))
            {
                OnRefused(now, effects);
            }
            else if (_hunt.FailedRounds != failedRounds)
            {
                Refusal = null;
                RequestReload(effects);
            }

            return;
        }

        if (_session.BackoffDecayAt <= now.Uptime)
        {
            _session.BackoffDecayAt = now.Uptime + BackoffDecayInterval;
            _hunt.ReduceBackoff();
            _hunt.RecordSuccess(_session.Address);
        }

        // A new session would resend the pending commands, so a planned reconnect waits for them if it can.
        _tickets.HasPendingCommands = _commands.Count > 0;
        if (_undecodable.RetryAt <= now.Uptime)
        {
            _undecodable.PostponeRetry(now.Uptime);
            if (_commands.Count == 0)
            {
                LoseSession("requesting a map again that could not be decoded", now, effects, isPlanned: true);
                return;
            }
        }

        if (_tickets.MustLogIn(now))
        {
            LoseSession("re-authenticating to renew the auth ticket", now, effects, isPlanned: true);
            return;
        }

        foreach (var request in _tickets.TakeDue(now))
        {
            Send(request, 0, effects);
        }

        if (_subscriptions.HasNew)
        {
            Send(new MMonSubscribe(_subscriptions.TakeNew(), _options.HostName), 0, effects);
        }

        if (MonMap is { } map && _log.Take(now) is { Count: > 0 } lines)
        {
            Send(new MLog(0, map.Fsid, lines), 0, effects);
        }
    }

    private void OnOpened(MonitorClientInput.ConnectionOpened opened, Moment now, ICollection<MonitorClientEffect> effects)
    {
        if (_hunt.Win(opened.Connection, effects) is not { } monitor)
        {
            effects.Add(new MonitorClientEffect.Close(opened.Connection));
            return;
        }

        _session = new MonitorSession(opened.Connection, monitor.Name, monitor.Address, now.Uptime)
        {
            BackoffDecayAt = now.Uptime + BackoffDecayInterval,
        };
        Refusal = null;
        _tickets.TakeLogin(opened.Tickets, now);
        effects.Add(new MonitorClientEffect.TicketsChanged(opened.Tickets, opened.GlobalId));
        if (_globalId != 0 && _globalId != opened.GlobalId && !_wantsNewGlobalId)
        {
            Happened(new MonitorEvent.GlobalIdChanged(_globalId, opened.GlobalId), effects);
        }

        _globalId = opened.GlobalId;
        _wantsNewGlobalId = false;
        Send(new MMonGetMap(), 0, effects);
        _check.Begin().ForEach(query => Send(query, 0, effects));
        Send(new MMonSubscribe(_subscriptions.TakeNew(), _options.HostName), 0, effects);
        if (MonMap is { } map)
        {
            SendCommands(map.Fsid, effects); // The fsid makes the monitors of another cluster reject them.
        }

        _waiting.TakeAll().ForEach(message => Send(message, 0, effects));
        var shown = monitor.Name.Length > 0 ? monitor.Name : $"{monitor.Address}"; // The name is unknown before the first monmap.
        Happened(new MonitorEvent.SessionOpened(shown, opened.GlobalId), effects);
    }

    private void OnClosed(MonitorClientInput.ConnectionClosed closed, Moment now, ICollection<MonitorClientEffect> effects)
    {
        if (closed.Connection == _session?.Connection)
        {
            foreach (var id in closed.Reason.Kind == CloseKind.Oversized ? _commands.TakeAll() : [])
            {
                effects.Add(new MonitorClientEffect.Replied(id, Oversized.Reply($"the monitor at {_session.Address}", closed.Reason)));
            }

            LoseSession(closed.Reason.Text, now, effects);
        }
        else if (_hunt.Fail(closed.Connection, closed.Reason, now.Uptime, _tickets.Tickets, effects))
        {
            OnRefused(now, effects);
        }
    }

    private void RenewGlobalId(Moment now, ICollection<MonitorClientEffect> effects)
    {
        _wantsNewGlobalId = true;
        _tickets.Forget();
        _waiting.TakeAll(); // Drop the queued messages, which describe the previous instance.
        if (_session is not null)
        {
            LoseSession("re-authenticating to get a new global ID", now, effects, isPlanned: true);
            return;
        }

        _hunt.End(effects); // The attempts in progress would reclaim the old ID.
        _hunt.Begin(now.Uptime, isAgain: false, null, effects);
    }

    private void LoseSession(string reason, Moment now, ICollection<MonitorClientEffect> effects, bool isPlanned = false)
    {
        var session = _session!;
        _session = null;
        effects.Add(new MonitorClientEffect.Close(session.Connection));
        if (now.Uptime - session.OpenedAt < ShortSession && !_wantsNewGlobalId)
        {
            _hunt.RecordFailure(session.Address, now.Uptime);
        }

        _tickets.LoseSession();
        _subscriptions.Forget();
        _log.Forget();
        Happened(new MonitorEvent.SessionLost(reason, isPlanned), effects);
        _hunt.Begin(now.Uptime, isAgain: !isPlanned, _tickets.Tickets, effects);
    }

    /// <summary>
    /// Handles a rejection by the monitors. It is fatal on the first connection. Later, the monitors may have lost their rotating
    /// keys, so the client keeps retrying with a new global ID. A long-running daemon must not give up because of one rejection.
    /// </summary>
    private void OnRefused(Moment now, ICollection<MonitorClientEffect> effects)
    {
        var refusal = _hunt.Refusal!;
        if (_wasConnected)
        {
            Refusal = MonitorRefusal.Explain(_options, refusal);
            effects.Add(new MonitorClientEffect.Noted(Refusal));
            RequestReload(effects);
            _tickets.Forget();
            _hunt.Begin(now.Uptime, isAgain: true, null, effects);
            return;
        }

        var result = refusal.BadMethod?.Result ?? 0;
        Fail(result < 0
            && result != -Errno.NotSupported ? -result : Errno.AccessDenied, MonitorRefusal.Explain(_options, refusal), effects);
    }

    private void RequestReload(ICollection<MonitorClientEffect> effects)
    {
        if (_wasConnected && _options.Reload is not null)
        {
            effects.Add(new MonitorClientEffect.Reload());
        }
    }

    private void OnReloaded(MonitorClientInput.Reloaded reloaded, ICollection<MonitorClientEffect> effects)
    {
        _hunt.AddSeeds(reloaded.Seeds);

        // The keyring may be replaced before the monitors know the new key, so the old one is used for as long as they accept it.
        if (Refusal is not null && reloaded.Key is { } key)
        {
            _tickets.Key = key;
            effects.Add(new MonitorClientEffect.KeyChanged(key));
        }
    }

    private void OnReceived(MonitorClientInput.Received received, Moment now, ICollection<MonitorClientEffect> effects)
    {
        if (_check.FindProblem(received.Message) is { } problem)
        {
            Fail(Errno.Invalid, $"the monitor at {_session!.Address} {problem}", effects);
            return;
        }

        var had = MonMap;
        var type = received.Message.Kind.Type;
        try
        {
            _inbox.Take(received, _commands, _tickets, _log, now, effects);
        }
        catch (WireFormatException error) when (type == MessageType.OsdMap)
        {
            // OSD maps are decoded only when they are applied.
            OnUndecodable(type, error.Message, now, effects);
            return;
        }

        if (type != MessageType.OsdMap || !_inbox.NeedsFullOsdMap)
        {
            _undecodable.Remove(type, effects);
        }

        if (_inbox.MonMap is { } map && map != had)
        {
            OnMonMap(map, had, now, effects);
        }

        if (!_wasConnected && _phase == Phase.Running && MonMap is not null && _inbox.HasConfig && !_tickets.LacksRotatingKeys)
        {
            _wasConnected = true;
            effects.Add(new MonitorClientEffect.Connected());
        }
    }

    private void OnUndecodable(MessageType type, string reason, Moment now, ICollection<MonitorClientEffect> effects)
    {
        _undecodable.Add(type, reason, now.Uptime, effects);
        if (MonMap is null && type == MessageType.MonMap)
        {
            Fail(UndecodableMaps.Errno, _undecodable.Problem!, effects);
        }
    }

    private void OnMonMap(MonMap map, MonMap? had, Moment now, ICollection<MonitorClientEffect> effects)
    {
        _hunt.Use(map);
        if (had is null)
        {
            SendCommands(map.Fsid, effects);
        }
        else if (had.AuthEpoch != map.AuthEpoch)
        {
            _tickets.RenewAll(now);
        }

        if (had is not null && !_session!.IsIn(map) && _session.IsIn(had))
        {
            LoseSession($"{_session.Address} was removed from the monmap", now, effects);
        }
    }

    private void OnCommand(MonitorClientInput.CommandGiven command, ICollection<MonitorClientEffect> effects)
    {
        if (Oversized.CheckCommand(command.Command, command.Data) is { } refusal)
        {
            effects.Add(new MonitorClientEffect.Replied(command.Id, refusal));
        }
        else if (_phase == Phase.Over || !_commands.TryAdd(command.Id, command.Command, command.Data, command.Deadline))
        {
            Refuse(command.Id, effects);
        }
        else if (_session is not null && MonMap is { } map)
        {
            Send(_commands.ToMessage(command.Id, map.Fsid), command.Id, effects);
        }
    }

    private void OnVersion(MonitorClientInput.VersionAsked question, ICollection<MonitorClientEffect> effects)
    {
        if (_phase == Phase.Over || !_commands.TryAdd(question.Id, question.What, default, question.Deadline, asksVersion: true))
        {
            Refuse(question.Id, effects);
        }
        else if (_session is not null && MonMap is { } map)
        {
            Send(_commands.ToMessage(question.Id, map.Fsid), 0, effects);
        }
    }

    private void Refuse(ulong id, ICollection<MonitorClientEffect> effects) => effects.Add(new MonitorClientEffect.Replied(
        id,
        _phase == Phase.Over
            ? CommandResult.Failure(Errno.NotConnected, _closedReason)
            : CommandResult.Failure(Errno.TryAgain, $"too many pending monitor commands ({_commands.Count})")));

    private void OnMessageGiven(MonitorClientInput.MessageGiven given, ICollection<MonitorClientEffect> effects)
    {
        if (_session is not null)
        {
            Send(given.Message, 0, effects);
            return;
        }

        _waiting.Add(given.Message, given.ReplacesEarlier);
    }

    private void SendCommands(Guid fsid, ICollection<MonitorClientEffect> effects)
    {
        foreach (var (id, message) in _commands.ToMessages(fsid))
        {
            Send(message, id, effects);
        }
    }

    private void Send(Message message, ulong transactionId, ICollection<MonitorClientEffect> effects) =>
        effects.Add(new MonitorClientEffect.Send(_session!.Connection, message, transactionId));

    private static void Happened(MonitorEvent what, ICollection<MonitorClientEffect> effects) =>
        effects.Add(new MonitorClientEffect.Happened(what));

    private string WhyNoReply() => _session is null ? _hunt.LastFailure : $"the monitor at {_session.Address} is not responding";

    private void Fail(int errno, string text, ICollection<MonitorClientEffect> effects)
    {
        _closedReason = text;
        Stop(effects);
        effects.Add(new MonitorClientEffect.Failed(errno, text));
    }

    private void Stop(ICollection<MonitorClientEffect> effects)
    {
        _phase = Phase.Over;
        _hunt.End(effects);
        if (_session is not null)
        {
            effects.Add(new MonitorClientEffect.Close(_session.Connection));
            _session = null;
        }

        foreach (var id in _commands.TakeAll())
        {
            Refuse(id, effects);
        }
    }
}
