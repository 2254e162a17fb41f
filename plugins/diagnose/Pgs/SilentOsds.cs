namespace MgrPlatform.Plugins.Diagnose.Pgs;

/// <summary>Dead OSDs that stay up, because of <c>nodown</c> or because no peer is left to report them. Their PGs look healthy.</summary>
internal static class SilentOsds
{
    private const int MaxOsdsInDump = 32;
    private const int ProbedHosts = 4;

    private static readonly TimeSpan MinSilence = TimeSpan.FromSeconds(20);
    private static readonly TimeSpan MaxSilence = TimeSpan.FromSeconds(60);

    public static async Task FindAsync(PgSurvey survey)
    {
        var up = survey.Model.Osds.Values.Where(static osd => osd.IsUp && osd.IsIn).Select(static osd => osd.Id).ToList();
        var held = up.Where(osd => survey.Map.FlagsOn(survey.Model.Osds[osd], "nodown").Any()).ToHashSet();
        if (!survey.IsLive && held.Count > 0)
        {
            var source = await survey.Cluster.NameSourceAsync();
            Skip(survey, $"the flag nodown is set, and a {source} does not show whether those OSDs still run");
        }

        if (!survey.IsLive || up.Count == 0)
        {
            return;
        }

        var period = survey.Options.Find("mgr", "mgr_stats_period")?.Number ?? 5;
        var silence = TimeSpan.FromSeconds(Math.Max(MinSilence.TotalSeconds, 3 * period));
        if (period <= 0 || silence > MaxSilence)
        {
            Skip(survey, $"with an mgr_stats_period of {period}, the OSDs report too rarely to show whether they still run");
            return;
        }

        var (silent, watched) = await WatchAsync(survey, new ReportWatch(survey.Cluster, silence), up, held.Count > 0);
        var evidence = $"For {Wording.Duration(silence)}, the manager received no statistics from {silent.Count:N0} "
            + $"of the {Wording.Count(watched, "OSD")} that diagnose watched.";
        if (silent.Count == watched && await Monitors.ManagerLink.ExplainAsync(survey.Cluster, survey.Diagnosis, up, areAll: true))
        {
            return;
        }

        if (silent.Count == watched)
        {
            survey.Add(Describe(survey, up, evidence) with
            {
                Subject = "cluster",
                Cause = "The OSDs have stopped reporting, so their state and that of the PGs are out of date.",
            });
            return;
        }

        foreach (var osds in silent.GroupBy(held.Contains))
        {
            var finding = Describe(survey, [.. osds], evidence);
            survey.Add(osds.Key ? WithFlags(survey, finding, [.. osds]) : WithPeering(survey, finding, [.. osds]));
        }
    }

    private static async Task<(List<int> Silent, int Watched)> WatchAsync(PgSurvey survey, ReportWatch watch, List<int> up, bool hasNodown)
    {
        (List<int> Silent, int Watched) result = ([], up.Count);
        try
        {
            if (survey.Model.Osds.Count <= MaxOsdsInDump)
            {
                return (await watch.PollManagerAsync(up), up.Count);
            }

            // While OSDs run in several hosts, they report their dead peers, unless mon_osd_min_up_ratio has been reached.
            var hosts = up.DistinctBy(survey.HostOf).ToList();
            var probes = hosts.Chunk(Math.Max(1, hosts.Count / ProbedHosts)).Select(static osds => osds[0]).ToList();
            result = (await watch.PollMonitorsAsync(probes), probes.Count);
            var needsAll = hasNodown || result.Silent.Count > 0 || 2 * up.Count < survey.Model.Osds.Count;
            return needsAll && result.Silent.Count < probes.Count ? (await watch.PollDocumentAsync(up), up.Count) : result;
        }
        catch (MissingDataException error)
        {
            Skip(survey, error.Message);
            return result;
        }
    }

    private static void Skip(PgSurvey survey, string reason)
    {
        survey.Skip(reason);
        survey.Diagnosis.HasUncheckedOsds = true;
    }

    private static Finding Describe(PgSurvey survey, List<int> silent, string evidence)
    {
        var ids = silent.ToHashSet();
        var impact = Impact.Blocking(survey.Model.Pgs.Where(pg => pg.Acting.Concat(pg.Up).Any(ids.Contains)).Select(survey.Find));
        var cause = $"{Wording.Osds(ids)} {Wording.Is(ids.Count)} marked up, but {Wording.Has(ids.Count)} stopped reporting.";
        return impact.ToFinding("OSD_SILENT", Wording.OsdSubject(ids), cause) with
        {
            Evidence = [evidence],
            Advice = $"Check the power, the network and the OSD processes of {Wording.List(silent.Select(survey.HostOf).Distinct())}. "
                + "Do not erase a disk. If clients still work, only the connections to the manager have failed.",
        };
    }

    /// <summary>If its peers wait for it too, the OSD has lost more than its connection to the manager.</summary>
    private static Finding WithPeering(PgSurvey survey, Finding finding, List<int> silent)
    {
        if (silent is not [var osd] || !survey.Pgs.Exists(pg => pg.Is(PgStates.Peering) && pg.BlockedBy.Contains(osd)))
        {
            return finding;
        }

        return finding with
        {
            Id = "PEERING_BLOCKED",
            Cause = $"{finding.Cause.TrimEnd('.')}, and peering with it does not complete.",
            Advice = $"Check the process, the disk and the network of osd.{osd}. Marking it down makes its PGs peer again.",
            Fix = Wording.Ceph("osd down", osd),
        };
    }

    private static Finding WithFlags(PgSurvey survey, Finding finding, List<int> silent)
    {
        var flags = survey.Map.FlagsOn(silent.Select(osd => survey.Model.Osds[osd]), "nodown");
        return finding with
        {
            Id = "FLAG_NODOWN",
            Cause = $"{finding.Cause.TrimEnd('.')}, and cannot be marked down because of {Wording.List(flags)}.",
            Advice = $"{finding.Advice} Let the monitors mark dead OSDs down, so that the PGs continue without them.",
            Fix = Wording.Chain(flags.Select(static flag => flag.Unset)),
            Flags = ["nodown"],
        };
    }
}
