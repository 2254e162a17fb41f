using MgrPlatform.Client.Monitors;
using MgrPlatform.Commands;
using MgrPlatform.Messenger;
using MgrPlatform.Wire.Maps.Mgr;
using MgrPlatform.Wire.Messages;
using MgrPlatform.Wire.Messages.Commands;
using MgrPlatform.Wire.Messages.Mgr;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Client.Managers;

/// <summary>
/// The state machine of a manager client. It keeps a session with the active manager, follows failovers, and resends commands that
/// got no reply. For a daemon, it also schedules the reports. It has no socket, clock or task. One loop owns it and must call it
/// again at <see cref="NextWake"/>.
/// </summary>
/// <param name="reports">True for a daemon that sends reports, or false for a tool that only sends commands.</param>
/// <param name="commandLimit">The maximum number of pending commands. Further ones fail with EAGAIN.</param>
public sealed class ManagerClientMachine(bool reports, int commandLimit)
{
    /// <summary>The minimum interval between attempts to connect to the same manager.</summary>
    public static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(1);

    private const int NoSuchDevice = 6; // ENXIO: what librados returns for a manager that is not active.

    private static readonly TimeSpan MinPeriod = TimeSpan.FromSeconds(1);

    private readonly OrderedDictionary<ulong, ManagerClientInput.CommandGiven> _commands = [];
    private MgrMap? _map;
    private string? _mapProblem;
    private Session? _session;
    private TimeSpan _lastAttempt = TimeSpan.MinValue;
    private TimeSpan _reportAt = TimeSpan.MaxValue;
    private string _lastFailure = "";
    private int _lastConnection;
    private bool _isOver;

    /// <summary>What pending commands are waiting for, to show in a timeout message.</summary>
    public string WaitingFor => _map switch
    {
        null => "the monitors have sent no mgrmap",
        _ when _session is { IsOpen: true } => $"mgr.{_map.ActiveName} is not responding",
        _ when IsAvailable => $"no connection to mgr.{_map.ActiveName}{(_lastFailure.Length > 0 ? ": " + _lastFailure : "")}",
        { ActiveName.Length: > 0 } => $"mgr.{_map.ActiveName} is not available yet",
        _ => "no manager is active",
    };

    public TimeSpan NextWake
    {
        get
        {
            if (_isOver)
            {
                return TimeSpan.MaxValue;
            }

            var wake = _commands.Count == 0 ? TimeSpan.MaxValue : _commands.Values.Min(static command => command.Deadline);
            wake = _session is { IsOpen: true } && _reportAt < wake ? _reportAt : wake;
            return MayConnect && RetryAt < wake ? RetryAt : wake;
        }
    }

    private bool IsAvailable => _map is { Available: true } map && map.ActiveAddresses.Msgr2 is not null;

    /// <summary>A daemon always connects, in order to report. A tool connects only when it has a pending command.</summary>
    private bool MayConnect => _session is null && IsAvailable && (reports || _commands.Count > 0);

    private TimeSpan RetryAt => _lastAttempt == TimeSpan.MinValue ? TimeSpan.MinValue : _lastAttempt + RetryInterval;

    public void Step(TimeSpan now, ManagerClientInput input, ICollection<ManagerClientEffect> effects)
    {
        switch (input)
        {
            case ManagerClientInput.MapChanged changed:
                OnMap(changed.Map, effects);
                break;
            case ManagerClientInput.MapProblemChanged changed:
                _mapProblem = changed.Problem;
                break;
            case ManagerClientInput.ConnectionOpened opened when opened.Connection == _session?.Connection:
                OnOpened(effects);
                break;
            case ManagerClientInput.ConnectionClosed closed when closed.Connection == _session?.Connection:
                OnClosed(closed.Reason, effects);
                break;
            case ManagerClientInput.Received received when received.Connection == _session?.Connection:
                OnReceived(received, now, effects);
                break;
            case ManagerClientInput.CommandGiven command:
                OnCommand(command, effects);
                break;
            case ManagerClientInput.Abandoned abandoned:
                _commands.Remove(abandoned.Id);
                break;
            case ManagerClientInput.Stopped:
                Stop(effects);
                break;
            default:
                break; // A timer tick, or an event from a connection that is no longer current.
        }

        if (!_isOver)
        {
            OnTime(now, effects);
        }
    }

    private void OnTime(TimeSpan now, ICollection<ManagerClientEffect> effects)
    {
        foreach (var command in _commands.Values.ToArray())
        {
            if (FindFailure(command, now) is { } failure)
            {
                _commands.Remove(command.Id);
                Reply(command.Id, failure, effects);
            }
        }

        if (MayConnect && RetryAt <= now)
        {
            _lastAttempt = now;
            _session = new Session(++_lastConnection, _map!.ActiveGid, _map.ActiveAddresses);
            effects.Add(new ManagerClientEffect.Open(_session.Connection, _session.Addresses));
        }

        if (_session is { IsOpen: true, Wanted: { } wanted } && _reportAt <= now)
        {
            _reportAt = now + Period(wanted);
            effects.Add(new ManagerClientEffect.Report(_session.Connection, wanted));
        }
    }

    /// <returns>The error with which the command fails, or null if it can keep waiting.</returns>
    private CommandResult? FindFailure(ManagerClientInput.CommandGiven command, TimeSpan now)
    {
        if (_mapProblem is not null && _session is null)
        {
            return CommandResult.Failure(UndecodableMaps.Errno, _mapProblem);
        }

        if (IsForAnotherManager(command))
        {
            var active = _map!.ActiveName.Length > 0 ? $"mgr.{_map.ActiveName} is" : "no manager is";
            return CommandResult.Failure(NoSuchDevice, $"mgr.{command.OnlyManager} is not the active manager; {active} active");
        }

        return command.Deadline <= now ? CommandResult.Failure(Errno.TimedOut, $"timed out: {WaitingFor}") : null;
    }

