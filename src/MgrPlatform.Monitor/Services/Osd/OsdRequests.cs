using System.Collections.ObjectModel;
using System.Globalization;
using MgrPlatform.Monitor.Configuration;
using MgrPlatform.Monitor.Sessions;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Messages.Mon;
using MgrPlatform.Wire.Messages.Osd;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Services.Osd;

/// <summary>
/// Handles the map changes that OSDs request for themselves: boot, <c>up_thru</c>, mark-me-down, mark-me-dead, fullness and
/// <c>pg_temp</c>.
/// </summary>
internal sealed class OsdRequests(OsdMapService service, MapDistributor maps, FailureDetector liveness, StrayOsds strays)
{
    private MonitorContext Monitor => service.Context;

    private OsdMap Map => service.Map;

    private PendingOsdMap Pending => service.Pending;

    private OsdMapOptions Options => service.Options;

    // Handles a boot message that needs no commit, because it is a duplicate or must be rejected. Returns false for any other.
    public bool PreprocessBoot(MonitorOperation operation, MOSDBoot boot)
    {
        var osd = boot.Superblock.WhoAmI;
        if (operation.Session.Osd != osd || boot.Superblock.ClusterFsid != Monitor.Fsid)
        {
            Monitor.NoReply(operation);
            return true;
        }

        if (osd >= Map.Client.MaxOsd || !Map.Exists(osd))
        {
            Monitor.Log(
                LogLevel.Warning,
                $"osd.{osd} {operation.Session.Addresses} cannot boot because it is not in the OSD map: "
                + $"create it with 'ceph osd new {boot.Superblock.OsdFsid} {osd}'");
            Monitor.NoReply(operation);
            return true;
        }

        if (OsdBoot.FindFault(Map, boot.Features, OsdReleases.Of(boot.Metadata)) is { } fault)
        {
            Monitor.Log(LogLevel.Warning, $"disallowing boot of osd.{osd} {operation.Session.Addresses} because {fault}");
            Monitor.NoReply(operation);
            return true;
        }

        // Only send maps if another disk has this ID, or if this process is already up or has been up since it sent the message.
        // The address identifies the process: a restarted OSD has a new one, and may boot before it has seen the epoch in which
        // its previous process was marked up.
        var known = Map.Daemons.Uuids[osd];
        var isSameStart = Map.Client.ClientAddresses[osd].Equals(operation.Session.Addresses);
        if ((known != Guid.Empty && known != boot.Superblock.OsdFsid)
            || (isSameStart && Map.Daemons.Infos[osd].UpFrom > boot.PaxosVersion)
            || (isSameStart && Map.IsUp(osd) && Map.Daemons.ClusterAddresses[osd].Equals(boot.ClusterAddresses)))
        {
            maps.ReplyMaps(operation, boot.Superblock.CurrentEpoch + 1);
            return true;
        }

        return false;
    }

    public UpdateOutcome PrepareBoot(MonitorOperation operation, MOSDBoot boot)
    {
        var osd = boot.Superblock.WhoAmI;
        if (Pending.Forbids(osd, OsdMapFlags.NoUp, OsdState.NoUp))
        {
            return maps.ReplyUnchanged(operation, boot.Superblock.CurrentEpoch); // The OSD boots again when noup is cleared.
        }

        if (Map.IsUp(osd))
        {
            // The OSD must be down for at least one epoch between two boots.
            Pending.MarkDown(osd);
            return UpdateOutcome.Retry;
        }

        if (Pending.NewUpClient.ContainsKey(osd))
        {
            return UpdateOutcome.Retry; // A duplicate in the same epoch gets its reply after the first boot is committed.
        }

        if (Pending.Removes(osd))
        {
            return UpdateOutcome.Retry; // Booting would bring the OSD back. It is rejected once the removal is committed.
        }

        OsdBoot.Apply(Pending, boot, operation.Session.Addresses, Options, Monitor.Now);
        service.SetMetadata(osd, boot.Metadata);
        liveness.OnBoot(osd);
        Monitor.Log(LogLevel.Information, $"osd.{osd} {operation.Session.Addresses} boot");
        return UpdateOutcome.AfterCommit(() => maps.ReplyMaps(operation, boot.Superblock.CurrentEpoch + 1));
    }

