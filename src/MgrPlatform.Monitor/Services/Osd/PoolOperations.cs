using MgrPlatform.Commands;
using MgrPlatform.Commands.Caps;
using MgrPlatform.Monitor.Caps;
using MgrPlatform.Monitor.Commands;
using MgrPlatform.Monitor.Configuration;
using MgrPlatform.Monitor.Sessions;
using MgrPlatform.Wire.Messages.Mon;

namespace MgrPlatform.Monitor.Services.Osd;

/// <summary>Handles <see cref="MPoolOp"/>, with which librados creates and deletes pools and snapshots.</summary>
internal sealed class PoolOperations(OsdMapWriter writer, Action<MonitorOperation, CommandResult> reply)
{
    private const uint CreatePool = 1;
    private const uint DeletePool = 2;
    private const uint CreateSnap = 0x11;
    private const uint DeleteSnap = 0x12;
    private const uint CreateSelfManagedSnap = 0x21;
    private const uint DeleteSelfManagedSnap = 0x22;

    private MonitorContext Monitor => writer.Context;

    private PendingOsdMap Pending => writer.Pending;

    private OsdMapOptions Options => writer.Options;

    public UpdateOutcome PreparePoolOperation(MonitorOperation operation, MPoolOp change)
    {
        if (!May(operation.Session, change))
        {
            // The result is not recorded for retries, because a client without write permission must not cause commits.
            reply(operation, CommandResult.Failure(Errno.PermissionDenied, ""));
            return UpdateOutcome.Done;
        }

        CommandOutcome outcome;
        try
        {
            outcome = Apply(change);
        }
        catch (CommandException refusal)
        {
            outcome = CommandOutcome.Reply(CommandResult.Failure(refusal.Errno, ""));
        }

        return outcome switch
        {
            CommandOutcome.Now now => UpdateOutcome.Unchanged(() => reply(operation, now.Result), now.Result),
            CommandOutcome.Later later => UpdateOutcome.AfterCommit(() => reply(operation, later.Result), later.Result),
            CommandOutcome.Again => UpdateOutcome.Retry,
        };
    }

    // A client that may write to a pool may also manage self-managed snapshots in it. RBD clients do so with read-only monitor
    // caps.
    private bool May(MonitorSession session, MPoolOp change)
    {
        if (change.Operation is not (CreateSelfManagedSnap or DeleteSelfManagedSnap))
        {
            return session.May("osd", CapPermissions.Write);
        }

        var pool = Pending.PoolNames().GetValueOrDefault(change.Pool);
        var request = new CapRequest(
            session.Name, "osd", "osd pool op unmanaged-snap", CapPermissions.Write, session.Socket.EndPoint?.Address)
        {
            Arguments = new Dictionary<string, string> { ["poolname"] = pool ?? "" },
        };
        return session.Caps.Allow(request) || OsdCaps.MayWrite(writer.Keys?.CapsOf(session.Name) ?? "", pool, Monitor.Release);
    }

    private CommandOutcome Apply(MPoolOp change)
    {
        if (change.Fsid != Monitor.Fsid)
        {
            throw new CommandException(Errno.Invalid, "");
        }

        if (change.Operation == CreatePool)
        {
            return Create(change);
        }

        if (Pending.FindPool(change.Pool) is not { } pool)
        {
            return change.Operation == DeletePool
                ? PoolOpOutcome.NoChange
                : throw new CommandException(Errno.NotFound, "");
        }

        return change.Operation switch
        {
            DeletePool => Delete(change.Pool),
            CreateSnap => writer.Snapshots.AddSnapshot(change, pool),
            DeleteSnap => writer.Snapshots.RemoveSnapshot(change, pool),
            CreateSelfManagedSnap => writer.Snapshots.AddSelfManagedSnapshot(change.Pool, pool),
            DeleteSelfManagedSnap => writer.Snapshots.RemoveSelfManagedSnapshot(change, pool),
            _ => throw new CommandException(Errno.NotSupported, ""),
        };
    }

    private CommandOutcome Create(MPoolOp change)
    {
        if (Pending.FindPool(change.Name) is not null)
        {
            return PoolOpOutcome.NoChange;
        }

        if (Pending.Releases(change.Name))
        {
            return CommandOutcome.Retry;
        }

        var createRequest = new PoolCreation.CreateRequest(change.Name)
        {
            Rule = change.CrushRule < 0 ? null
                : Pending.Crush.RuleNames.GetValueOrDefault(change.CrushRule) ?? throw new CommandException(Errno.NotFound, ""),
        };
        PoolFlagSettings.SetDefaults(writer, PoolCreation.Create(Pending, writer.PendingCreations, createRequest, Options, Monitor.Now));
        return PoolOpOutcome.Changed([]);
    }

    private CommandOutcome Delete(long id) =>
        PoolDeletion.TryDelete(writer, id, mayFake: true) ? PoolOpOutcome.Changed([]) : CommandOutcome.Retry;
}
