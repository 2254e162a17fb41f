using MgrPlatform.Monitor.Sessions;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Messages.Mon;
using MgrPlatform.Wire.Messages.Osd;

namespace MgrPlatform.Monitor.Services.Osd;

/// <summary>
/// Handles the messages of OSDs that the committed map shows to be duplicates, obsolete or invalid. It changes no map. OSDs send most
/// messages only once, so a pending change is no reason to drop one: an election or a later command can undo that change.
/// </summary>
internal sealed class OsdMessageFilter(OsdMapService service, MapDistributor maps, FailureDetector liveness, TrimFloor trimFloor)
{
    private MonitorContext Monitor => service.Context;

    private OsdMap Map => service.Map;

    /// <returns>False if the leader must apply the message to the pending map.</returns>
    public bool TryReply(MonitorOperation operation) => operation.Message switch
    {
        MOSDBoot boot => TryReplyToBoot(operation, boot),
        MOSDAlive alive when UpSenderOf(operation) is { } osd && Map.Daemons.Infos[osd].UpThru >= alive.Want =>
            ReplyMaps(operation, alive.PaxosVersion),
        _ when !Monitor.IsLeader => false, // A peon's map may be older than the sender's.
        MOSDBeacon beacon => RecordBeacon(operation, beacon),
        MOSDAlive or MOSDFailure or MOSDPGTemp or MOSDPGReadyToMerge when UpSenderOf(operation) is null => Ignore(operation),
        MOSDFailure failure when IsObsolete(failure) => ReplyMaps(operation, failure.Epoch),
        MOSDPGTemp temporary when IsObsolete(temporary, operation.Session.Osd!.Value) => ReplyMaps(operation, temporary.Epoch),
        MOSDPGReadyToMerge merge when IsObsolete(merge) => Ignore(operation),
        MOSDMarkMeDown down when operation.Session.Osd != down.Target || down.Fsid != Monitor.Fsid => Ignore(operation),
        MOSDMarkMeDown down when !Map.IsUp(down.Target) || !Map.Client.ClientAddresses[down.Target].Equals(down.Addresses) =>
            Acknowledge(operation, down),
        _ => false,
    };

    private int? UpSenderOf(MonitorOperation operation) => operation.Session.Osd is { } osd && Map.IsUp(osd) ? osd : null;

    private bool IsObsolete(MOSDFailure failure) =>
        !Map.IsUp(failure.Target)
        || !Map.Client.ClientAddresses[failure.Target].Equals(failure.TargetAddresses)
        || Map.Daemons.Infos[failure.Target].UpFrom > failure.Epoch;

    // A delayed request from a former primary would overwrite the acting set that the new primary has chosen.
    private bool IsObsolete(MOSDPGTemp request, int sender) =>
        Map.Daemons.Infos[sender].UpFrom > request.Epoch
        || (!request.Forced && !request.Pgs.Keys.Any(pg => service.Mapper.Map(pg).ActingPrimary == sender));

    private bool IsObsolete(MOSDPGReadyToMerge merge) =>
        !Map.Client.Pools.TryGetValue(merge.Pg.Pool, out var pool) || !PgLifecycle.IsMergeSource(pool, merge.Pg.Seed);

    // Handles a boot message that needs no commit, because it is a duplicate or must be rejected. Returns false for any other.
    private bool TryReplyToBoot(MonitorOperation operation, MOSDBoot boot)
    {
        var osd = boot.Superblock.WhoAmI;
        if (operation.Session.Osd != osd || boot.Superblock.ClusterFsid != Monitor.Fsid)
        {
            return Ignore(operation);
        }

        if (osd >= Map.Client.MaxOsd || !Map.Exists(osd))
        {
            Monitor.Log(
                LogLevel.Warning,
                $"osd.{osd} {operation.Session.Addresses} cannot boot because it is not in the OSD map: "
                + $"create it with 'ceph osd new {boot.Superblock.OsdFsid} {osd}'");
            return Ignore(operation);
        }

        if (OsdBoot.FindFault(Map, boot.Features, OsdReleases.Of(boot.Metadata)) is { } fault)
        {
            Monitor.Log(LogLevel.Warning, $"disallowing boot of osd.{osd} {operation.Session.Addresses} because {fault}");
            return Ignore(operation);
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
            return ReplyMaps(operation, boot.Superblock.CurrentEpoch);
        }

        if (Map.Client.Flags.HasFlag(OsdMapFlags.NoUp) || Map.FlagsOf(osd).HasFlag(OsdState.NoUp))
        {
            return ReplyMaps(operation, boot.Superblock.CurrentEpoch); // The OSD boots again when it sees that noup is cleared.
        }

        return false;
    }

    /// <returns>False if the beacon also needs a map change.</returns>
    private bool RecordBeacon(MonitorOperation operation, MOSDBeacon beacon)
    {
        if (UpSenderOf(operation) is { } osd)
        {
            liveness.OnBeacon(osd, beacon);
            trimFloor.Record(Map, osd, beacon);
            if (Map.Daemons.ExtraInfos[osd].LastPurgedSnapsScrub < beacon.LastPurgedSnapsScrub)
            {
                return false;
            }
        }

        return Ignore(operation);
    }

    private bool ReplyMaps(MonitorOperation operation, ulong knownEpoch)
    {
        maps.ReplyMaps(operation, knownEpoch + 1);
        return true;
    }

    private bool Acknowledge(MonitorOperation operation, MOSDMarkMeDown down)
    {
        OsdRequests.Acknowledge(Monitor, operation, down);
        return true;
    }

    private bool Ignore(MonitorOperation operation)
    {
        Monitor.NoReply(operation);
        return true;
    }
}
