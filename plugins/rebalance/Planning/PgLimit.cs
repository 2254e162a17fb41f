using MgrPlatform.PluginSdk.Placement;

namespace MgrPlatform.Plugins.Rebalance.Planning;

/// <summary>The second capacity of an OSD. Beyond its limit it creates no PG, and a PG that needs it blocks I/O.</summary>
internal static class PgLimit
{
    public const string Options = "mon_max_pg_per_osd times osd_max_pg_per_osd_hard_ratio";

    /// <summary>The rest is left for recovery after a failure, for PG splits and for reports that lag.</summary>
    private const double UsableShare = 0.8;

    /// <summary>The most PGs that a move may leave on an OSD; none if its limit is unknown.</summary>
    public static int AllowedOn(PlacementOsd osd) => (int)(UsableShare * osd.MaxPgs.GetValueOrDefault());

    public static bool IsReached(PlacementOsd osd) => osd.PgCount >= osd.MaxPgs;

    public static string Describe(PlacementOsd osd) =>
        $"{AllowedOn(osd)} PGs, which is {Wording.Percent(UsableShare)} of the PG limit of {osd.MaxPgs} ({Options})";
}
