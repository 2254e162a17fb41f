using MgrPlatform.Monitor.Configuration;
using MgrPlatform.Monitor.Sessions;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Messages.Mon;
using MgrPlatform.Wire.Messages.Osd;

namespace MgrPlatform.Monitor.Services.Osd;

/// <summary>
/// Handles the map changes that OSDs request for themselves: boot, <c>up_thru</c>, mark-me-down, mark-me-dead, fullness and
/// <c>pg_temp</c>. The messages have passed <see cref="OsdMessageFilter"/>.
/// </summary>
internal sealed class OsdRequests(OsdMapWriter writer, MapDistributor maps, FailureDetector liveness, StrayOsds strays)
{
    private MonitorContext Monitor => writer.Context;

    private PendingOsdMap Pending => writer.Pending;

    private OsdMapOptions Options => writer.Options;

    public UpdateOutcome PrepareBoot(MonitorOperation operation, MOSDBoot boot)
    {
        var osd = boot.Superblock.WhoAmI;
        if (MayRejectBoot(osd))
        {
            return UpdateOutcome.Retry;
        }

        if (Pending.IsUp(osd) || Pending.GoesDown(osd))
        {
            // The OSD must be down for at least one epoch between two boots.
            Pending.MarkDown(osd);
            return UpdateOutcome.Retry;
        }

        OsdBoot.Apply(Pending, boot, operation.Session.Addresses, Options, Monitor.Now);
        writer.Metadata.Set(osd, boot.Metadata);
        liveness.OnBoot(osd);
        Monitor.Log(LogLevel.Information, $"osd.{osd} {operation.Session.Addresses} boot");
        return UpdateOutcome.AfterCommit(() => maps.ReplyMaps(operation, boot.Superblock.CurrentEpoch + 1));
    }

    public UpdateOutcome PrepareAlive(MonitorOperation operation, int osd, MOSDAlive alive)
    {
        // Raise up_thru to the OSD's newest epoch, so that it need not ask again right away. It must never fall, because peering
        // uses it to find the intervals that may have accepted writes.
        var wanted = (uint)Math.Min(Math.Max(alive.Want, alive.PaxosVersion), Pending.Epoch - 1);
        Pending.NewUpThru[osd] = Math.Max(wanted, Pending.InfoOf(osd).UpThru);
        return UpdateOutcome.AfterCommit(() => maps.ReplyMaps(operation, alive.PaxosVersion + 1));
    }

    public static void Acknowledge(MonitorContext monitor, MonitorOperation operation, MOSDMarkMeDown down)
    {
        if (down.RequestAck)
        {
            monitor.Reply(operation, down);
        }
        else
        {
            monitor.NoReply(operation);
        }
    }

    public UpdateOutcome PrepareMarkMeDown(MonitorOperation operation, MOSDMarkMeDown down)
    {
        if (Pending.Removes(down.Target) || Pending.Forbids(down.Target, OsdMapFlags.NoDown, OsdState.NoDown))
        {
            Acknowledge(Monitor, operation, down); // The map will not change, so the OSD has no commit to wait for.
            return UpdateOutcome.Done;
        }

        Monitor.Log(LogLevel.Information, $"osd.{down.Target} marked itself down{(down.DownAndDead ? " and dead" : "")}");
        Pending.MarkDown(down.Target);
        strays.OnStopping(down.Target);
        if (down.DownAndDead)
        {
            Pending.NewExtraInfo[down.Target] = Pending.ExtraInfoOf(down.Target) with { DeadEpoch = down.Epoch };
        }

        return UpdateOutcome.AfterCommit(() => Acknowledge(Monitor, operation, down));
    }

    public UpdateOutcome PrepareMarkMeDead(MonitorOperation operation, MOSDMarkMeDead dead)
    {
        if (operation.Session.Osd != dead.Target || !Pending.Exists(dead.Target))
        {
            return Monitor.Ignore(operation);
        }

        if (Pending.IsUp(dead.Target))
        {
            return maps.ReplyUnchanged(operation, (uint)dead.PaxosVersion);
        }

        Pending.NewExtraInfo[dead.Target] = Pending.ExtraInfoOf(dead.Target) with { DeadEpoch = dead.Epoch };
        return UpdateOutcome.AfterCommit(() => maps.ReplyMaps(operation, dead.PaxosVersion + 1));
    }

    public UpdateOutcome PrepareFull(MonitorOperation operation, MOSDFull full)
    {
        const OsdState Fullness = OsdState.NearFull | OsdState.BackfillFull | OsdState.Full;
        if (operation.Session.Osd is not { } osd || !Pending.Exists(osd))
        {
            return Monitor.Ignore(operation);
        }

        if ((Pending.StateOf(osd) & Fullness) == (full.State & Fullness))
        {
            return maps.ReplyUnchanged(operation, (uint)full.PaxosVersion);
        }

        Pending.SetBits(osd, Fullness, isSet: false);
        Pending.SetBits(osd, full.State & Fullness, isSet: true);
        return UpdateOutcome.AfterCommit(() => maps.ReplyMaps(operation, full.PaxosVersion + 1));
    }

    public UpdateOutcome PreparePgTemp(MonitorOperation operation, MOSDPGTemp temporary)
    {
        foreach (var (pg, osds) in temporary.Pgs)
        {
            if (Pending.FindPool(pg.Pool) is not { } pool || pg.Seed >= pool.PgCount)
            {
                continue; // The pool was removed, or the PG was merged, after the request was sent.
            }

            var wanted = pool.ToPgTemp(osds);
            if (temporary.Forced || !Pending.Temporary.Of(pg).SequenceEqual(wanted))
            {
                Pending.NewPgTemp[pg] = wanted;
            }

            Pending.Temporary.DropPrimary(pg); // It would override the primary that peering has chosen.
        }

        // A request that was skipped for a pending change waits too, so that it is retried if an election discards that change.
        return Pending.NewPgTemp.Count + Pending.NewPrimaryTemp.Count + Pending.NewPools.Count + Pending.OldPools.Count > 0
            ? UpdateOutcome.AfterCommit(() => maps.ReplyMaps(operation, temporary.Epoch + 1))
            : maps.ReplyUnchanged(operation, temporary.Epoch);
    }

    // Whether this epoch changes something by which the filter rejects a boot. The boot is then checked again after the commit.
    private bool MayRejectBoot(int osd) =>
        Pending.Boots(osd)
        || Pending.Removes(osd)
        || Pending.NewUuid.ContainsKey(osd)
        || Pending.NewRequireOsdRelease is not null
        || Pending.RangeBlocklist.Added.Count > 0
        || Pending.Forbids(osd, OsdMapFlags.NoUp, OsdState.NoUp);
}