    private bool IsForAnotherManager(ManagerClientInput.CommandGiven command) =>
        command.OnlyManager is { } name && _map is not null && _map.ActiveName != name;

    private static TimeSpan Period(MMgrConfigure wanted)
    {
        var period = TimeSpan.FromSeconds(wanted.StatsPeriodSeconds);
        return period > MinPeriod ? period : MinPeriod;
    }

    private void OnMap(MgrMap map, ICollection<ManagerClientEffect> effects)
    {
        var isAnother = _map is null || _map.ActiveGid != map.ActiveGid || !_map.ActiveAddresses.Equals(map.ActiveAddresses);
        _map = map;
        if (isAnother)
        {
            // The retry interval does not apply to a new manager.
            _lastAttempt = TimeSpan.MinValue;
            _lastFailure = "";
        }

        // A manager is briefly unavailable while it publishes a new command table. Leaving then would run pending commands twice.
        if (_session is not null && isAnother)
        {
            Leave(effects);
        }
    }

    private void OnOpened(ICollection<ManagerClientEffect> effects)
    {
        _session!.IsOpen = true;
        _lastFailure = "";
        effects.Add(new ManagerClientEffect.SessionChanged(_map!.ActiveName));
        if (reports)
        {
            effects.Add(new ManagerClientEffect.Introduce(_session.Connection));
        }

        foreach (var command in _commands.Values)
        {
            Send(command, effects);
        }
    }

    private void OnClosed(CloseReason reason, ICollection<ManagerClientEffect> effects)
    {
        if (reason.Kind == CloseKind.AuthenticationRefused)
        {
            effects.Add(new ManagerClientEffect.RefreshTickets());
        }

        if (reason.Kind == CloseKind.Oversized && _session!.IsOpen)
        {
            foreach (var id in _commands.Keys)
            {
                Reply(id, Oversized.Reply($"mgr.{_map!.ActiveName}", reason), effects);
            }

            _commands.Clear();
        }

        _lastFailure = reason.Text;
        Leave(effects);
    }

    private void OnReceived(ManagerClientInput.Received received, TimeSpan now, ICollection<ManagerClientEffect> effects)
    {
        switch (received.Message)
        {
            case MMgrCommandReply reply when _commands.Remove(received.TransactionId):
                Reply(received.TransactionId, new CommandResult(reply.Result, reply.Data, reply.Status), effects);
                break;
            case MCommandReply reply when _commands.Remove(received.TransactionId):
                Reply(received.TransactionId, new CommandResult(reply.Result, reply.Data, reply.Status), effects);
                break;
            case MMgrConfigure wanted when reports:
                _session!.Wanted = wanted;
                _reportAt = now;
                break;
            default:
                break; // A reply to an abandoned command, or the manager's echo of MMgrClose.
        }
    }

    private void OnCommand(ManagerClientInput.CommandGiven command, ICollection<ManagerClientEffect> effects)
    {
        if (_isOver)
        {
            Reply(command.Id, CommandResult.Failure(Errno.NotConnected, "the client is closed"), effects);
        }
        else if (Oversized.CheckCommand(command.Command, command.Data) is { } refusal)
        {
            Reply(command.Id, refusal, effects);
        }
        else if (_commands.Count >= commandLimit)
        {
            Reply(command.Id, CommandResult.Failure(Errno.TryAgain, $"too many pending manager commands ({commandLimit})"), effects);
        }
        else
        {
            _commands.Add(command.Id, command);
            if (_session is { IsOpen: true } && !IsForAnotherManager(command))
            {
                Send(command, effects);
            }
        }
    }

    private void Send(ManagerClientInput.CommandGiven command, ICollection<ManagerClientEffect> effects)
    {
        Message message = command.TellFsid is { } fsid
            ? new MCommand(fsid, [command.Command]) { Data = command.Data }
            : new MMgrCommand(Guid.Empty, [command.Command]) { Data = command.Data };
        effects.Add(new ManagerClientEffect.Send(_session!.Connection, message, command.Id));
    }

    private static void Reply(ulong id, CommandResult result, ICollection<ManagerClientEffect> effects) =>
        effects.Add(new ManagerClientEffect.Replied(id, result));

    private void Leave(ICollection<ManagerClientEffect> effects)
    {
        effects.Add(new ManagerClientEffect.Close(_session!.Connection));
        if (_session.IsOpen)
        {
            effects.Add(new ManagerClientEffect.SessionChanged(null));
        }

        _session = null;
        _reportAt = TimeSpan.MaxValue;
    }

    private void Stop(ICollection<ManagerClientEffect> effects)
    {
        _isOver = true;
        if (_session is { IsOpen: true } && reports)
        {
            effects.Add(new ManagerClientEffect.SendClose(_session.Connection));
        }

        if (_session is not null)
        {
            Leave(effects);
        }

        foreach (var id in _commands.Keys)
        {
            Reply(id, CommandResult.Failure(Errno.NotConnected, "the client is closed"), effects);
        }

        _commands.Clear();
    }

    private sealed record Session(int Connection, ulong Gid, EntityAddressVector Addresses)
    {
        public bool IsOpen { get; set; }

        /// <summary>The manager's reporting settings, or null until it has sent them.</summary>
        public MMgrConfigure? Wanted { get; set; }
    }
}
