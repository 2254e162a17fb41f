namespace MgrPlatform.Plugins.Diagnose.Pgs;

/// <summary>The parts of a PG's state that matter for availability and recovery.</summary>
[Flags]
internal enum PgStates
{
    None = 0,
    Unknown = 1 << 0,
    Active = 1 << 1,
    Clean = 1 << 2,
    Stale = 1 << 3,
    Down = 1 << 4,
    Incomplete = 1 << 5,
    Creating = 1 << 6,
    Peering = 1 << 7,
    Activating = 1 << 8,
    Peered = 1 << 9,
    Laggy = 1 << 10,
    RecoveryUnfound = 1 << 11,
    BackfillUnfound = 1 << 12,
    RecoveryToofull = 1 << 13,
    BackfillToofull = 1 << 14,
    Recovering = 1 << 15,
    Backfilling = 1 << 16,
    RecoveryWait = 1 << 17,
    BackfillWait = 1 << 18,
    Inconsistent = 1 << 19,
    Undersized = 1 << 20,
    Degraded = 1 << 21,
    Remapped = 1 << 22,

    Unfound = RecoveryUnfound | BackfillUnfound,
    Copying = Recovering | Backfilling,
    Waiting = RecoveryWait | BackfillWait,
}

internal static class PgStateNames
{
    /// <summary>The more specific states come first.</summary>
    private static readonly (string Name, PgStates State)[] All =
    [
        ("unknown", PgStates.Unknown), ("stale", PgStates.Stale), ("down", PgStates.Down), ("incomplete", PgStates.Incomplete),
        ("creating", PgStates.Creating), ("peering", PgStates.Peering), ("activating", PgStates.Activating), ("peered", PgStates.Peered),
        ("laggy", PgStates.Laggy), ("recovery_unfound", PgStates.RecoveryUnfound), ("backfill_unfound", PgStates.BackfillUnfound),
        ("recovery_toofull", PgStates.RecoveryToofull), ("backfill_toofull", PgStates.BackfillToofull),
        ("recovering", PgStates.Recovering), ("backfilling", PgStates.Backfilling), ("recovery_wait", PgStates.RecoveryWait),
        ("backfill_wait", PgStates.BackfillWait), ("inconsistent", PgStates.Inconsistent), ("undersized", PgStates.Undersized),
        ("degraded", PgStates.Degraded), ("remapped", PgStates.Remapped), ("active", PgStates.Active), ("clean", PgStates.Clean),
    ];

    public static PgStates Parse(string text)
    {
        var names = text.Split('+');
        return All.Where(entry => names.Contains(entry.Name)).Aggregate(PgStates.None, static (states, entry) => states | entry.State);
    }

    /// <summary>The state that selects the fewest other PGs in <c>pg ls</c>.</summary>
    public static (string Name, PgStates State) MostSpecific(PgStates states) =>
        All.FirstOrDefault(entry => (entry.State & states) != 0, All[0]);
}
