using MgrPlatform.Configuration;
using MgrPlatform.Manager.Basics;

namespace MgrPlatform.Manager.Pg.Scaling;

/// <summary>Limits how fast PG counts change. Option names and defaults are those of Ceph 16.2.</summary>
public sealed record PgNumberOptions(ConfigSnapshot? Config = null)
{
    /// <summary><c>mgr_max_pg_creating</c>: no more PGs are added while this many are still being created.</summary>
    public int MaxCreating { get; init; } = Config.GetOrDefault(ManagerKeys.MaxPgsCreating);

    /// <summary><c>mgr_max_pg_num_change</c>: how far <c>pg_num</c> may be ahead of <c>pgp_num</c>.</summary>
    public int MaxChange { get; init; } = Config.GetOrDefault(ManagerKeys.MaxPgCountChange);

    /// <summary><c>target_max_misplaced_ratio</c>: the share of objects that may be misplaced at once.</summary>
    public double MaxMisplacedRatio { get; init; } = Config.GetOrDefault(ManagerKeys.MaxMisplacedRatio);
}
