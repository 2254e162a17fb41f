using MgrPlatform.Commands;
using MgrPlatform.Commands.Caps;
using MgrPlatform.Monitor.Caps;
using MgrPlatform.Monitor.Commands;
using MgrPlatform.Monitor.Sessions;
using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Maps.Pg;
using MgrPlatform.Wire.Messages.Mon;
using MgrPlatform.Wire.Messages.Osd;

namespace MgrPlatform.Monitor.Services.Osd;

/// <summary>
/// Handles the creation and removal of snapshots. A removed snapshot stays in the map's queue until all OSDs have trimmed it. It
/// then moves to <see cref="PurgedSnaps"/>, for OSDs that were down and for clients that remove it again.
/// </summary>
internal sealed class SnapshotLifecycle(OsdMapWriter writer, PurgedSnaps purgedSnaps)
{
    private const string RemoveSnapshots = "osd pool rmsnap";

    // Limits the intervals per epoch, because an OSD processes all of them for each of its PGs before it advances to the next
    // epoch.
    private const int MaxPurgedIntervalsPerEpoch = 100;

    private MonitorContext Monitor => writer.Context;

    private PendingOsdMap Pending => writer.Pending;

    public CommandOutcome AddSnapshot(MPoolOp change, PgPool pool)
    {
        if ((pool.Flags & PoolFlags.SelfManagedSnaps) != 0 || pool.TierOf >= 0)
        {
            throw new CommandException(Errno.Invalid, "");
        }

        if (pool.Snaps.Values.Any(snap => snap.Name == change.Name))
        {
            return PoolOpOutcome.NoChange;
        }

        CheckNotUsedByFilesystem(change.Pool);
        Pending.NewPools[change.Pool] = PoolSnapshots.Add(pool, change.Name, Pending.Epoch, Monitor.Now);
        return PoolOpOutcome.Changed([]);
    }

    public CommandOutcome RemoveSnapshot(MPoolOp change, PgPool pool)
    {
        if (pool.Snaps.Values.Any(snap => snap.Name == change.Name))
        {
            PoolSnapshots.Remove(Pending, change.Pool, pool, change.Name);
            return PoolOpOutcome.Changed([]);
        }

        return (pool.Flags & PoolFlags.SelfManagedSnaps) != 0
            ? throw new CommandException(Errno.Invalid, "")
            : PoolOpOutcome.NoChange;
    }

    public CommandOutcome AddSelfManagedSnapshot(long id, PgPool pool)
    {
        pool = Repaired(id, pool) ?? pool;
        if ((pool.Flags & PoolFlags.PoolSnaps) != 0)
        {
            throw new CommandException(Errno.Invalid, "");
        }

        CheckNotUsedByFilesystem(id);
        var reply = new WireWriter(capacity: sizeof(ulong));
        reply.WriteUInt64(PoolSnapshots.AddSelfManaged(Pending, id, pool));
        return PoolOpOutcome.Changed(reply.ToArray());
    }

    public CommandOutcome RemoveSelfManagedSnapshot(MPoolOp change, PgPool pool)
    {
        pool = Repaired(change.Pool, pool) ?? pool;
        if ((pool.Flags & PoolFlags.PoolSnaps) != 0)
        {
            throw new CommandException(Errno.Invalid, "");
        }

        if (IsRemoved(change.Pool, change.SnapId) || IsBeingRemoved(change.Pool, change.SnapId))
        {
            return PoolOpOutcome.NoChange;
        }

        if ((pool.Flags & PoolFlags.SelfManagedSnaps) == 0)
        {
            throw new CommandException(Errno.NotSupported, "");
        }

        if (change.SnapId < PoolSnapshots.FirstSelfManaged || change.SnapId > pool.SnapSequence)
        {
            throw new CommandException(Errno.NotFound, ""); // This ID has not been allocated, and a future snapshot may get it.
        }

        PoolSnapshots.RemoveSelfManaged(Pending, change.Pool, pool, change.SnapId, writer.IsUsedByFilesystem(change.Pool));
        return PoolOpOutcome.Changed([]);
    }

    /// <summary>Queues a range of snapshot IDs for trimming, for IDs that a client has leaked.</summary>
    public CommandOutcome ForceRemove(CommandArguments arguments)
    {
        var name = arguments.String("pool");
        var (id, pool) = Pending.Pool(name);
        PoolSnapshots.RequireNoTier(pool);
        Refuse.If((pool.Flags & PoolFlags.SnapModes) == 0, Errno.Invalid, $"pool '{name}' has never had a snapshot");
        var lower = checked((ulong)(arguments.FindInteger("lower_snapid_bound") ?? 1));
        var upper = checked((ulong?)arguments.FindInteger("upper_snapid_bound")) ?? pool.SnapSequence;
        Refuse.If(lower > upper, Errno.NotFound, $"the lower bound {lower} is above the upper bound {upper}");

        var removed = FindRemovable(id, pool, Math.Max(lower, 1), Math.Min(upper, pool.SnapSequence));
        var ranges = removed.Select(static run => $"[{run.Start},{SnapIntervals.EndOf(run)})").DefaultIfEmpty("none");
        var summary = $"snapshot IDs of pool '{name}': {string.Join(' ', ranges)}";
        if (arguments.Flag("dry_run"))
        {
            return CommandOutcome.Reply(CommandResult.FromStatus($"would remove {summary}"));
        }

        if (removed.Length > 0)
        {
            Pending.NewRemovedSnaps[id] = SnapIntervals.Union(Pending.NewRemovedSnaps.GetValueOrDefault(id, []), removed);
            Pending.NewPools[id] = pool with { SnapEpoch = Pending.Epoch };
        }

        return CommandOutcome.AfterCommit($"removed {summary}");
    }

