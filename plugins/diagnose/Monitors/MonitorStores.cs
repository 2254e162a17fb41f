using MgrPlatform.Plugins.Diagnose.Pgs;

namespace MgrPlatform.Plugins.Diagnose.Monitors;

/// <summary>Finds monitors whose disks fill up, and why their stores grow.</summary>
internal static class MonitorStores
{
    public static async Task FindAsync(ClusterData cluster, Diagnosis diagnosis)
    {
        var sizes = diagnosis.DetailsOf("MON_DISK_BIG").ToList();
        var large = sizes.ConvertAll(MonitorAnalysis.SubjectOf);
        foreach (var code in (string[])["MON_DISK_CRIT", "MON_DISK_LOW"])
        {
            diagnosis.Findings.AddRange(diagnosis.DetailsOf(code).Select(detail => DescribeFull(code, detail, large)));
        }

        if (large.Count == 0)
        {
            return;
        }

        var (reason, advice) = await ExplainGrowthAsync(cluster);
        var cause = $"The store of {Wording.List(large)} is large. {reason}";
        diagnosis.Findings.Add(new Finding("MON_STORE_LARGE", Harm.Slowness, string.Join(',', large), cause)
        {
            Evidence = sizes.ConvertAll(static detail => $"{detail}."),
            Affects = "A large store can fill the disk, and takes long to copy to a monitor that joins.",
            Advice = advice,
            Explains = ["MON_DISK_BIG"],
        });
    }

    private static bool IsKnownClean(string state) => (PgStateNames.Parse(state) & (PgStates.Clean | PgStates.Stale)) == PgStates.Clean;

    private static Finding DescribeFull(string code, string detail, List<string> large)
    {
        var name = MonitorAnalysis.SubjectOf(detail);
        var hint = large.Contains(name) ? "The store itself is large." : "Look for logs, core dumps and container images.";
        return new Finding("MON_DISK_FULL", Harm.LostRedundancy, name, $"The disk of {name} is running out of space.")
        {
            Evidence = [$"{detail}."],
            Affects = "At mon_data_avail_crit, a monitor does not start, and a running one can shut down.",
            Advice = $"Free space on the file system of its data directory. {hint} Do not delete any file of the store, not even a .log.",
            Explains = [code],
        };
    }

    private static async Task<(string Reason, string Advice)> ExplainGrowthAsync(ClusterData cluster)
    {
        var down = (await cluster.GetAsync("osd_map")).Items("osds")
            .Where(static osd => osd.Number("up") == 0 && osd.Number("in") != 0)
            .Select(static osd => (int)osd.Number("osd"))
            .ToList();
        if (down.Count > 0)
        {
            return ($"The monitors keep old OSD maps while {Wording.Osds(down)} {Wording.Is(down.Count)} down and not out.",
                "Bring the OSDs back or replace them. The monitors then trim the maps.");
        }

        var states = (await cluster.FindAsync("pg_summary")).At("all").Members().ToList();
        if (states.Count == 0)
        {
            return ("Without PG statistics, the reason is not known.", "Check that a manager is active and that all PGs are clean.");
        }

        var unclean = states.Where(static state => !IsKnownClean(state.Name)).Sum(static state => state.Value.GetInt64());
        return unclean > 0
            ? ($"The monitors keep old OSD maps while {Wording.Count(unclean, "PG")} {Wording.Is(unclean)} not clean.",
                "Let the PGs become clean. The monitors then trim the maps.")
            : ("No PG or OSD keeps the monitors from trimming, so it may only need a compaction.",
                "Run 'ceph tell mon.ID compact' for one monitor at a time, while all are in the quorum. It needs free space.");
    }
}
