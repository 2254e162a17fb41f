using MgrPlatform.Wire.Maps.Pg;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Manager.Pg;

/// <summary>Finds PGs without building the statistics of those that do not match. The results are lazy and sorted.</summary>
internal static class PgSearch
{
    /// <summary>Skips the pools that have no PG in such a state.</summary>
    public static IEnumerable<PgId> InState(IEnumerable<PoolSnapshot> pools, Func<PgState, bool> isWanted)
    {
        foreach (var pool in pools.Where(pool => pool.ByState.Keys.Any(isWanted)))
        {
            for (var seed = 0; seed < pool.Pgs.Count; seed++)
            {
                if (isWanted(pool.Pgs.Info(seed).State))
                {
                    yield return new PgId(pool.Id, (uint)seed);
                }
            }
        }
    }

    public static IEnumerable<KeyValuePair<PgId, PgStat>> WithStats(this IEnumerable<PgId> ids, PgMapSnapshot map) =>
        ids.Select(id => KeyValuePair.Create(id, map.Find(id)!));
}
