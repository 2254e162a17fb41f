using MgrPlatform.Plugins.Rebalance.Planning;
using MgrPlatform.Plugins.Rebalance.Steps;
using MgrPlatform.PluginSdk.Placement;

namespace MgrPlatform.Plugins.Rebalance.Jobs;

/// <summary>Describes the cluster after a drain that fits.</summary>
internal sealed class DrainText(PlacementModel model, IReadOnlySet<int> drained, PlanOptions options, WhatIfResult outcome)
{
    private readonly List<PlacementPg> _pgs = [.. model.Pgs.Where(pg => pg.Uses(drained))];

    public string Format(string title, DrainEstimate estimate, IEnumerable<string> otherWarnings)
    {
        var pools = _pgs.Select(static pg => pg.Pool).Distinct().ToList();
        var levels = pools.SelectMany(static pool => pool.Allowed).Distinct().SelectMany(static osds => osds).Except(drained)
            .Select(osd => (Osd: osd, Level: (double?)outcome.Projected[osd] / model.Osds[osd].Size))
            .OrderByDescending(static osd => osd.Level)
            .ToList();
        var summary = $"{title} moves {ByteSize.Format(estimate.Bytes)} in {Wording.Count(estimate.Pgs, "PG")}, and the data fits.";
        if (levels is [var fullest, ..])
        {
            summary += $"\nThe fullest OSD afterwards is osd.{fullest.Osd}, with {Wording.Percent(fullest.Level)}.";
        }

        var warnings = ListWarnings(levels.Count(osd => osd.Level >= options.NearFullRatio)).Concat(otherWarnings);
        var space = PoolSpace.Table(PoolSpace.Of(pools, outcome), model.Pgs.Any(static pg => pg.IsMoving));
        return TextLayout.Paragraphs(summary, space, TextLayout.List("Warnings:", warnings)) + "\n";
    }

    private IEnumerable<string> ListWarnings(int nearFullOsds)
    {
        if (nearFullOsds > 0)
        {
            var ratio = Wording.Percent(options.NearFullRatio);
            yield return $"{Wording.Count(nearFullOsds, "OSD")} will be above nearfull ({ratio}), which leaves little room to recover.";
        }

        if (_pgs.FindAll(WaitsForOperator) is [var first, ..] waiting)
        {
            var example = $"such as {first.Id} ({first.State})";
            yield return $"The drain cannot finish until {Wording.Count(waiting.Count, "PG")} become healthy, {example}.";
        }
    }

    // The job itself replaces the shards of a drained OSD that is down.
    private bool WaitsForOperator(PlacementPg pg) =>
        pg.IsInconsistent() || !(pg.IsPeered() || pg.IsPeering()) || pg.Mapped.Except(pg.Up).Except(drained).Any(static osd => osd >= 0);
}
