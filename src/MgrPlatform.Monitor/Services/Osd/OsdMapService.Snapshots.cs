using MgrPlatform.Commands;
using MgrPlatform.Commands.Caps;
using MgrPlatform.Monitor.Caps;
using MgrPlatform.Monitor.Commands;
using MgrPlatform.Monitor.Sessions;
using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Messages.Mon;
using MgrPlatform.Wire.Messages.Osd;

namespace MgrPlatform.Monitor.Services.Osd;

/// <summary>
/// Snapshots, and the life of removed ones: they wait in the map until all OSDs have freed their space, and are remembered after that,
/// for OSDs that were away and for clients that remove them again.
/// </summary>
public sealed partial class OsdMapService
{
    private const string RemoveSnapshots = "osd pool rmsnap";

    // Each OSD works through them for each of its groups before it goes on with the next epoch.
    private const int PurgedRunsAnEpoch = 100;

    private CommandOutcome AddSnapshot(MPoolOp change, PgPool pool)
    {
        if ((pool.Flags & PoolSnapshots.SelfManaged) != 0 || pool.TierOf >= 0)
        {
            throw new CommandException(Errno.Invalid, "");
        }

        if (pool.Snaps.Values.Any(snap => snap.Name == change.Name))
        {
            return AlreadySo(HasSnapshot(change.Pool, change.Name));
        }

        CheckNotOfFilesystem(change.Pool);
        Pending.NewPools[change.Pool] = PoolSnapshots.Add(pool, change.Name, Pending.Epoch, Monitor.Now);
        return Changed([]);
    }

    private CommandOutcome RemoveSnapshot(MPoolOp change, PgPool pool)
    {
        if (pool.Snaps.Values.Any(snap => snap.Name == change.Name))
        {
            PoolSnapshots.Remove(Pending, change.Pool, pool, change.Name);
            return Changed([]);
        }

        return (pool.Flags & PoolSnapshots.SelfManaged) != 0
            ? throw new CommandException(Errno.Invalid, "")
            : AlreadySo(!HasSnapshot(change.Pool, change.Name));
    }

    private CommandOutcome AddSelfManagedSnapshot(long id, PgPool pool)
    {
        pool = Mended(id, pool) ?? pool;
        if ((pool.Flags & PoolSnapshots.Pooled) != 0)
        {
            throw new CommandException(Errno.Invalid, "");
        }

        CheckNotOfFilesystem(id);
        var writer = new WireWriter(capacity: sizeof(ulong));
        writer.WriteUInt64(PoolSnapshots.AddSelfManaged(Pending, id, pool));
        return Changed(writer.ToArray());
    }

    private CommandOutcome RemoveSelfManagedSnapshot(MPoolOp change, PgPool pool)
    {
        pool = Mended(change.Pool, pool) ?? pool;
        if ((pool.Flags & PoolSnapshots.Pooled) != 0)
        {
            throw new CommandException(Errno.Invalid, "");
        }

        if (IsRemoved(change.Pool, change.SnapId))
        {
            return AlreadySo(isCommitted: true);
        }

        if (IsBeingRemoved(change.Pool, change.SnapId))
        {
            return AlreadySo(isCommitted: false);
        }

        if ((pool.Flags & PoolSnapshots.SelfManaged) == 0)
        {
            throw new CommandException(Errno.NotSupported, "");
        }

        if (change.SnapId < PoolSnapshots.FirstSelfManaged || change.SnapId > pool.SnapSequence)
        {
            throw new CommandException(Errno.NotFound, ""); // Nobody made it, and somebody may make it yet.
        }

        PoolSnapshots.RemoveSelfManaged(Pending, change.Pool, pool, change.SnapId, IsUsedByFilesystem(change.Pool));
        return Changed([]);
    }

    private bool HasSnapshot(long pool, string name) =>
        Map.Client.Pools.TryGetValue(pool, out var committed) && committed.Snaps.Values.Any(snap => snap.Name == name);

    private bool IsRemoved(long pool, ulong snap) =>
        SnapIntervals.Contains(Map.Daemons.RemovedSnapsQueue.GetValueOrDefault(pool, []), snap) || _purgedSnaps.Contains(pool, snap);

    private bool IsBeingRemoved(long pool, ulong snap) => SnapIntervals.Contains(Pending.NewRemovedSnaps.GetValueOrDefault(pool, []), snap);

