using MgrPlatform.Placement.Copies;
using MgrPlatform.Wire.Maps.Osd;

namespace MgrPlatform.Placement.Assessments;

/// <summary>One PG under one OSD map.</summary>
/// <param name="Status">Before any recovery or backfill.</param>
/// <param name="Unmapped">The shards for which CRUSH finds no OSD.</param>
/// <param name="Missing">The shards that have no running OSD after all backfill.</param>
/// <param name="IsUnplaced">The OSDs that CRUSH finds could not serve I/O, even if all of them were up.</param>
internal readonly record struct PgOutlook(PgStatus Status, int Unmapped, int Missing, bool IsUnplaced);

/// <summary>The PGs of one pool under one OSD map.</summary>
internal sealed class PoolOutlook
{
    public PoolOutlook(long id, PgMapper mapper, OsdStates states, ClusterUsage usage)
    {
        var cursor = mapper.OpenPool(id);
        var sizes = usage.ShardSizes(id, cursor.Count);
        Rule = new PeeringRule(mapper.OsdMap, mapper.OsdMap.Client.Pools[id]);
        Pgs = new PgOutlook[Math.Max(cursor.Count, usage.Map.Client.Pools.GetValueOrDefault(id)?.PgCount ?? 0)];
        for (var seed = 0u; seed < Pgs.Length; seed++)
        {
            cursor.MoveTo(PgMapper.StableModulo(seed, cursor.Count));
            var copies = usage.CopiesOf(id, seed);
            var mapped = cursor.Upmapped.Length - cursor.Upmapped.Count(Shards.NoOsd);
            var up = cursor.Up.Length - cursor.Up.Count(Shards.NoOsd);

            // With fewer OSDs than its size, the PG keeps using earlier ones in the other site.
            var lacksSite = Rule.IsStretched && mapped >= Rule.Size && !Rule.SpansSites(cursor.Upmapped.ToArray());
            var status = copies.Judge(Rule, states, cursor.Up);
            Pgs[seed] = new PgOutlook(status, Rule.Size - mapped, Rule.Size - up, IsUnplaced: mapped < Rule.MinSize || lacksSite);
            IsEmpty &= copies.IsEmpty;
            if (seed < cursor.Count)
            {
                Inactive += status.ServesIo ? 0 : 1;
                Degraded += up < Rule.Size ? 1 : 0;
                Bytes += sizes[seed];
            }
        }
    }

    public PeeringRule Rule { get; }

    /// <summary>By PG number. PGs that the map merges keep their entries, because their data is in different places.</summary>
    public PgOutlook[] Pgs { get; }

    public int Inactive { get; }

    /// <summary>The PGs that lack a shard after all backfill.</summary>
    public int Degraded { get; }

    public bool IsEmpty { get; } = true;

    /// <summary>One shard of each PG together; null if it is unknown.</summary>
    public long? Bytes { get; } = 0;
}
