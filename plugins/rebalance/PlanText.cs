using MgrPlatform.Plugins.Rebalance.Planning;

namespace MgrPlatform.Plugins.Rebalance;

/// <summary>Formats a plan for a terminal.</summary>
internal static class PlanText
{
    public static string Format(PlanReport report) => TextLayout.Paragraphs(
        TextLayout.Table(Header(report.Summary.Moving > 0), report.Space.Select(Row)),
        string.Join('\n', report.Space.Select(static space => $"Pools on {space.DeviceClasses}: {Wording.List(space.Pools)}")),
        Summary(report),
        Backfill(report.Summary),
        PoolSpace.Table(report.Pools, report.Summary.Moving > 0),
        TextLayout.List("What limits the gain:", report.Limits),
        TextLayout.List("Warnings:", report.Warnings));

    private static string[] Header(bool isMoving) =>
        ["CLASS", "OSDS", "FULLEST OSD", $"USABLE {Wording.Baseline(isMoving)}", "AFTERWARDS", "AT BEST", "GAIN"];

    private static string Summary(PlanReport report)
    {
        if (report.PgsToMove == 0)
        {
            return "There is nothing to move.";
        }

        var gains = report.Space.Select(static space => space.After?.UsableBytes - space.Now?.UsableBytes).ToList();
        var gain = gains.Sum() > 0 ? $" and gains {ByteSize.Format(gains.Sum())} of usable space" : "";
        var shards = $"{Wording.Count(report.ShardsToMove, "shard")} of {Wording.Count(report.PgsToMove, "PG")}";
        return $"The plan moves {ByteSize.Format(report.BytesToMove)} ({shards}){gain}.";
    }

    private static string Backfill(PlanSummary summary) => summary.Moving > 0
        ? $"Backfill is already moving {ByteSize.Format(summary.Moving)}, and the tables assume that it has finished.\n"
            + $"The fullest OSD is at {Wording.Percent(summary.FullestNow)} now."
        : "";

    private static string[] Row(SpaceEstimate space) =>
    [
        space.DeviceClasses,
        $"{space.Osds}",
        space.Now is null ? "unknown" : $"{Wording.Percent(space.Now.Fullest)} -> {Wording.Percent(space.After?.Fullest)}",
        Usable(space.Now),
        Usable(space.After),
        Usable(space.Best),
        Wording.Percent(((double?)space.After?.UsableBytes / space.Now?.UsableBytes) - 1),
    ];

    private static string Usable(SpaceLevel? level) => ByteSize.Format(level?.UsableBytes);
}
