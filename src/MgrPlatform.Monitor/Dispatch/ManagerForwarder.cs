using MgrPlatform.Commands;
using MgrPlatform.Monitor.Events;
using MgrPlatform.Monitor.Services;
using MgrPlatform.Monitor.Services.Mgr;
using MgrPlatform.Monitor.Sessions;
using MgrPlatform.Wire.Messages;
using MgrPlatform.Wire.Messages.Commands;
using MgrPlatform.Wire.Primitives;
using LogLevel = Microsoft.Extensions.Logging.LogLevel;

namespace MgrPlatform.Monitor.Dispatch;

/// <summary>
/// Commands that our clients sent to us and the active manager answers. Each is kept until its answer has come: when the connection breaks,
/// or another manager becomes active, all of them are sent again, and while no manager is active they wait, as those of Ceph's monitors do.
/// </summary>
internal sealed class ManagerForwarder(MonitorContext monitor)
{
    // Ceph's monitors hand on no more bytes at once: 30% of what they read from clients (mon_mgr_proxy_client_bytes_ratio).
    private const long MaxBytesInFlight = 30 * 1024 * 1024;

    // Half of what a connection holds before it loses messages.
    private const int MaxInFlight = 2048;

    // One client's, which would else take the others' places.
    private const int SessionLimit = 1000;

    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(1);

    private readonly SortedDictionary<ulong, Kept> _inFlight = [];
    private long _bytesInFlight;
    private ulong _lastId;
    private long _connection;
    private bool _isConnected;
    private EntityAddressVector _target = EntityAddressVector.Empty;
    private TimeSpan _retryAt;
    private bool _isMissed;

    /// <summary>When <see cref="Look"/> has something to do though nothing else happens.</summary>
    public TimeSpan? WakeAt => _inFlight.Count > 0 && !IsConnected && Manager.Msgr2 is not null ? _retryAt : null;

    private EntityAddressVector Manager =>
        monitor.Service<MgrService>().Map is { Available: true } map ? map.ActiveAddresses : EntityAddressVector.Empty;

    private bool IsConnected => _isConnected && _target.Equals(Manager);

    public void Take(MonitorOperation operation, MMonCommand command)
    {
        var session = operation.Session;
        var size = command.Command.Sum(static word => (long)word.Length) + command.Data.Length;
        if (_inFlight.Count >= MaxInFlight || _bytesInFlight + size > MaxBytesInFlight || session.HandedOn >= SessionLimit)
        {
            Reply(operation, command, -Errno.TryAgain, "hit limit on proxied mgr commands", default);
            return;
        }

        var kept = new Kept(operation, command, size);
        _inFlight.Add(++_lastId, kept);
        _bytesInFlight += size;
        session.HandedOn++;
        if (IsConnected)
        {
            Send(_lastId, kept);
        }
    }

    /// <summary>After every input: goes to the manager that is active now, if anything is wanted of it.</summary>
    public void Look()
    {
        if (_inFlight.Count == 0 || IsConnected || Manager is not { Msgr2: not null } manager)
        {
            return;
        }

        if (_target.Equals(manager) && monitor.Elapsed < _retryAt)
        {
            return; // It was tried a moment ago.
        }

        (_target, _isConnected, _retryAt) = (manager, true, monitor.Elapsed + RetryInterval);
        monitor.Effects.Add(new MonitorEffect.ConnectToManager(++_connection, manager));
        foreach (var (id, kept) in _inFlight.ToList())
        {
            Send(id, kept);
        }
    }

    public void OnMessage(long connection, Message message, ulong transactionId)
    {
        if (connection == _connection && message is MMgrCommandReply reply && Remove(transactionId) is { } kept)
        {
            _isMissed = false;
            Reply(kept.Operation, kept.Command, reply.Result, reply.Status, reply.Data);
        }
    }

    public void OnLost(long connection, string reason)
    {
        if (connection != _connection)
        {
            return;
        }

        _isConnected = false;
        if (_inFlight.Count > 0 && !_isMissed)
        {
            _isMissed = true; // Once, not every second.
            monitor.Effects.Add(new MonitorEffect.Report(
                LogLevel.Warning, $"commands are queued because the active manager is unreachable at {_target}: {reason}"));
        }
    }

    /// <summary>Nobody waits for its answers any more.</summary>
    public void Drop(MonitorSession session)
    {
        if (session.HandedOn == 0)
        {
            return;
        }

        foreach (var (id, _) in _inFlight.Where(pair => ReferenceEquals(pair.Value.Operation.Session, session)).ToList())
        {
            Remove(id);
        }
    }

    private Kept? Remove(ulong id)
    {
        if (_inFlight.Remove(id, out var kept))
        {
            _bytesInFlight -= kept.Size;
            kept.Operation.Session.HandedOn--;
        }

        return kept;
    }

    private void Send(ulong id, Kept kept)
    {
        var (text, term) = ManagerTerm.Split(string.Concat(kept.Command.Command));
        if (term is not null && term != ManagerTerm.Of(monitor.Service<MgrService>().Map))
        {
            Remove(id); // A replaced manager must not make a change through its successor.
            Reply(kept.Operation, kept.Command, ManagerTerm.Ended.Code, ManagerTerm.Ended.Status, default);
            return;
        }

        // Without an fsid: to ceph-mgr that is a command for the cluster, not one for this manager by name.
        var command = new MMgrCommand(Guid.Empty, term is null ? kept.Command.Command : [text]) { Data = kept.Command.Data };
        monitor.Effects.Add(new MonitorEffect.SendToManager(command, id));
    }

    private void Reply(MonitorOperation operation, MMonCommand command, int code, string status, ReadOnlyMemory<byte> output) =>
        monitor.Reply(operation, new MMonCommandAck(0, code, status, command.Command) { Data = output });

    private sealed record Kept(MonitorOperation Operation, MMonCommand Command, long Size);
}
