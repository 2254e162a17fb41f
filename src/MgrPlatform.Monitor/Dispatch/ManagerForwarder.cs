using MgrPlatform.Commands;
using MgrPlatform.Commands.Caps;
using MgrPlatform.Monitor.Events;
using MgrPlatform.Monitor.Services;
using MgrPlatform.Monitor.Services.Auth;
using MgrPlatform.Monitor.Services.Mgr;
using MgrPlatform.Monitor.Sessions;
using MgrPlatform.Wire.Messages;
using MgrPlatform.Wire.Messages.Commands;
using MgrPlatform.Wire.Primitives;
using LogLevel = Microsoft.Extensions.Logging.LogLevel;

namespace MgrPlatform.Monitor.Dispatch;

/// <summary>
/// Forwards manager commands from this monitor's clients to the active manager. Each command is kept until its reply arrives. All
/// are resent if the connection breaks or the manager fails over. As with ceph-mon, they wait while no manager is active.
/// </summary>
internal sealed class ManagerForwarder(MonitorContext monitor)
{
    // The same limit as ceph-mon's default: 30% (mon_mgr_proxy_client_bytes_ratio) of mon_client_bytes.
    private const long MaxBytesInFlight = 30 * 1024 * 1024;

    // Half of the number of messages that a connection can queue.
    private const int MaxInFlight = 2048;

    // The limit per client, so that one client cannot use all slots.
    private const int SessionLimit = 1000;

    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(1);

    private readonly SortedDictionary<ulong, PendingCommand> _inFlight = [];
    private long _bytesInFlight;
    private ulong _lastId;
    private long _connection;
    private bool _isConnected;
    private EntityAddressVector _target = EntityAddressVector.Empty;
    private TimeSpan _retryAt;
    private bool _isOutageLogged;

    /// <summary>
    /// The time of the next connection attempt, when <see cref="ConnectIfNeeded"/> must run even without an input; null if none is needed.
    /// </summary>
    public TimeSpan? WakeAt => _inFlight.Count > 0 && !IsConnected && Manager.Msgr2 is not null ? _retryAt : null;

    private EntityAddressVector Manager =>
        monitor.Service<MgrService>().Map is { Available: true } map ? map.ActiveAddresses : EntityAddressVector.Empty;

    private bool IsConnected => _isConnected && _target.Equals(Manager);

    public void Take(MonitorOperation operation, MMonCommand command)
    {
        var session = operation.Session;
        var caller = new RelayedCaller(ManagerCapsOf(session), session.Socket);
        var size = command.Command.Sum(static part => (long)part.Length) + command.Data.Length + caller.Caps.Length;
        if (_inFlight.Count >= MaxInFlight || _bytesInFlight + size > MaxBytesInFlight || session.ForwardedToManager >= SessionLimit)
        {
            Reply(operation, command, -Errno.TryAgain, "hit limit on proxied mgr commands", default);
            return;
        }

        var pending = new PendingCommand(operation, command, caller, size);
        _inFlight.Add(++_lastId, pending);
        _bytesInFlight += size;
        session.ForwardedToManager++;
        if (IsConnected)
        {
            Send(_lastId, pending);
        }
    }

    /// <summary>
    /// Runs after every input. If commands are pending and the active manager is not connected, connects and resends them.
    /// </summary>
    public void ConnectIfNeeded()
    {
        if (_inFlight.Count == 0 || IsConnected || Manager is not { Msgr2: not null } manager)
        {
            return;
        }

        if (_target.Equals(manager) && monitor.Elapsed < _retryAt)
        {
            return; // Wait for the retry interval.
        }

        _target = manager;
        _isConnected = true;
        _retryAt = monitor.Elapsed + RetryInterval;
        monitor.Effects.Add(new MonitorEffect.ConnectToManager(++_connection, manager));
        foreach (var (id, pending) in _inFlight.ToList())
        {
            Send(id, pending);
        }
    }

    public void OnMessage(long connection, Message message, ulong transactionId)
    {
        if (connection == _connection && message is MMgrCommandReply reply && Remove(transactionId) is { } pending)
        {
            _isOutageLogged = false;
            Reply(pending.Operation, pending.Command, reply.Result, reply.Status, reply.Data);
        }
    }

    public void OnLost(long connection, string reason)
    {
        if (connection != _connection)
        {
            return;
        }

        _isConnected = false;
        if (_inFlight.Count > 0 && !_isOutageLogged)
        {
            _isOutageLogged = true; // Log once per outage, not at every retry.
            monitor.Effects.Add(new MonitorEffect.Report(
                LogLevel.Warning, $"commands are queued because the active manager is unreachable at {_target}: {reason}"));
        }
    }

    /// <summary>Discards the pending commands of a session that has closed.</summary>
    public void Drop(MonitorSession session)
    {
        if (session.ForwardedToManager == 0)
        {
            return;
        }

        foreach (var (id, _) in _inFlight.Where(pair => ReferenceEquals(pair.Value.Operation.Session, session)).ToList())
        {
            Remove(id);
        }
    }

    private string ManagerCapsOf(MonitorSession session)
    {
        // The keys of managers, and some admin keys, have no mgr caps. Both may give themselves any.
        if (session.Caps.IsAllowAll || (session.Type == EntityType.Manager && session.May("auth", CapPermissions.All)))
        {
            return "allow *";
        }

        return monitor.Service<AuthService>().Keys.Entities.GetValueOrDefault(session.Name)?.Caps.GetValueOrDefault("mgr") ?? "";
    }

    private PendingCommand? Remove(ulong id)
    {
        if (_inFlight.Remove(id, out var pending))
        {
            _bytesInFlight -= pending.Size;
            pending.Operation.Session.ForwardedToManager--;
        }

        return pending;
    }

    private void Send(ulong id, PendingCommand pending)
    {
        var (text, term) = ManagerTerm.Split(string.Concat(pending.Command.Command));
        if (term is not null && term != ManagerTerm.Of(monitor.Service<MgrService>().Map))
        {
            Remove(id); // A replaced manager must not make a change through its successor.
            Reply(pending.Operation, pending.Command, ManagerTerm.Ended.Code, ManagerTerm.Ended.Status, default);
            return;
        }

        // An empty fsid makes ceph-mgr treat this as a cluster command, and not as a 'tell' to that manager.
        var command = new MMgrCommand(Guid.Empty, term is null ? pending.Command.Command : [text])
        {
            Data = pending.Command.Data,
            Caller = pending.Caller,
        };
        monitor.Effects.Add(new MonitorEffect.SendToManager(command, id));
    }

    private void Reply(MonitorOperation operation, MMonCommand command, int code, string status, ReadOnlyMemory<byte> output) =>
        monitor.Reply(operation, new MMonCommandAck(0, code, status, command.Command) { Data = output });

    private sealed record PendingCommand(MonitorOperation Operation, MMonCommand Command, RelayedCaller Caller, long Size);
}
