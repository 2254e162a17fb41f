using MgrPlatform.Wire.Maps.Pg;

namespace MgrPlatform.Placement.Copies;

public static class PgStateChecks
{
    /// <summary>The report does not show yet where the PG's data is.</summary>
    internal const PgState Unsettled = PgState.Peering | PgState.Activating | PgState.Creating;

    /// <summary>A scrub has found a damaged copy. The report does not name it.</summary>
    internal const PgState Damaged = PgState.Inconsistent | PgState.FailedRepair;

    /// <summary>These are not modelled, and normally end by themselves.</summary>
    internal const PgState Transient = PgState.Laggy | PgState.Wait | PgState.Premerge | PgState.Repair;

    internal const PgState Backfill = PgState.Backfilling | PgState.BackfillWait | PgState.BackfillTooFull | PgState.BackfillUnfound;

    private const PgState Modelled = PgState.Active | PgState.Clean | PgState.Peered | PgState.Down | PgState.Incomplete | PgState.Stale
        | PgState.Degraded | PgState.Undersized | PgState.Remapped | Recovery | Backfill | Unsettled | Damaged;

    // These affect neither the copies nor peering.
    private const PgState Routine = PgState.Scrubbing | PgState.DeepScrub | PgState.SnapTrim | PgState.SnapTrimWait
        | PgState.ForcedRecovery | PgState.ForcedBackfill;

    private const PgState Recovery = PgState.Recovering | PgState.RecoveryWait | PgState.RecoveryTooFull | PgState.RecoveryUnfound;

    /// <summary>A stale PG keeps the state that its primary reported before it went down, which proves nothing about the present.</summary>
    public static bool IsKnownClean(this PgState state) => state.HasFlag(PgState.Active | PgState.Clean) && !state.HasFlag(PgState.Stale);

    /// <summary>Whether log-based recovery is pending, so that acting OSDs can lack objects.</summary>
    internal static bool NeedsRecovery(this PgState state) => state.HasAny(Recovery);

    internal static bool LacksCopies(this PgState state) => state.HasAny(Recovery | PgState.Degraded);

    /// <summary>The transient states, <c>snaptrim_error</c>, and those that are newer than Ceph 20.2.</summary>
    internal static PgState Unmodelled(this PgState state)
    {
        // With osd_scrub_auto_repair, every deep scrub shows 'repair'.
        var routine = state.HasFlag(PgState.Scrubbing) ? Routine | PgState.Repair : Routine;
        return state & ~(Modelled | routine);
    }

    internal static bool HasAny(this PgState state, PgState wanted) => (state & wanted) != 0;
}
