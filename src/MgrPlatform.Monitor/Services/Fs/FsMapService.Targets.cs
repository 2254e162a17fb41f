using MgrPlatform.Commands.Caps;
using MgrPlatform.Monitor.Sessions;
using MgrPlatform.Wire.Messages.Fs;

namespace MgrPlatform.Monitor.Services.Fs;

/// <summary>
/// To which ranks a server will hand over directories. It does so only once the map says it: without an answer nothing is balanced or
/// pinned, and a rank that is to stop never gets rid of what it has.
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

        Monitor.NoReply(operation); // The map is the answer.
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
