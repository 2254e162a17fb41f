using MgrPlatform.Placement.Copies;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Maps.Pg;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Placement.Safety;

/// <summary>Reads the copies of single PGs, without mapping any. Not thread-safe.</summary>
/// <param name="map">The map of the statistics, or one that a simulation has derived from it.</param>
internal sealed class ReportedPgs(IPgStatistics statistics, OsdMap map)
{
    private readonly Dictionary<long, PeeringRule> _rules =
        map.Client.Pools.ToDictionary(static pool => pool.Key, pool => new PeeringRule(map, pool.Value));

    public OsdMap Map => map;

    /// <summary>By OSD, the PGs that depend on it although it is not acting.</summary>
    public ILookup<int, PgId> Strays => field ??= statistics.PgsInState(PgStateChecks.LacksCopies)
        .SelectMany(pg => CopiesOf(pg).Osds.Except(InfoOf(pg).Acting).Select(osd => (Osd: osd, Pg: pg)))
        .ToLookup(static copy => copy.Osd, static copy => copy.Pg);

    public PgInfo InfoOf(PgId pg) => statistics.PoolOf(pg.Pool)!.Info((int)pg.Seed);

    /// <summary>Null if the pool has been deleted.</summary>
    public PeeringRule? RuleOf(PgId pg) => _rules.GetValueOrDefault(pg.Pool);

    public PgCopies CopiesOf(PgId pg) => RuleOf(pg) is { } rule
        ? new PgCopies(InfoOf(pg), statistics.PoolOf(pg.Pool)!.Counters((int)pg.Seed), rule, OsdStates.Of(map))
        : PgCopies.WhereMapped;
}
