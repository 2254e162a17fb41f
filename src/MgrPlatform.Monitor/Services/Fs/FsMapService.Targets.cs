using MgrPlatform.Commands.Caps;
using MgrPlatform.Monitor.Sessions;
using MgrPlatform.Wire.Messages.Fs;

namespace MgrPlatform.Monitor.Services.Fs;

/// <summary>
/// Records an MDS's export targets: the ranks to which it wants to migrate directories. An MDS exports only to targets that are in
/// the map. Without them, nothing is balanced or pinned, and a stopping rank can never hand over its directories.
/// </summary>
public sealed partial class FsMapService
{
    private const int RankLimit = 256;

    private bool TryReply(MonitorOperation operation, MMDSLoadTargets request)
    {
        if (operation.Session.May("mds", CapPermissions.Execute)
            && (PendingFsMap.Find(Map, request.GlobalId) is not { } info || !info.ExportTargets.SequenceEqual(Ranks(request))))
        {
            return false;
        }

        Monitor.NoReply(operation); // The MDS needs no reply, because it waits for the map.
        return true;
    }

    private UpdateOutcome Prepare(MonitorOperation operation, MMDSLoadTargets request)
    {
        Monitor.NoReply(operation);
        if (Pending.FindMds(request.GlobalId) is not { Rank: >= 0 })
        {
            return UpdateOutcome.Done;
        }

        Pending.ChangeMds(request.GlobalId, info => info with { ExportTargets = Ranks(request) });
        return UpdateOutcome.AfterCommit();
    }

    private static int[] Ranks(MMDSLoadTargets request) =>
        [.. request.Targets.Where(static rank => rank is >= 0 and < RankLimit).Distinct().Order()];
}