    public UpdateOutcome PrepareAlive(MonitorOperation operation, MOSDAlive alive)
    {
        if (operation.Session.Osd is not { } osd || !Pending.IsUp(osd))
        {
            return Monitor.Ignore(operation);
        }

        // Raise up_thru to the OSD's newest epoch, so that it need not ask again right away.
        Pending.NewUpThru[osd] = Math.Max(alive.Want, (uint)Math.Min(alive.PaxosVersion, Map.Epoch));
        return UpdateOutcome.AfterCommit(() => maps.ReplyMaps(operation, alive.PaxosVersion + 1));
    }

    public UpdateOutcome PrepareMarkMeDown(MonitorOperation operation, MOSDMarkMeDown down)
    {
        void Acknowledge()
        {
            if (down.RequestAck)
            {
                Monitor.Reply(operation, down);
            }
            else
            {
                Monitor.NoReply(operation);
            }
        }

        if (!IsSelf(operation, down.Target) || down.Fsid != Monitor.Fsid)
        {
            return Monitor.Ignore(operation);
        }

        if (!Map.IsUp(down.Target) || !Map.Client.ClientAddresses[down.Target].Equals(down.Addresses)
            || Pending.Forbids(down.Target, OsdMapFlags.NoDown, OsdState.NoDown))
        {
            Acknowledge(); // The map will not change, so the OSD has no commit to wait for.
            return UpdateOutcome.Done;
        }

        Monitor.Log(LogLevel.Information, $"osd.{down.Target} marked itself down{(down.DownAndDead ? " and dead" : "")}");
        Pending.MarkDown(down.Target);
        strays.OnStopping(down.Target);
        if (down.DownAndDead)
        {
            Pending.NewExtraInfo[down.Target] = Pending.ExtraInfoOf(down.Target) with { DeadEpoch = down.Epoch };
        }

        return UpdateOutcome.AfterCommit(Acknowledge);
    }

    public UpdateOutcome PrepareMarkMeDead(MonitorOperation operation, MOSDMarkMeDead dead)
    {
        if (!IsSelf(operation, dead.Target) || !Pending.Exists(dead.Target))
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
        if (operation.Session.Osd is not { } osd || !Map.IsUp(osd))
        {
            return Monitor.Ignore(operation);
        }

        if (Map.Daemons.Infos[osd].UpFrom > temporary.Epoch)
        {
            return maps.ReplyUnchanged(operation, temporary.Epoch); // The request predates the OSD's latest boot.
        }

        foreach (var (pg, osds) in temporary.Pgs)
        {
            if (Pending.FindPool(pg.Pool) is not { } pool || pg.Seed >= pool.PgCount)
            {
                continue; // The pool was removed, or the PG was merged, after the request was sent.
            }

            var current = Pending.NewPgTemp.GetValueOrDefault(pg) ?? Map.Client.PgTemp.GetValueOrDefault(pg) ?? [];
            var wanted = pool.ToPgTemp(osds);
            if (temporary.Forced || !current.SequenceEqual(wanted))
            {
                Pending.NewPgTemp[pg] = wanted;
            }

            if (osds.Length == 0 && Map.Client.PrimaryTemp.ContainsKey(pg))
            {
                Pending.NewPrimaryTemp[pg] = -1;
            }
        }

        return Pending.NewPgTemp.Count > 0
            ? UpdateOutcome.AfterCommit(() => maps.ReplyMaps(operation, temporary.Epoch + 1))
            : maps.ReplyUnchanged(operation, temporary.Epoch);
    }

    private static bool IsSelf(MonitorOperation operation, int osd) => operation.Session.Osd == osd;
}
