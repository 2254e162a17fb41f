using System.Text.Json;
using MgrPlatform.Plugins.Diagnose.Pgs;
using MgrPlatform.PluginSdk;

namespace MgrPlatform.Plugins.Diagnose.Monitors;

/// <summary>Finds the faults of monitors that still have a quorum. <see cref="QuorumLoss"/> handles the other case.</summary>
internal sealed class MonitorAnalysis : IAnalysis
{
    public string Id => "monitors";

    public async Task RunAsync(ClusterData cluster, Diagnosis diagnosis)
    {
        var all = (await cluster.GetAsync("mon_map")).Items("mons").Select(static monitor => $"mon.{monitor.Text("name")}").ToList();
        var current = (await cluster.QueryDaemonAsync(CephTarget.Mon, "quorum_status")).Items("quorum_names").ToList();
        var quorum = current.Count > 0
            ? current.ConvertAll(static name => $"mon.{name}")
            : [.. all.Except(diagnosis.DetailsOf("MON_DOWN").Select(SubjectOf))];
        var probes = (await cluster.FindAsync(QuorumLoss.Document)).Items("monitors").ToList();
        var links = diagnosis.DetailsOf("MON_NETSPLIT").Select(EndsOf).Where(static ends => ends.Length == 2).ToList();
        diagnosis.Findings.AddRange(links.Select(DescribeLink));
        foreach (var name in all)
        {
            var probe = probes.Find(monitor => $"mon.{monitor.Text("name")}" == name);
            if (!quorum.Contains(name))
            {
                var down = DescribeDown(name, probe, quorum.Count, all.Count);
                var isCutOff = probe.Text("outcome") == "responds" && links.Exists(ends => ends.Contains(name));
                diagnosis.Findings.Add(isCutOff ? down with { Advice = "Repair its broken links to the other monitors." } : down);
            }
            else if (probe.Text("outcome") is not ("" or "responds"))
            {
                var reason = $"{probe.Text("message")} It is still in the quorum, so it has just failed or only this host cannot reach it";
                diagnosis.Skipped.Add(new SkippedAnalysis(Id, reason));
            }
        }

        if (current.Count == all.Count)
        {
            diagnosis.RuleOut("All monitors are in the quorum now.", "MON_DOWN");
        }

        await ClockSkew.FindAsync(cluster, diagnosis, quorum);
        await MonitorStores.FindAsync(cluster, diagnosis);
        var window = (await cluster.GetOptionsAsync()).FlappingWindow;
        if (await cluster.IsLiveAsync()
            && Elections.Find(await LogLines.ReadAsync(cluster), all, await cluster.GetNowAsync(), window) is { } found)
        {
            diagnosis.Findings.Add(found);
        }
    }

    /// <summary>The details of the monitors' health checks start with the monitor's name.</summary>
    public static string SubjectOf(string detail) => detail.Split(' ')[0];

    /// <summary>The ends of a broken link are monitors. With ceph-mon, they can also be locations.</summary>
    private static string[] EndsOf(string detail) => detail.Split(" between ")[^1].Split(" and ");

    private static Finding DescribeLink(string[] ends) =>
        new("MON_NETSPLIT", Harm.LostRedundancy, string.Join(',', ends), $"{ends[0]} and {ends[1]} cannot reach each other.")
        {
            Advice = $"Check the network and the firewall between {ends[0]} and {ends[1]}.",
            Explains = ["MON_NETSPLIT"],
        };

    private static Finding DescribeDown(string name, JsonElement probe, int inQuorum, int total)
    {
        var cause = probe.Text("outcome") == "responds" ? $"{name} is running, but is not in the quorum." : $"{name} is down.";
        var failures = inQuorum - (total / 2);
        return new Finding("MON_DOWN", Harm.LostRedundancy, name, cause)
        {
            Evidence = probe.Text("message") is { Length: > 0 } message ? [message] : [],
            Affects = $"The quorum has {inQuorum} of {total} monitors, and is lost after {Wording.Count(failures, "more failure")}.",
            Advice = QuorumLoss.Advise(probe.Text("outcome"), name),
            Link = QuorumLoss.Procedure,
            Explains = ["MON_DOWN"],
        };
    }
}
