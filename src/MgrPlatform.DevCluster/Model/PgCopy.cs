namespace MgrPlatform.DevCluster.Model;

/// <summary>What one OSD stores of a PG.</summary>
/// <param name="Shard">The position in an erasure-coded PG; -1 in a replicated one.</param>
/// <param name="Share">How much of the PG's data it has, from 0 to 1.</param>
internal readonly record struct PgCopy(int Osd, sbyte Shard, double Share)
{
    /// <summary>The most that a copy has while it still needs backfill.</summary>
    public const double AlmostComplete = 0.999;

    public bool IsComplete => Share >= 1;
}