    // Metadata servers number the snapshots of file systems themselves, and OSDs keep nothing for them once their pool has its own.
    internal void CheckNotOfFilesystem(long pool)
    {
        if (IsUsedByFilesystem(pool))
        {
            throw new CommandException(
                Errno.NotSupported,
                "the pool belongs to a file system, whose snapshots are made in its directories: mkdir DIRECTORY/.snap/NAME");
        }
    }

    /// <summary>An OSD that lacks epochs which are no longer kept boots when it knows what was purged in them.</summary>
    private void ReplyPurgedSnaps(MonitorOperation operation, MMonGetPurgedSnaps wanted)
    {
        // It asks for one epoch more than it has. Only up to its newest map does it go on by itself afterwards.
        var (last, purged) = _purgedSnaps.Between(wanted.First, (uint)Math.Min(wanted.Last, LastCommitted));
        var known = Math.Max(wanted.First, 1) - 1;
        Monitor.Reply(operation, new MMonGetPurgedSnapsReply(LastCommitted, wanted.First, Math.Max(last, known), purged));
    }

    private UpdateOutcome PrepareRemoveSnaps(MonitorOperation operation, MRemoveSnaps removed)
    {
        var session = operation.Session;
        const CapPermissions Needed = CapPermissions.Read | CapPermissions.Write;
        if (!session.Caps.Allow(new CapRequest(session.Name, "osd", RemoveSnapshots, Needed, session.Socket.EndPoint?.Address)))
        {
            return Ignore(operation);
        }

        var isPending = false;
        foreach (var (pool, snap) in removed.Snaps.SelectMany(static pair => pair.Value.Select(snap => (pair.Key, snap))))
        {
            if (snap is 0 or > PoolSnapshots.LastId || Pending.FindPool(pool) is not { } known || IsRemoved(pool, snap))
            {
                continue;
            }

            isPending = true;
            if (!IsBeingRemoved(pool, snap))
            {
                PoolSnapshots.RemoveOfFilesystem(Pending, pool, known, snap);
            }
        }

        // The server asks again, for ever, until it is told that they are removed.
        void Acknowledge() => Monitor.Reply(operation, new MRemoveSnaps(LastCommitted, removed.Snaps));
        if (isPending)
        {
            return UpdateOutcome.AfterCommit(Acknowledge);
        }

        Acknowledge();
        return UpdateOutcome.Done;
    }

    /// <summary>Takes snapshots out of the map whose data all groups of their pool have freed, as the manager says.</summary>
    private bool ForgetPurgedSnaps()
    {
        var any = MendPools();
        if (Pending.NewPurgedSnaps.Count > 0)
        {
            return any;
        }

        var reported = Digest()?.PurgedSnaps;
        var left = PurgedRunsAnEpoch;
        foreach (var (pool, queue) in Map.Daemons.RemovedSnapsQueue)
        {
            var purged = !Map.Client.Pools.ContainsKey(pool) ? queue // No group is left that could report any.
                : SnapIntervals.Intersect(queue, reported?.GetValueOrDefault(pool) ?? []);
            if (purged.Length > 0 && left > 0)
            {
                Pending.NewPurgedSnaps[pool] = [.. purged.Take(left)];
                left -= purged.Length;
                any = true;
            }
        }

        return any;
    }

    private bool MendPools()
    {
        var any = false;
        foreach (var id in Map.Client.Pools.Keys)
        {
            if (Pending.FindPool(id) is { } pool && Mended(id, pool) is { } mended)
            {
                Pending.NewPools[id] = mended;
                any = true;
                if ((pool.Flags & PoolSnapshots.Pooled) != (mended.Flags & PoolSnapshots.Pooled))
                {
                    Monitor.Log(
                        LogLevel.Warning,
                        $"pool '{Map.Client.PoolNames[id]}' had snapshots of its own before it had those of clients, which were kept "
                        + "empty: do not roll back to any that is older than this message without a look at what it holds");
                }
            }
        }

        return any;
    }

    private PgPool? Mended(long id, PgPool pool) =>
        PoolSnapshots.Mend(pool, Map.Daemons.RemovedSnapsQueue.GetValueOrDefault(id, []), IsUsedByFilesystem(id)) is { } mended
            ? mended with { SnapEpoch = Pending.Epoch }
            : null;
}
