using MgrPlatform.Placement.Copies;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Maps.Pg;

namespace MgrPlatform.Placement.Assessments;

/// <summary>The rules that <c>mgrp guard</c> and its simulation share.</summary>
internal static class GuardRules
{
    public static bool IsPermanent(Reason reason) =>
        reason.Code is "paused" or "quota" or "data_deleted" or "locks_out_admin" or "no_target";

    /// <summary>
    /// Ceph's check of an OSD that is down fails during any backfill. A forced command skips that check, and does no harm if all PGs have
    /// all their copies without the OSD.
    /// </summary>
    public static bool MayForce(IEnumerable<string> change, IEnumerable<string> command, IPgStatistics reports) =>
        change.SkipWhile(static word => word == "ceph").ToList() is ["osd", "destroy" or "purge", _]
        && command.SelectMany(static word => word.Split(' ')).Any(static word => word is "--force" or "--yes-i-really-mean-it")
        && !reports.PgsInState(static state =>
            !state.HasFlag(PgState.Active) || state.LacksCopies() || state.HasAny(PgState.Undersized | PgState.Stale)).Any();

    /// <returns>What to wait for; null if no flag keeps the OSDs from starting and recovering.</returns>
    public static string? FindFlagAgainstReturn(OsdMap map, IEnumerable<int> starting, bool hasRestart)
    {
        if (starting.Where(osd => PresentState.IsKeptDown(map, osd)).ToList() is [_, ..] kept)
        {
            return $"noup to be unset, so that {Wording.NameOsds(kept, map)} can start";
        }

        return hasRestart && map.Client.Flags.HasFlag(OsdMapFlags.NoRecover)
            ? "norecover to be unset, so that the OSDs can recover afterwards"
            : null;
    }
}
