using System.Collections.ObjectModel;
using System.Globalization;
using MgrPlatform.Commands;
using MgrPlatform.Commands.Caps;
using MgrPlatform.Monitor.Caps;
using MgrPlatform.Monitor.Commands;
using MgrPlatform.Monitor.Configuration;
using MgrPlatform.Monitor.Sessions;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Messages.Mon;

namespace MgrPlatform.Monitor.Services.Osd;

/// <summary>Handles <see cref="MPoolOp"/>, with which librados creates and deletes pools and snapshots.</summary>
internal sealed class PoolOperations(OsdMapService service)
{
    private const uint CreatePool = 1;
    private const uint DeletePool = 2;
    private const uint CreateSnap = 0x11;
    private const uint DeleteSnap = 0x12;
    private const uint CreateSelfManagedSnap = 0x21;
    private const uint DeleteSelfManagedSnap = 0x22;

    private MonitorContext Monitor => service.Context;

    private OsdMap Map => service.Map;

    private PendingOsdMap Pending => service.Pending;

    private OsdMapOptions Options => service.Options;

    public UpdateOutcome PreparePoolOperation(MonitorOperation operation, MPoolOp change)
    {
        if (!May(operation.Session, change))
        {
            // The result is not recorded for retries, because a client without write permission must not cause commits.
            service.ReplyAgain(operation, CommandResult.Failure(Errno.PermissionDenied, ""));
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

        switch (outcome)
        {
            case CommandOutcome.Now now:
                return UpdateOutcome.Unchanged(() => service.ReplyAgain(operation, now.Result), now.Result);
            case CommandOutcome.Later later:
                return UpdateOutcome.AfterCommit(() => service.ReplyAgain(operation, later.Result), later.Result);
            default:
                return UpdateOutcome.Retry;
        }
    }

    // A client that may write to a pool may also manage self-managed snapshots in it. RBD clients do so with read-only monitor
    // caps.
    private bool May(MonitorSession session, MPoolOp change)
    {
        if (change.Operation is not (CreateSelfManagedSnap or DeleteSelfManagedSnap))
        {
            return session.May("osd", CapPermissions.Write);
        }

        var pool = Map.Client.PoolNames.GetValueOrDefault(change.Pool);
        var request = new CapRequest(
            session.Name, "osd", "osd pool op unmanaged-snap", CapPermissions.Write, session.Socket.EndPoint?.Address)
        {
            Arguments = new Dictionary<string, string> { ["poolname"] = pool ?? "" },
        };
        return session.Caps.Allow(request) || OsdCaps.MayWrite(service.Keys?.CapsOf(session.Name) ?? "", pool, Monitor.Release);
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
                ? PoolOpOutcome.NoChange(!Map.Client.Pools.ContainsKey(change.Pool))
                : throw new CommandException(Errno.NotFound, "");
        }

        return change.Operation switch
        {
            DeletePool => Delete(change.Pool, pool),
            CreateSnap => service.Snapshots.AddSnapshot(change, pool),
            DeleteSnap => service.Snapshots.RemoveSnapshot(change, pool),
            CreateSelfManagedSnap => service.Snapshots.AddSelfManagedSnapshot(change.Pool, pool),
            DeleteSelfManagedSnap => service.Snapshots.RemoveSelfManagedSnapshot(change, pool),
            _ => throw new CommandException(Errno.NotSupported, ""),
        };
    }

    private CommandOutcome Create(MPoolOp change)
    {
        if (Pending.FindPool(change.Name) is { } existing)
        {
            return PoolOpOutcome.NoChange(Map.Client.PoolNames.GetValueOrDefault(existing) == change.Name);
        }

        var createRequest = new PoolCreation.CreateRequest(change.Name)
        {
            Rule = change.CrushRule < 0 ? null
                : Pending.Crush.RuleNames.GetValueOrDefault(change.CrushRule) ?? throw new CommandException(Errno.NotFound, ""),
        };
        PoolFlagSettings.SetDefaults(service, PoolCreation.Create(Pending, service.PendingCreations, createRequest, Options, Monitor.Now));
        return PoolOpOutcome.Changed([]);
    }

    private CommandOutcome Delete(long id, PgPool pool)
    {
        if (service.IsUsedByFilesystem(id) || pool.TierOf >= 0 || pool.Tiers.Count > 0)
        {
            throw new CommandException(Errno.Busy, "");
        }

        if (!service.AllowsPoolDelete || (pool.Flags & PoolFlags.NoDelete) != 0)
        {
            throw new CommandException(Errno.PermissionDenied, "");
        }

        if (!Map.Client.Pools.ContainsKey(id))
        {
            return CommandOutcome.Retry; // The pool exists only in the pending map. It must be committed before it can be deleted.
        }

        if (FakePoolDeletion.TryRename(service, id))
        {
            return PoolOpOutcome.Changed([]);
        }

        Pending.NewPools.Remove(id);
        Pending.NewPoolNames.Remove(id);
        Pending.OldPools.Add(id);
        service.PendingCreations.Forget(id);
        return PoolOpOutcome.Changed([]);
    }
}
