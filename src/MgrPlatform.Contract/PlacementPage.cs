namespace MgrPlatform.Contract;

/// <summary>The mappings of consecutive PGs of a pool, no more than fit in one message.</summary>
/// <param name="PgCount">The pool's <c>pg_num</c>.</param>
public sealed record PlacementPage(uint PgCount, IReadOnlyList<PlacedPg> Pgs);