    // An MDS allocates the snapshot IDs of a CephFS pool, so other IDs would collide with them. With pool snapshots, OSDs would
    // also stop keeping clones for CephFS snapshots.
    public void CheckNotUsedByFilesystem(long pool)
    {
        if (writer.IsUsedByFilesystem(pool))
        {
            throw new CommandException(
                Errno.NotSupported,
                "the pool belongs to a file system; create a CephFS snapshot instead: mkdir DIRECTORY/.snap/NAME");
        }
    }

    public UpdateOutcome PrepareRemoveSnaps(MonitorOperation operation, MRemoveSnaps removed)
    {
        var session = operation.Session;
        const CapPermissions Needed = CapPermissions.Read | CapPermissions.Write;
        if (!session.Caps.Allow(new CapRequest(session.Name, "osd", RemoveSnapshots, Needed, session.Socket.EndPoint?.Address)))
        {
            return Monitor.Ignore(operation);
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
                PoolSnapshots.RemoveFilesystemSnap(Pending, pool, known, snap);
            }
        }

        // The MDS resends the request until it is acknowledged.
        var epoch = isPending ? Pending.Epoch : Pending.Epoch - 1;
        void Acknowledge() => Monitor.Reply(operation, new MRemoveSnaps(epoch, removed.Snaps));
        if (isPending)
        {
            return UpdateOutcome.AfterCommit(Acknowledge);
        }

        Acknowledge();
        return UpdateOutcome.Done;
    }

    /// <summary>
    /// Removes snapshots from the map's queue once the manager reports that all PGs of their pool have trimmed them. Returns
    /// whether the pending map has changed.
    /// </summary>
    public bool ForgetPurgedSnaps()
    {
        var any = RepairPools();
        if (Pending.NewPurgedSnaps.Count > 0)
        {
            return any;
        }

        var reported = writer.Digest()?.PurgedSnaps;
        var left = MaxPurgedIntervalsPerEpoch;
        foreach (var (pool, queue) in Pending.QueuedSnaps)
        {
            var purged = Pending.FindPool(pool) is null ? queue // A deleted pool has no PGs that could report anything.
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

    // No ID may be queued twice, and a pool snapshot that is still listed must keep its data.
    private SnapInterval[] FindRemovable(long id, PgPool pool, ulong start, ulong end)
    {
        if (start >= end)
        {
            return [];
        }

        SnapInterval[] skipped =
        [
            .. purgedSnaps.From(id, start).TakeWhile(run => run.Start < end),
            .. Pending.SpentSnaps.GetValueOrDefault(id, []),
            .. pool.Snaps.Keys.Select(static snap => new SnapInterval(snap, 1)),
        ];
        var queued = Pending.QueuedSnaps.GetValueOrDefault(id, []);
        return SnapIntervals.Subtract([new SnapInterval(start, end - start)], SnapIntervals.Union(queued, skipped));
    }

    private bool IsRemoved(long pool, ulong snap) =>
        SnapIntervals.Contains(Pending.QueuedSnaps.GetValueOrDefault(pool, []), snap) || purgedSnaps.Contains(pool, snap);

    private bool IsBeingRemoved(long pool, ulong snap) => SnapIntervals.Contains(Pending.NewRemovedSnaps.GetValueOrDefault(pool, []), snap);

    private bool RepairPools()
    {
        var any = false;
        foreach (var (id, name) in Pending.PoolNames())
        {
            if (Pending.FindPool(id) is { } pool && Repaired(id, pool) is { } repaired)
            {
                Pending.NewPools[id] = repaired;
                any = true;
                if ((pool.Flags & PoolFlags.PoolSnaps) != (repaired.Flags & PoolFlags.PoolSnaps))
                {
                    Monitor.Log(
                        LogLevel.Warning,
                        $"pool '{name}' had pool snapshots before it had self-managed snapshots, which left "
                        + "those empty: check the contents of a snapshot older than this message before you roll back to it");
                }
            }
        }

        return any;
    }

    private PgPool? Repaired(long id, PgPool pool) =>
        PoolSnapshots.Repair(pool, Pending.QueuedSnaps.GetValueOrDefault(id, []), writer.IsUsedByFilesystem(id)) is { } repaired
            ? repaired with { SnapEpoch = Pending.Epoch }
            : null;
}
