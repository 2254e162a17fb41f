using System.Text.Json.Nodes;
using MgrPlatform.Plugins.Diagnose.Pgs;

namespace MgrPlatform.Plugins.Diagnose.Remedies;

/// <summary>The result of a search, in words and as commands.</summary>
/// <param name="All">The forecast with every candidate, which shows what is missing if none helps.</param>
internal sealed record Remedy(PgSurvey Survey, Forecast Before, Forecast After, Forecast All)
{
    public const string NoPlace = "The CRUSH rules find no running OSD for some shards.";

    public IEnumerable<Change> Changes => After.Changes.Except(Before.Changes);

    /// <summary>Null if nothing helps.</summary>
    public string? Fix => Wording.Chain(Steps.SelectMany(static step => step.Commands));

    /// <summary>Such as "mark osd.1 in and unset nobackfill".</summary>
    public string Action => Wording.List(Steps.Select(static step => step.Action));

    /// <summary>Full sentences on what it restores and what it leaves.</summary>
    public string Result
    {
        get
        {
            var gains = After.GainsOver(Before).CountBy(static gain => gain.Harm).OrderBy(static gain => gain.Key).Select(static gain =>
                gain.Key switch { Harm.BlockedIo => "I/O in ", Harm.LostRedundancy => "copies in ", _ => "the placement of " }
                + Wording.Count(gain.Value, "PG"));
            var rest = After.Total switch
            {
                { Blocked: > 0 and var pgs } => $" I/O stays blocked in {Wording.Count(pgs, "PG")}. {Shortage}",
                { Missing: > 0 and var shards } => $" It leaves {Wording.Count(shards, "shard")} missing. {Shortage}",
                { Misplaced: > 0 and var shards } => $" It leaves {Wording.Count(shards, "shard")} misplaced. {Shortage}",
                _ => "",
            };
            var movesData = After.Simulation is not null || After.Total.Misplaced < Before.Total.Misplaced;
            return $"{(movesData ? "Once the data has moved, that" : "That")} restores {Wording.List(gains)}.{rest}";
        }
    }

    /// <summary>A full sentence on why the damage cannot be cured.</summary>
    public string Shortage => DescribeSpace(After) ?? DescribeSpace(All) ?? NoPlace;

    private IEnumerable<(string Action, IEnumerable<string> Commands)> Steps =>
        Changes.GroupBy(static change => change.Kind).OrderByDescending(static kind => kind.Key).Select(Describe);

    /// <summary>Null if the data fits, or if the sizes are unknown.</summary>
    public string? DescribeSpace(Forecast forecast)
    {
        var osds = forecast.TooFull.Where(osd => forecast.LevelOf(osd) >= forecast.BackfillRatio).OrderByDescending(forecast.LevelOf);
        var bytes = osds.Sum(osd => forecast.UsedBy(osd) - (forecast.BackfillRatio * Survey.SizeOf(osd)));
        return osds.ToList() is [var fullest, ..]
            ? $"About {ByteSize.Format((long?)bytes)} of space is missing in {Wording.List(osds.Select(Survey.HostOf).Distinct())}, "
                + $"where the data would fill osd.{fullest} to {forecast.LevelOf(fullest):0%}."
            : null;
    }

    private static string Format(JsonObject upmap) =>
        Wording.Ceph($"{upmap["prefix"]} {upmap["pgid"]}", upmap["id"]?.AsArray().OfType<object>() ?? []);

    private (string Action, IEnumerable<string> Commands) Describe(IGrouping<ChangeKind, Change> changes)
    {
        var osds = changes.SelectMany(static change => change.Osds).Select(static osd => osd.Id).Order().ToList();
        var names = Wording.Osds(osds);
        var flags = changes.Select(static change => change.Flag).OfType<string>();
        var upmaps = After.Simulation?.Commands ?? [];
        var ratios = changes.SelectMany(static change => change.Ratios)
            .Select(static entry => Wording.Ceph($"osd set-{entry.Level}-ratio", entry.Ratio));

        // 'osd in' restores the reweight that the OSD had before.
        var resets = osds.Where(osd => changes.Key != ChangeKind.MarkIn || Survey.Map.HadReweight(osd))
            .Select(static osd => Wording.Ceph("osd reweight", osd, 1));
        return changes.Key switch
        {
            ChangeKind.RestoreRatios => ("restore Ceph's default full ratios", ratios),
            ChangeKind.MarkOut => ($"mark {names} out", [Wording.Ceph("osd out", osds.Cast<object>())]),
            ChangeKind.MarkIn => ($"mark {names} in", [Wording.Ceph("osd in", osds.Cast<object>()), .. resets]),
            ChangeKind.ResetReweight => ($"reset the reweight of {names}", resets),
            ChangeKind.RepairCrush => (
                Wording.List(changes.SelectMany(static change => change.Repairs).Select(static repair => repair.Action).Distinct()),
                Change.CrushCommandsOf(changes).Select(static command => Wording.Ceph("osd crush", command.Split(' ')))),
            ChangeKind.Start => ($"bring {names} back", []),
            ChangeKind.MoveShards => ($"move {Wording.Count(upmaps.Count, "PG")} to OSDs that have room", upmaps.Select(Format)),
            ChangeKind.UnsetFlag => ($"unset {Wording.List(flags)}", flags.Select(static flag => Wording.Ceph("osd unset", flag))),
            _ => ("raise the ratio, and set it back once you have added OSDs or deleted data", ratios),
        };
    }
}
