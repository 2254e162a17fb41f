using MgrPlatform.Wire.Maps.Pg;

namespace MgrPlatform.DevCluster.Model;

/// <summary>What one OSD stores of a PG.</summary>
/// <param name="Shard">The position in an erasure-coded PG; -1 in a replicated one.</param>
/// <param name="Share">How much of it is backfilled, from 0 to 1.</param>
/// <param name="HasOldLog">It has missed writes, and has not peered since.</param>
internal readonly record struct PgCopy(int Osd, sbyte Shard, double Share, bool HasOldLog = false)
{
    /// <summary>The most that a copy has while it still needs backfill.</summary>
    public const double AlmostComplete = 0.999;

    public PgShard Id => new(Osd, Shard);

    /// <summary>Whether it needs no backfill. It can still lack the objects in <see cref="ModelPg.Missing"/>.</summary>
    public bool IsComplete => Share >= 1;

    public bool IsCurrent => IsComplete && !HasOldLog;
}
