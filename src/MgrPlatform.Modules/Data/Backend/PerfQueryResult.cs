namespace MgrPlatform.Modules.Data.Backend;

/// <summary>What a query has found since it was last asked.</summary>
/// <param name="Rows">Two numbers for each of the query's counters.</param>
/// <param name="Dropped">Rows that there was no room for.</param>
/// <param name="DelayedRanks">Metadata servers whose metrics are late.</param>
/// <param name="Reported">When a daemon last reported to it, in seconds since 1970; 0 for never.</param>
public sealed record PerfQueryResult(
    IReadOnlyCollection<KeyValuePair<IReadOnlyList<string[]>, ulong[]>> Rows,
    long Dropped,
    IReadOnlyList<int> DelayedRanks,
    double Reported);
