using MgrPlatform.Wire.Maps.Osd;

namespace MgrPlatform.Placement.Assessments;

/// <summary>The shards that get a new OSD between two maps. A PG that splits or merges counts once for each of its parts.</summary>
internal sealed class Movement
{
    /// <param name="estimatesHold">Whether to compute <see cref="BytesIfHeld"/>, which takes longer than the rest.</param>
    public Movement(ClusterUsage usage, PgMapper after, bool estimatesHold)
    {
        foreach (var (id, pool) in after.OsdMap.Client.Pools.Where(pool => usage.Map.Client.Pools.ContainsKey(pool.Key)))
        {
            var oldPgs = usage.Mapper.OpenPool(id);
            var newPgs = after.OpenPool(id);
            var sizes = usage.ShardSizes(id, Math.Max(oldPgs.Count, newPgs.Count));
            var rule = new Lazy<CompiledRule>(() => new CompiledRule(after.OsdMap, pool));
            for (var part = 0u; part < sizes.Length; part++)
            {
                oldPgs.MoveTo(PgMapper.StableModulo(part, oldPgs.Count));
                newPgs.MoveTo(PgMapper.StableModulo(part, newPgs.Count));
                var moved = CountMoves(pool, oldPgs.Upmapped, newPgs.Upmapped);
                if (moved == 0)
                {
                    continue;
                }

                var canHold = estimatesHold && newPgs.Count >= oldPgs.Count && rule.Value.Unsupported is null;
                var left = canHold ? CountMoves(pool, oldPgs.Upmapped, Hold(rule.Value, pool, [.. oldPgs.Upmapped], newPgs)) : moved;
                ShardCount += moved;
                Bytes += moved * sizes[part];
                BytesIfHeld += left * sizes[part];
            }
        }
    }

    public int ShardCount { get; }

    public long? Bytes { get; } = 0;

    /// <summary>What still moves if upmaps pin every shard that the new map allows where it is.</summary>
    public long? BytesIfHeld { get; } = 0;

    private static int CountMoves(PgPool pool, ReadOnlySpan<int> before, ReadOnlySpan<int> after)
    {
        var count = 0;
        for (var position = 0; position < after.Length; position++)
        {
            count += IsNew(pool, before, after[position], position) ? 1 : 0;
        }

        return count;
    }

    private static bool IsNew(PgPool pool, ReadOnlySpan<int> before, int osd, int position) => osd != Shards.NoOsd
        && (pool.Type == PoolType.Replicated ? !before.Contains(osd) : position >= before.Length || before[position] != osd);

    /// <summary>The old OSDs, with -1 for each shard that the rule does not allow where it is.</summary>
    private static int[] Hold(CompiledRule rule, PgPool pool, int[] old, PgCursor next)
    {
        int[] mapped = [.. next.Upmapped];
        if (mapped.Contains(Shards.NoOsd) || mapped.Length < pool.Size)
        {
            return mapped; // The monitors drop the upmaps of such a PG.
        }

        var held = pool.Type == PoolType.Replicated ? Shards.Align(old, mapped) : old;
        var kept = Enumerable.Repeat(Shards.NoOsd, mapped.Length).ToArray();
        for (var position = 0; position < Math.Min(held.Length, kept.Length); position++)
        {
            kept[position] = held[position];
            if (held[position] != Shards.NoOsd && rule.FindFault(mapped, kept, position) is not null)
            {
                kept[position] = Shards.NoOsd;
            }
        }

        return Array.ConvertAll(kept, static osd => osd == Shards.NoOsd ? -1 : osd);
    }
}
