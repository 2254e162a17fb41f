using MgrPlatform.PluginSdk.Placement;

namespace MgrPlatform.Plugins.Diagnose.Pgs;

/// <summary>Dead OSDs that the flag <c>nodown</c> keeps up. Their PGs look healthy, so only their missing reports reveal them.</summary>
internal static class SilentOsds
{
    private const int MaxSamples = 40;

    private static readonly TimeSpan Step = TimeSpan.FromSeconds(1);

    /// <summary>The sequence number of an OSD's statistics grows with each heartbeat, which is at most 6 s apart by default.</summary>
    private static readonly TimeSpan Silence = TimeSpan.FromSeconds(20);

    public static async Task FindAsync(PgSurvey survey)
    {
        var held = survey.Model.Osds.Values.Where(osd => osd.IsUp && osd.IsIn && survey.Map.FlagsOn(osd, "nodown").Any()).ToList();
        if (held.Count == 0)
        {
            return;
        }

        if (!survey.IsLive)
        {
            survey.Skip("the flag nodown is set, and a file does not show whether those OSDs still run");
            return;
        }

        var silent = await WatchAsync(survey, held);
        if (silent is null)
        {
            survey.Skip("the flag nodown is set, and the statistics did not change enough to show whether those OSDs still run");
        }
        else if (silent.Count > 0)
        {
            Report(survey, silent);
        }
    }

    /// <summary>Returns as soon as all have reported, and null if no OSD at all has.</summary>
    private static async Task<List<PlacementOsd>?> WatchAsync(PgSurvey survey, List<PlacementOsd> osds)
    {
        var cluster = survey.Cluster;
        var first = await SampleAsync(cluster);
        var last = first;
        for (var sample = 1; sample <= MaxSamples; sample++)
        {
            await Task.Delay(Step, cluster.Host.Time, cluster.CancellationToken);
            var latest = await SampleAsync(cluster);
            osds = osds.FindAll(osd => latest.GetValueOrDefault(osd.Id) == first.GetValueOrDefault(osd.Id));
            var isFresh = latest.Any(osd => osd.Value != last.GetValueOrDefault(osd.Key));
            if (osds.Count == 0 || (isFresh && sample * Step >= Silence))
            {
                return osds;
            }

            last = latest;
        }

        return null;
    }

    private static async Task<Dictionary<int, ulong>> SampleAsync(ClusterData cluster)
    {
        var document = await cluster.Host.GetAsync("osd_stats", cluster.CancellationToken);
        var rows = document?.Root.Items("osd_stats") ?? [];
        return rows.ToDictionary(static row => (int)row.Number("osd"), static row => row.GetProperty("seq").GetUInt64());
    }

    private static void Report(PgSurvey survey, List<PlacementOsd> silent)
    {
        var ids = silent.Select(static osd => osd.Id).ToHashSet();
        var troubled = survey.Pgs.ToDictionary(static pg => pg.Placement);
        var impact = new Impact();
        foreach (var pg in survey.Model.Pgs.Where(pg => pg.Acting.Concat(pg.Up).Any(ids.Contains)))
        {
            impact.Add(troubled.GetValueOrDefault(pg) ?? new TroubledPg(pg, PgStates.Active, survey.IsUp), Harm.BlockedIo);
        }

        var flags = survey.Map.FlagsOn(silent, "nodown");
        var names = Wording.Osds(ids);
        var cause = $"{names} {Wording.Has(ids.Count)} stopped reporting, but cannot be marked down because of {Wording.List(flags)}.";
        survey.Add(impact.ToFinding("FLAG_NODOWN", Wording.OsdSubject(ids), cause) with
        {
            Evidence = [$"For {Wording.Duration(Silence)}, the manager received statistics from other OSDs but not from {names}."],
            Advice = "Let the monitors mark dead OSDs down, so that the PGs continue without them.",
            Fix = Wording.Chain(flags.Select(static flag => flag.Unset)),
        });
    }
}
