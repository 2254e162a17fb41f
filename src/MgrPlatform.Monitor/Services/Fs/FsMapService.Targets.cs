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

    private bool TryAnswer(MonitorOperation operation, MMDSLoadTargets wish)
    {
        if (operation.Session.May("mds", CapPermissions.Execute)
            && (PendingFsMap.Find(Map, wish.GlobalId) is not { } info || !info.ExportTargets.SequenceEqual(Ranks(wish))))
        {
            return false;
        }

        Monitor.NoReply(operation); // The map is the answer.
        return true;
    }

    private UpdateOutcome Prepare(MonitorOperation operation, MMDSLoadTargets wish)
    {
        Monitor.NoReply(operation);
        if (Pending.FindMds(wish.GlobalId) is not { Rank: >= 0 })
        {
            return UpdateOutcome.Done;
        }

        Pending.ChangeMds(wish.GlobalId, info => info with { ExportTargets = Ranks(wish) });
        return UpdateOutcome.AfterCommit();
    }

    private static int[] Ranks(MMDSLoadTargets wish) =>
        [.. wish.Targets.Where(static rank => rank is >= 0 and < RankLimit).Distinct().Order()];
}
