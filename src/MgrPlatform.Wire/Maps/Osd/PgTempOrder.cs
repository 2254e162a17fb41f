namespace MgrPlatform.Wire.Maps.Osd;

/// <summary>
/// Converts between shard order and the stored order of a <c>pg_temp</c>. Clients treat its first OSD as the primary. With
/// <c>allow_ec_optimizations</c>, not every shard can be the primary, so those that can are stored first.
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
