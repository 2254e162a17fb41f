using MgrPlatform.Monitor.Sessions;
using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Maps.Fs;
using MgrPlatform.Wire.Messages.Fs;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Services.Fs;

/// <summary>Applies the messages of MDS daemons to the pending FS map.</summary>
internal sealed class MdsRequests(FsWriter writer)
{
    private const int RankLimit = 256;

    private PendingFsMap Pending => writer.Pending;

    // Looked up for every beacon, because the named file system may be created later, and mds_join_fs may change.
    public static int JoinFilesystemOf(FsMap map, MMDSBeacon beacon) =>
        map.Filesystems.FirstOrDefault(filesystem => filesystem.MdsMap.FsName == beacon.FsName)?.Id ?? -1;

    /// <summary>The states that an MDS may request, as in Ceph 16.2 and 20.2. Only the monitor promotes a standby.</summary>
    public static bool IsValidTransition(MdsState state, MdsState wanted) => wanted == state || (state, wanted) is
        (not MdsState.Standby, MdsState.Damaged)
        or (MdsState.Creating or MdsState.Starting or MdsState.ClientReplay, MdsState.Active)
        or (MdsState.Replay, MdsState.Resolve or MdsState.Reconnect)
        or (MdsState.Resolve, MdsState.Reconnect)
        or (MdsState.Reconnect, MdsState.Rejoin)
        or (MdsState.Rejoin, MdsState.ClientReplay or MdsState.Active or MdsState.Stopped) // Its predecessor had nearly stopped.
        or (MdsState.Active, MdsState.Stopping)
        or (MdsState.Stopping, MdsState.Stopped);

    // An MDS that may have written is blocklisted in the proposal that reassigns its rank, to prevent two writers.
    public bool NeedsBlocklist(MMDSBeacon beacon) => beacon.State == MdsState.Damaged
        || (Pending.FindMds(beacon.GlobalId) is { } known && !IsValidTransition(known.State, beacon.State))
        || (beacon.State == MdsState.Boot
            && PendingFsMap.All(Pending.Map).Any(info => info.Name == beacon.Name && info.Gid != beacon.GlobalId));

    /// <summary>Returns false, and changes nothing, if the beacon is out of date and must not be acknowledged.</summary>
    public bool Apply(MonitorSession session, MMDSBeacon beacon)
    {
        var info = Pending.FindMds(beacon.GlobalId);
        if (info is null && beacon.State == MdsState.Boot)
        {
            Boot(session, beacon);
            return true;
        }

        if (info is null)
        {
            return false;
        }

        Transition(info, beacon);
        return true;
    }

    /// <summary>
    /// Records the ranks to which an MDS wants to migrate directories. An MDS exports only to targets that are in the map. Without
    /// them, nothing is balanced or pinned, and a stopping rank can never hand over its directories.
    /// </summary>
    /// <returns>Whether the targets changed.</returns>
    public bool SetExportTargets(MMDSLoadTargets request)
    {
        int[] ranks = [.. request.Targets.Where(static rank => rank is >= 0 and < RankLimit).Distinct().Order()];
        if (Pending.FindMds(request.GlobalId) is not { Rank: >= 0 } known || known.ExportTargets.SequenceEqual(ranks))
        {
            return false;
        }

        Pending.ChangeMds(request.GlobalId, info => info with { ExportTargets = ranks });
        return true;
    }

    private void Boot(MonitorSession session, MMDSBeacon beacon)
    {
        // A known name with a new global ID means that the MDS has restarted.
        foreach (var former in PendingFsMap.All(Pending.Map).Where(info => info.Name == beacon.Name).ToList())
        {
            writer.Fail(former.Gid);
        }

        Pending.AddStandby(new MdsInfo
        {
            Gid = beacon.GlobalId,
            Name = beacon.Name,
            Addresses = session.Addresses,
            State = MdsState.Standby,
            StateSequence = beacon.Sequence,
            Features = (Features)beacon.Features,
            Compat = beacon.Compat,
            JoinFilesystem = JoinFilesystemOf(Pending.Map, beacon),
        });
        writer.Metadata[beacon.GlobalId] = new OrderedDictionary<string, string>(
            new SortedDictionary<string, string>(beacon.Metadata.ToDictionary(), StringComparer.Ordinal))
        {
            ["addr"] = session.Addresses.ToString(),
        };
    }

    private void Transition(MdsInfo info, MMDSBeacon beacon)
    {
        if (info.JoinFilesystem != JoinFilesystemOf(Pending.Map, beacon))
        {
            Pending.ChangeMds(info.Gid, each => each with { JoinFilesystem = JoinFilesystemOf(Pending.Map, beacon) });
        }

        if (!info.LaggySince.IsZero)
        {
            Pending.ChangeMds(info.Gid, static each => each with { LaggySince = UTime.Zero });
        }

        switch (beacon.State)
        {
            case MdsState.Boot:
                break;
            case MdsState.Absent:
                writer.Fail(info.Gid); // The MDS reports that it is shutting down.
                break;
            case var wanted when !IsValidTransition(info.State, wanted):
                writer.Log($"Removing mds.{info.Name}, which asked to go from {info.State.ToName()} to {wanted.ToName()}");
                writer.Fail(info.Gid);
                break;
            case MdsState.Stopped:
                Pending.Stop(info.Gid);
                break;
            case MdsState.Damaged:
                writer.Damage(Pending.Map.MdsRoles[info.Gid], info.Rank);
                break;
            case var wanted when wanted != info.State:
                Pending.ChangeMds(info.Gid, each => each with { State = wanted, StateSequence = beacon.Sequence });
                break;
        }
    }
}
