using MgrPlatform.Wire.Maps.Pg;

namespace MgrPlatform.Manager.Pg.Storage;

/// <summary>Consecutive PGs of a pool, as a snapshot sees them. Snapshots share the arrays that have not changed.</summary>
internal readonly record struct PgPage(PgInfo[] Parts, CounterRows Counters, PageSummary Summary)
{
    /// <summary>PGs per page. Even with all columns, the counters stay out of the large object heap.</summary>
    public const int Size = 128;
}
