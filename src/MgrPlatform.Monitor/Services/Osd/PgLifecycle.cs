using MgrPlatform.Monitor.Sessions;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Messages.Mon;
using MgrPlatform.Wire.Messages.Osd;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Services.Osd;

/// <summary>Changes the map when PGs have been created, or are ready to merge.</summary>
internal sealed class PgLifecycle(OsdMapWriter writer, MapDistributor maps)
{
    private MonitorContext Monitor => writer.Context;

    private PendingOsdMap Pending => writer.Pending;

    private PgCreations PendingCreations => writer.PendingCreations;

    /// <summary>Whether the pool is waiting to merge this PG into its parent.</summary>
    public static bool IsMergeSource(PgPool pool, uint seed) => pool.PgCount == seed + 1 && pool.PgCountPending <= seed;

    public UpdateOutcome PrepareCreated(MonitorOperation operation, MOSDPGCreated created)
    {
        if (operation.Session.Type != EntityType.Osd || !PendingCreations.MarkCreated(created.Pg))
        {
            return Monitor.Ignore(operation);
        }

        // An OSD does not resend this message after an election, so the monitors keep it until the change is committed.
        return UpdateOutcome.AfterCommit(() => Monitor.NoReply(operation));
    }

    // Completes or cancels a pending merge, depending on whether the primary reports both PGs as ready. The PGs accept no writes
    // while the merge is pending, so a merge that is not ready is cancelled instead of left waiting.
    public UpdateOutcome PrepareReadyToMerge(MonitorOperation operation, MOSDPGReadyToMerge merge)
    {
        var (id, seed) = (merge.Pg.Pool, merge.Pg.Seed);
        if (Pending.FindPool(id) is not { } pool || !IsMergeSource(pool, seed))
        {
            return UpdateOutcome.Retry; // This epoch ends the merge. The message is obsolete only if the epoch is committed.
        }

        // Both PGs must be on the same OSDs, so pgp_num must already be lower. One mgrp release let pg_num fall below pgp_num.
        if (merge.Ready && pool.PgpCount < pool.PgCount)
        {
            Pending.NewPools[id] = pool with
            {
                PgCount = seed,
                LastPgMerge = new PgMergeMeta(
                    merge.Pg, Pending.Epoch, merge.LastEpochStarted, merge.LastEpochClean, merge.SourceVersion, merge.TargetVersion),
                LastForceOpResendPrenautilus = Pending.Epoch,
            };
            Pending.Temporary.Drop(merge.Pg); // A split in the same epoch can create a PG with this ID.
        }
        else
        {
            Monitor.Log(LogLevel.Debug, $"PG {merge.Pg} cannot be merged yet: pg_num stays at {pool.PgCount} for now");
            Pending.NewPools[id] = pool with { PgCountPending = pool.PgCount, LastForceOpResendPrenautilus = Pending.Epoch };
        }

        return UpdateOutcome.AfterCommit(() => maps.ReplyMaps(operation, merge.PaxosVersion + 1));
    }

    // Runs before each proposal. Orders queued PGs, and clears the 'creating' flag of each pool whose PGs have all been created.
    public void FinishCreations()
    {
        PendingCreations.OrderQueued(Pending, writer.Options.MaxCreatingPgs);
        foreach (var id in Pending.PoolNames().Keys)
        {
            if (Pending.FindPool(id) is { } pool && (pool.Flags & PoolFlags.Creating) != 0 && !PendingCreations.HasAny(id))
            {
                Pending.NewPools[id] = pool with { Flags = pool.Flags & ~PoolFlags.Creating };
            }
        }
    }
}
