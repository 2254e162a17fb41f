using MgrPlatform.Wire.Maps.Pg;

namespace MgrPlatform.Placement.Copies;

public static class PgStateChecks
{
    private const PgState Recovery = PgState.Recovering | PgState.RecoveryWait | PgState.RecoveryTooFull | PgState.RecoveryUnfound;

    /// <summary>A stale PG keeps the state that its primary reported before it went down, which proves nothing about the present.</summary>
    public static bool IsKnownClean(this PgState state) => state.HasFlag(PgState.Active | PgState.Clean) && !state.HasFlag(PgState.Stale);

    /// <summary>Whether log-based recovery is pending, so that acting OSDs can lack objects.</summary>
    internal static bool NeedsRecovery(this PgState state) => state.HasAny(Recovery);

    internal static bool LacksCopies(this PgState state) => state.HasAny(Recovery | PgState.Degraded);

    internal static bool HasAny(this PgState state, PgState wanted) => (state & wanted) != 0;
}
