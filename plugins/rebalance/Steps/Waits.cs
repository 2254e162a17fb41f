using MgrPlatform.Plugins.Rebalance.Planning;
using MgrPlatform.PluginSdk.Placement;

namespace MgrPlatform.Plugins.Rebalance.Steps;

/// <summary>The reasons for a job to wait. Each method returns null if its reason does not apply.</summary>
internal static class Waits
{
    public const string DeletionRemedy = "a lower osd_delete_sleep makes it faster";

    private static readonly string[] BlockingFlags = ["nobackfill", "norebalance", "norecover"];

    public static Wait? ForStatistics(PlacementModel model, JobScope scope)
    {
        if (model.IsComplete)
        {
            return null;
        }

        var osds = model.Osds.Values.Where(static osd => osd.IsUp && osd.IsIn && (osd.Size is null || osd.MaxPgs is null)).ToList();
        var pgs = model.Pgs.Where(static pg => pg.ShardBytes is null).ToList();
        var missing = osds.Where(scope.Contains).Select(static osd => $"osd.{osd.Id}")
            .Concat(pgs.Where(scope.Contains).Select(static pg => $"PG {pg.Id}"))
            .ToList();

        // A model without a gap is incomplete because all of it is out of date.
        var isStale = osds.Count + pgs.Count == 0;
        return missing.Count > 0 || isStale
            ? new Wait($"waiting for the statistics of {(isStale ? "the cluster" : Wording.List(missing))}", "see 'ceph health detail'")
            : null;
    }

    public static Wait? ForPeering(PlacementModel model, JobScope scope) =>
        ForPgs(model, "PGs to peer and report", model.Pgs.Where(pg => !pg.IsActive() && scope.Contains(pg)));

    /// <summary>Recovery that lacks space is no reason, because it may need a move to continue.</summary>
    public static Wait? ForRecovery(PlacementModel model, JobScope scope) =>
        ForPgs(model, "recovery", model.Pgs.Where(pg => pg.NeedsRecovery() && !pg.IsTooFull() && scope.Contains(pg)));

    public static Wait? ForFlags(ClusterView view) => view.Flags.Intersect(BlockingFlags).FirstOrDefault() is { } flag
        ? new Wait($"waiting while the flag {flag} is set; 'ceph osd unset {flag}' clears it")
        : null;

    public static string? ForWindow(TimeWindow? window, DateTimeOffset now) =>
        window is null || window.Contains(now) ? null : $"waiting for the time window {window}";

    public static Wait? ForBackfill(PlacementModel model, BackfillLoad load) => ForPgs(model, "backfill", load.Moving);

    /// <summary>An OSD that does not report its data separately has a reliable usage only after it has deleted its old PGs.</summary>
    public static Wait? ForDeletion(PlacementModel model, JobScope scope) =>
        model.Osds.Values.FirstOrDefault(osd => osd is { IsIn: true, UndeletedPgs: > 0, Undeleted: null } && scope.Contains(osd)) is { } osd
            ? new Wait($"waiting for osd.{osd.Id} to delete the PGs that have moved", DeletionRemedy) { IsForDeletion = true }
            : null;

    public static Wait? ForPgs(PlacementModel model, string awaited, IEnumerable<PlacementPg> pgs)
    {
        var all = pgs.ToList();
        if (all.MaxBy(pg => FindDownOsd(model, pg) is not null) is not { } example)
        {
            return null;
        }

        var state = FindDownOsd(model, example) is { } down ? $"{example.State}; osd.{down.Id} is down" : example.State;
        return new Wait(
            $"waiting for {awaited}: {Wording.Count(all.Count, "PG")}, such as {example.Id} ({state})", RemedyFor(model, example));
    }

    /// <summary>A move waits for a PG that is not clean.</summary>
    /// <param name="osd">The OSD that the move shares with that PG, if it moves another PG.</param>
    public static Wait ForPg(PlacementModel model, PlacementPg pg, int? osd = null) => FindDownOsd(model, pg) is { } down
        ? new Wait($"osd.{down.Id} is down and PG {pg.Id} is {pg.State}", RemedyFor(model, pg)) { IsForDownOsd = true }
        : new Wait($"PG {pg.Id}{(osd is null ? "" : $" on osd.{osd}")} is {pg.State}", RemedyFor(model, pg));

    /// <summary>What an operator can do about a PG that does not become clean.</summary>
    public static string RemedyFor(PlacementModel model, PlacementPg pg)
    {
        if (FindDownOsd(model, pg) is { } down)
        {
            return $"osd.{down.Id} is down, so start it or run 'ceph osd out {down.Id}'";
        }

        if (pg.IsPeering() && OsdsOf(model, pg).FirstOrDefault(PgLimit.IsReached) is { } crowded)
        {
            // An OSD that has room again does not always create the PGs that it has refused.
            return $"osd.{crowded.Id} has reached its limit of {crowded.MaxPgs} PGs, so raise osd_max_pg_per_osd_hard_ratio "
                + $"and run 'ceph pg repeer {pg.Id}'";
        }

        if (pg.Mapped.Count(static osd => osd != PlacementModel.NoOsd) < pg.Pool.Size)
        {
            return $"CRUSH rule '{pg.Pool.Rule}' finds too few OSDs for it, so add OSDs or change the rule";
        }

        return pg.IsTooFull() ? "free some space or add OSDs" : $"see 'ceph health detail' and 'ceph pg {pg.Id} query'";
    }

    private static PlacementOsd? FindDownOsd(PlacementModel model, PlacementPg pg) =>
        OsdsOf(model, pg).FirstOrDefault(static osd => !osd.IsUp);

    private static IEnumerable<PlacementOsd> OsdsOf(PlacementModel model, PlacementPg pg) =>
        pg.Osds().Select(model.Osds.GetValueOrDefault).OfType<PlacementOsd>();
}
