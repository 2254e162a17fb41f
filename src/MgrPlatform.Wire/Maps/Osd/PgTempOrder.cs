namespace MgrPlatform.Wire.Maps.Osd;

/// <summary>
/// The order of a <c>pg_temp</c>. Clients take its first OSD for the primary; so with <c>allow_ec_optimizations</c>, where not every shard
/// can be one, those that can stand first.
/// </summary>
public static class PgTempOrder
{
    public static int[] ToPgTemp(this PgPool pool, int[] byShard) => [.. Shards(pool, byShard.Length).Select(shard => byShard[shard])];

    public static List<int> FromPgTemp(this PgPool pool, List<int> stored) => pool.NonPrimaryShards == 0
        ? stored
        : [.. Shards(pool, stored.Count).Zip(stored).OrderBy(static pair => pair.First).Select(static pair => pair.Second)];

    private static IEnumerable<int> Shards(PgPool pool, int count) =>
        Enumerable.Range(0, count).OrderBy(shard => (pool.NonPrimaryShards >> shard & 1) != 0);
}
