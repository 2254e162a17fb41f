using MgrPlatform.Plugins.Rebalance.Planning;
using MgrPlatform.PluginSdk.Placement;

namespace MgrPlatform.Plugins.Rebalance.Steps;

/// <summary>The reasons for a job to wait. Each method returns a message for the operator, or null.</summary>
internal static class Waits
{
    private static readonly string[] BlockingFlags = ["nobackfill", "norebalance", "norecover"];

    public static string? ForStatistics(PlacementModel model) => model.IsComplete
        ? ForPgs("PGs to peer and report", model.Pgs.Where(static pg => !pg.IsActive()))
        : "waiting for the statistics of all OSDs and PGs";

    /// <summary>Recovery that lacks space is no reason, because it may need a move to continue.</summary>
    public static string? ForRecovery(PlacementModel model) =>
        ForPgs("recovery", model.Pgs.Where(static pg => pg.NeedsRecovery() && !pg.IsTooFull()));

    public static string? ForFlags(ClusterView view) => view.Flags.Intersect(BlockingFlags).FirstOrDefault() is { } flag
        ? $"waiting while the flag {flag} is set; 'ceph osd unset {flag}' clears it"
        : null;

    public static string? ForWindow(TimeWindow? window, DateTimeOffset now) =>
        window is null || window.Contains(now) ? null : $"waiting for the time window {window}";

    public static string? ForBackfill(BackfillLoad load) => ForPgs("backfill", load.Moving);

    /// <summary>An OSD looks too full until it has deleted the PGs that left it, so a plan would take too much from it.</summary>
    public static string? ForDeletion(ClusterView view)
    {
        var holders = view.Model.Pgs.SelectMany(static pg => pg.Acting.Concat(pg.PendingTransfers().Select(static copy => copy.Target)));
        var expected = holders.CountBy(static osd => osd).ToDictionary();
        var deleting = view.Model.Osds.Values.FirstOrDefault(
            osd => osd.IsUp && osd.IsIn && view.StoredPgs.GetValueOrDefault(osd.Id) > expected.GetValueOrDefault(osd.Id));
        return deleting is null ? null : $"waiting for osd.{deleting.Id} to delete the PGs that have moved";
    }

    private static string? ForPgs(string awaited, IEnumerable<PlacementPg> pgs) => pgs.ToList() is [var first, ..] all
        ? $"waiting for {awaited}: {Wording.Count(all.Count, "PG")}, such as {first.Id} ({first.State})"
        : null;
}
