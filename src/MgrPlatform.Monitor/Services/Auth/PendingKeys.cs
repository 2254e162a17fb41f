using System.Text.Json.Nodes;
using MgrPlatform.Commands;
using MgrPlatform.Monitor.Commands;
using MgrPlatform.Monitor.Sessions;
using MgrPlatform.Wire.Messages.Commands;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Services.Auth;

/// <summary>Replaces a key without locking out its users. Both keys are valid until the new one has been used.</summary>
internal sealed class PendingKeys(AuthService auth, MonitorContext monitor)
{
    private const string UsedPendingPrefix = "auth used-pending";

    // The pending keys that clients have used. They are identified by creation time, so that no secret reaches the audit log.
    private readonly Dictionary<EntityName, UTime> _used = [];

    public IReadOnlyList<MonitorCommand> Commands => new CommandHandlers()
        .Write("auth get-or-create-pending", Create)
        .Write("auth clear-pending", call => Change(call, static entity => entity with { PendingKey = null }))
        .Write("auth commit-pending", call => Change(call, Committed))
        .Write(UsedPendingPrefix, call => Change(call, entity =>
            entity.PendingKey?.Created.ToNanoseconds() == call.Arguments.Integer("made") ? Committed(entity) : entity))
        .Commands;

    public void Note(MonitorSession session)
    {
        if (session.PendingKeyStamp is { } stamp)
        {
            _used[session.Name] = stamp;
        }
    }

    /// <summary>
    /// Promotes each used pending key. It retries at every tick until the change is committed, even across leader changes.
    /// </summary>
    public void Tick()
    {
        foreach (var (name, stamp) in _used)
        {
            if (auth.Keys.Entities.GetValueOrDefault(name)?.PendingKey?.Created != stamp)
            {
                _used.Remove(name);
            }
            else if (auth.IsWriteable && auth.FindPending(name) is { } entity && entity.PendingKey?.Created == stamp)
            {
                auth.Set(name, Committed(entity));
                auth.Propose();
            }
            else if (monitor.LeaderName is { } leader)
            {
                var command = new JsonObject { ["prefix"] = UsedPendingPrefix, ["entity"] = $"{name}", ["made"] = stamp.ToNanoseconds() };
                monitor.SendToMonitor(leader, new MMonCommand(0, monitor.Fsid, [command.ToJsonString()]));
            }
        }
    }

    private static EntityAuth Committed(EntityAuth entity) => entity with { Key = entity.PendingKey ?? entity.Key, PendingKey = null };

    private CommandOutcome Create(CommandCall call)
    {
        var name = AuthCommands.Name(call);
        Refuse.If(
            name.Type == EntityType.Monitor, Errno.Invalid, "mon. cannot have a pending key; use 'ceph auth rotate mon.'");
        Change(call, entity => entity with { PendingKey = entity.PendingKey ?? auth.NewKey(entity.Key.Type) });
        return CommandOutcome.AfterCommit(AuthCommands.Created(call, name, auth.FindPending(name)!, keyOnly: false));
    }

    private CommandOutcome Change(CommandCall call, Func<EntityAuth, EntityAuth> change)
    {
        var name = AuthCommands.Name(call);
        var entity = auth.FindPending(name) ?? throw new CommandException(Errno.NotFound, $"entity {name} does not exist");
        auth.Set(name, change(entity));
        return CommandOutcome.AfterCommit(entity.PendingKey is null ? "no pending key" : "");
    }
}
