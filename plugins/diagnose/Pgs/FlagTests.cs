using MgrPlatform.PluginSdk.Documents;
using MgrPlatform.PluginSdk.Placement;

namespace MgrPlatform.Plugins.Diagnose.Pgs;

/// <summary>Rules out the OSD flags that have no effect at present. A flag without a test is listed as not examined.</summary>
internal static class FlagTests
{
    /// <summary>The flags that a health check reports. It is empty for other checks, and if the texts have been removed.</summary>
    public static List<string> FlagsOf(string code, HealthReportCheck check)
    {
        var lists = code switch
        {
            "OSDMAP_FLAGS" when check.Summary.Message.Split(' ') is [var names, "flag(s)", ..] => [names],
            "OSD_FLAGS" when check.Detail.Count == 0 => ["noup,nodown,noin,noout"],
            "OSD_FLAGS" => check.Detail.Select(static detail => detail.Message.Split(' ')[^1]),
            _ => [],
        };
        return [.. lists.SelectMany(static names => names.ToLowerInvariant().Split(',')).Distinct()];
    }

    /// <summary>It runs after the searches for dead OSDs and stopped PGs, on whose results some of the tests rely.</summary>
    public static void Run(PgSurvey survey)
    {
        var isBlocked = survey.IsRaised("SLOW_OPS") || survey.Pgs.Exists(static pg => pg.Harm == Harm.BlockedIo);
        (string Flag, bool Holds, string Test)[] tests =
        [
            ("noout", true, "It affects only OSDs that are down and in, and each of those has a finding."),
            ("noout", HasNone("noout", static osd => !osd.IsUp && osd.IsIn), "No OSD with this flag is down and in."),
            ("noin", HasNone("noin", static osd => osd.IsUp && !osd.IsIn), "No OSD with this flag is up and out."),
            ("noup", HasNone("noup", static osd => !osd.IsUp), "No OSD with this flag is down."),
            ("nodown", !isBlocked && !survey.Diagnosis.HasUncheckedOsds, "The OSDs that are up still report, and no request is slow."),
            ("noscrub", !survey.IsRaised("PG_NOT_SCRUBBED"), "Ceph reports no late scrub."),
            ("nodeep-scrub", !survey.IsRaised("PG_NOT_DEEP_SCRUBBED"), "Ceph reports no late deep scrub."),
            (PendingTrims.Flag, survey.Map.UntrimmedPools?.Count == 0, "No deleted snapshot waits to be trimmed."),
            ("notieragent", !survey.Map.Pools.Any(static pool => pool.Items("tiers").Any()), "No pool has a cache tier."),
            .. RecoveryBlocks.Flags.Select(flag => (flag, !RecoveryBlocks.StoppedBy(survey, flag).Any(), "No PG waits for what it stops.")),
        ];

        // Of two tests for a flag, the later one is the more specific.
        foreach (var (flag, _, test) in tests.Where(static test => test.Holds).Reverse())
        {
            survey.Diagnosis.RuleOut(test, flag);
        }

        bool HasNone(string flag, Func<PlacementOsd, bool> matches) =>
            survey.Map.FlagsOn(survey.Model.Osds.Values.Where(matches), flag).Count == 0;
    }
}
