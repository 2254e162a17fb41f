using MgrPlatform.Commands;
using MgrPlatform.Commands.Caps;
using MgrPlatform.Monitor.Caps;
using MgrPlatform.Monitor.Commands;
using MgrPlatform.Monitor.Sessions;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Maps.Pg;
using MgrPlatform.Wire.Messages.Mon;

namespace MgrPlatform.Monitor.Services.Osd;

/// <summary>What librados asks of pools with a message of its own: to make and remove them, and their snapshots.</summary>
public sealed partial class OsdMapService
{
    private const uint CreatePool = 1;
    private const uint DeletePool = 2;
    private const uint CreateSnap = 0x11;
    private const uint DeleteSnap = 0x12;
    private const uint CreateSelfManagedSnap = 0x21;
    private const uint DeleteSelfManagedSnap = 0x22;

    /// <summary>Which pools file systems use; the service of the file systems answers.</summary>
    internal Func<long, bool>? FilesystemUses { get; set; }

    /// <summary>What the active manager knows of the placement groups; null while it has told nothing.</summary>
    internal Func<PgMapDigest?> DigestSource { get; set; } = static () => null;

    /// <summary>Where the keys of OSDs are kept; null where nobody keeps any.</summary>
    internal OsdKeys? Keys { get; set; }

    internal bool AllowsPoolDelete => Options.AllowPoolDelete;

    internal bool AllowsPoolSizeOne => Options.AllowPoolSizeOne;

    internal PgMapDigest? Digest() => DigestSource();

    internal bool IsUsedByFilesystem(long pool) => FilesystemUses?.Invoke(pool) == true;

    private UpdateOutcome PreparePoolOperation(MonitorOperation operation, MPoolOp change)
    {
        CommandOutcome outcome;
        try
        {
            outcome = May(operation.Session, change) ? Apply(change) : throw new CommandException(Errno.PermissionDenied, "");
        }
        catch (CommandException refusal)
        {
            outcome = CommandOutcome.Answer(CommandResult.Failure(refusal.Errno, ""));
        }

        switch (outcome)
        {
            case CommandOutcome.Now now:
                AnswerAgain(operation, now.Result);
                return UpdateOutcome.Done;
            case CommandOutcome.Later later:
                return UpdateOutcome.AfterCommit(() => AnswerAgain(operation, later.Result), later.Result);
            default:
                return UpdateOutcome.Retry;
        }
    }

    // Whoever writes to a pool may make snapshots of what it writes, as clients of RBD do, whose caps here only let them read.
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
        return session.Caps.Allow(request) || OsdCaps.MayWrite(Keys?.CapsOf(session.Name) ?? "", pool);
    }

    /// <summary>For what librados asks of pools.</summary>
    public override void AnswerAgain(MonitorOperation operation, CommandResult answer) => Monitor.Reply(
        operation, new MPoolOpReply(LastCommitted, Monitor.Fsid, answer.Code, Map.Epoch, answer.Output.ToArray()));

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
                ? AlreadySo(!Map.Client.Pools.ContainsKey(change.Pool))
                : throw new CommandException(Errno.NotFound, "");
        }

        return change.Operation switch
        {
            DeletePool => Delete(change.Pool, pool),
            CreateSnap => AddSnapshot(change, pool),
            DeleteSnap => RemoveSnapshot(change, pool),
            CreateSelfManagedSnap => AddSelfManagedSnapshot(change.Pool, pool),
            DeleteSelfManagedSnap => RemoveSelfManagedSnapshot(change, pool),
            _ => throw new CommandException(Errno.NotSupported, ""),
        };
    }

    // Librados sends again what got no answer: what is as it is wanted is no error.
    private static CommandOutcome AlreadySo(bool isCommitted) =>
        isCommitted ? CommandOutcome.Answer(new CommandResult(0, default, "")) : Changed([]);

    private static CommandOutcome Changed(byte[] answer) => CommandOutcome.AfterCommit(new CommandResult(0, answer, ""));

    private CommandOutcome Create(MPoolOp change)
    {
        if (Pending.FindPool(change.Name) is { } existing)
        {
            return AlreadySo(Map.Client.PoolNames.GetValueOrDefault(existing) == change.Name);
        }

        var wish = new PoolCreation.Wish(change.Name)
        {
            Rule = change.CrushRule < 0 ? null
                : Pending.Crush.RuleNames.GetValueOrDefault(change.CrushRule) ?? throw new CommandException(Errno.NotFound, ""),
        };
        PoolCreation.Create(Pending, _pendingCreations, wish, Options, Monitor.Now);
        return Changed([]);
    }

    private CommandOutcome Delete(long id, PgPool pool)
    {
        if (IsUsedByFilesystem(id) || pool.TierOf >= 0 || pool.Tiers.Count > 0)
        {
            throw new CommandException(Errno.Busy, "");
        }

        if (!AllowsPoolDelete || (pool.Flags & PoolSetCommands.NoDelete) != 0)
        {
            throw new CommandException(Errno.PermissionDenied, "");
        }

        if (!Map.Client.Pools.ContainsKey(id))
        {
            return CommandOutcome.Retry; // Made in this very epoch: it must be there before it can go.
        }

        Pending.NewPools.Remove(id);
        Pending.NewPoolNames.Remove(id);
        Pending.OldPools.Add(id);
        _pendingCreations.Forget(id);
        return Changed([]);
    }
}
