using MgrPlatform.PluginSdk.Placement;

namespace MgrPlatform.Plugins.Rebalance.Steps;

/// <summary>What Ceph still had to do on a job's OSDs at the last step, and when that last became less.</summary>
/// <param name="Objects">By PG that moves or recovers, the objects that it has to copy.</param>
/// <param name="Undeleted">By OSD, the PGs that it has to delete, with their bytes.</param>
internal sealed record ProgressMark(
    DateTimeOffset LastProgress, IReadOnlyDictionary<string, long> Objects, IReadOnlyDictionary<int, OsdPeak> Undeleted)
{
    public static ProgressMark Of(ClusterView view, JobScope scope)
    {
        var pgs = view.Model.Pgs.Where(pg => !pg.HasArrived() && scope.Contains(pg));
        var osds = view.Model.Osds.Values.Where(osd => osd.UndeletedPgs > 0 && scope.Contains(osd));
        return new ProgressMark(
            view.Now,
            pgs.ToDictionary(static pg => pg.Id, static pg => pg.ObjectsToCopy),
            osds.ToDictionary(static osd => osd.Id, static osd => new OsdPeak(osd.Undeleted ?? osd.Used ?? 0, osd.UndeletedPgs)));
    }

    /// <param name="awaitsDeletion">Deletion takes hours, and would hide that the job waits for something else.</param>
    public bool HasAdvanced(PlacementModel model, bool awaitsDeletion) =>
        model.Pgs.Any(HasAdvanced) || (awaitsDeletion && model.Osds.Values.Any(HasAdvanced));

    // Clients change the number of objects too, so it counts only while Ceph works on the PG.
    private bool HasAdvanced(PlacementPg pg) =>
        Objects.TryGetValue(pg.Id, out var before) && (pg.HasArrived() || (pg.IsCopying() && pg.ObjectsToCopy < before));

    private bool HasAdvanced(PlacementOsd osd) =>
        Undeleted.TryGetValue(osd.Id, out var before) && (osd.UndeletedPgs < before.Pgs || (osd.Undeleted ?? osd.Used) < before.Bytes);
}
