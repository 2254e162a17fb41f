using MgrPlatform.Plugins.Diagnose.Network;
using MgrPlatform.PluginSdk;
using MgrPlatform.PluginSdk.Documents;

namespace MgrPlatform.Plugins.Diagnose.Slow;

/// <summary>Finds the disk, OSD, host or network that makes other OSDs wait. Each source of clues works without the others.</summary>
internal sealed class SlowAnalysis(HistoryRecorder history) : IAnalysis
{
    private const string SlowOps = "SLOW_OPS";
    private const int MaxHostsInLog = 2;

    // The document has an entry for each pair of OSDs that share a PG.
    private const int MaxOsdsForPings = 100;
    private const int MaxOsdsForPingsInIncident = 500;

    private static readonly string[] Alerts =
    [
        "BLUESTORE_SLOW_OP_ALERT", "BLOCK_DEVICE_STALLED_READ_ALERT", "DB_DEVICE_STALLED_READ_ALERT", "WAL_DEVICE_STALLED_READ_ALERT",
    ];

    public string Id => "slow";

    public async Task RunAsync(ClusterData cluster, Diagnosis diagnosis)
    {
        var health = await cluster.GetHealthAsync();
        var slowOps = health.Checks.GetValueOrDefault(SlowOps)?.Summary.Message ?? "";
        var hasSlowOps = slowOps.Contains("osd.", StringComparison.Ordinal); // Monitors have slow operations too.
        var hardware = await TryAsync("drives", async () => OsdHardware.ReadAll(await cluster.GetAsync("osd_metadata")));
        var topology = Topology.Read(await cluster.GetAsync("osd_map_tree"), hardware ?? []);
        var sample = await TryAsync("latency", () => ReadSampleAsync(cluster));
        var clues = history.Outliers.Select(Clue.Of).ToList();
        if (sample is not null)
        {
            clues.AddRange(await TryAsync("latency", () => ShortSample.TakeAsync(cluster, topology, sample, hasSlowOps)) ?? []);
            clues.AddRange(await TryAsync("pings", () => FindPingCluesAsync(cluster, topology, diagnosis, hasSlowOps)) ?? []);
        }

        // Without a manager, SLOW_OPS is not updated, but the log is.
        var readsLog = hasSlowOps || (sample is null && await cluster.IsLiveAsync());
        var logged = readsLog ? await TryAsync("log", () => ReadLogAsync(cluster, topology)) : null;
        var requests = BlockedRequests.Attribute(diagnosis.Findings, logged ?? [], slowOps);
        clues.AddRange(SelectCredible(SlowRequestLog.FindClues(requests), clues, topology));
        clues.AddRange(FindAlerts(health, clues));
        var culprits = Culprit.Group(clues, topology);
        var explainsPings = ExplainsPings(health, clues, topology);
        diagnosis.Findings.AddRange(culprits.Select(culprit =>
            SlowFindings.Describe(culprit, sample?.PgCounts ?? []) with { Explains = [.. ListExplained(culprit)] }));
        await ExplainLaggyPgsAsync(cluster, diagnosis, topology, clues, requests);

        // The MTU is only a suspect, because an OSD that does not read its messages looks the same.
        var isExplained = clues.Exists(static clue => clue.ExplainsSlowOps);
        if (!isExplained && requests.Count > 0 && health.Checks.GetValueOrDefault(SlowOps) is { Muted: false })
        {
            diagnosis.Unexplained.Add(new Symptom(SlowOps, slowOps));
        }

        if (history.Problem is { } problem)
        {
            diagnosis.Skipped.Add(new SkippedAnalysis($"{Id} history", problem));
        }

        IEnumerable<string> ListExplained(Culprit culprit) =>
        [
            .. hasSlowOps && culprit.Clues.Any(static clue => clue.ExplainsSlowOps) ? [SlowOps] : Array.Empty<string>(),
            .. PingTimes.Checks.Where(code => explainsPings && health.Checks.ContainsKey(code) && Has(culprit, ClueSource.Pings)),
            .. culprit.Clues.Select(static clue => clue.Check).OfType<string>().Distinct(),
        ];

        async Task<T?> TryAsync<T>(string part, Func<Task<T>> read)
            where T : class
        {
            try
            {
                return await read();
            }
            catch (Exception error) when (error is MissingDataException or ModuleCallException)
            {
                diagnosis.Skipped.Add(new SkippedAnalysis($"{Id} {part}", error.Message));
                diagnosis.HasUncheckedOsds |= part is "latency" or "pings";
                return null;
            }
        }
    }

    /// <summary>Attributes the laggy PGs to the slow OSDs, or else to the MTU.</summary>
    private static async Task ExplainLaggyPgsAsync(
        ClusterData cluster, Diagnosis diagnosis, Topology topology, List<Clue> clues, List<SlowRequestLog.Requests> requests)
    {
        var slow = clues.Where(static clue => clue.ExplainsSlowOps).Select(static clue => clue.Osd).ToHashSet();
        var laggy = (diagnosis.Laggy?.ActingSets ?? []).Where(osds => !osds.Any(slow.Contains)).ToList();
        var waiting = requests.Where(static entry => entry.IsRemote).Select(static entry => entry.Osd).Distinct().ToList();
        var hasOtherSuspect = clues.Exists(static clue => !clue.IsMild) || SlowRequestLog.FindClues(requests).Count > 0;
        var mtu = !hasOtherSuspect && !diagnosis.HasUncheckedOsds && laggy.Count > 0
            ? HangingWrites.Find(laggy, waiting, topology, new Pgs.OsdMapFacts(await cluster.GetAsync("osd_map")))
            : null;
        if (mtu is not null)
        {
            HangingWrites.Add(mtu, laggy, diagnosis.Findings);
        }

        if (diagnosis.Laggy is { } explained && (mtu is not null || laggy.Count == 0))
        {
            diagnosis.Unexplained.Remove(explained.Symptom);
        }
    }

    private static async Task<LatencySample> ReadSampleAsync(ClusterData cluster) =>
        (await cluster.GetAsync("data_source")).Text("kind") == "report"
            ? throw new MissingDataException("the report has no latency of single OSDs")
            : LatencySample.Read(await cluster.GetAsync("osd_usage"));

    private static bool Has(Culprit culprit, ClueSource source) => culprit.Clues.Any(clue => clue.Source == source);

    /// <summary>An alert stays raised for a day after a single event, so it only supports other clues.</summary>
    private static List<Clue> FindAlerts(HealthReport health, List<Clue> clues)
    {
        var suspects = clues.DistinctBy(static clue => clue.Osd).ToDictionary(static clue => $"osd.{clue.Osd}", static clue => clue.Osd);
        List<Clue> alerts = [];
        foreach (var code in Alerts)
        {
            var named = (health.Checks.GetValueOrDefault(code)?.Detail ?? []).Select(static line => line.Message.Trim().Split(' ')[0]);
            alerts.AddRange(named.Where(suspects.ContainsKey).Select(name =>
                new Clue(suspects[name], ClueSource.Alert, $"Ceph reports {code} for {name}.") { Check = code, IsMild = true }));
        }

        return alerts;
    }

    private static bool ExplainsPings(HealthReport health, List<Clue> clues, Topology topology)
    {
        var suspects = clues.Where(static clue => clue.Source == ClueSource.Pings).Select(static clue => clue.Osd).ToHashSet();
        return suspects.Count > 0
            && PingTimes.Read(health, topology).All(ping => suspects.Contains(ping.From.Id) || suspects.Contains(ping.To.Id));
    }

    /// <summary>
    /// Queues also fill up behind another OSD, and in a cluster that is overloaded as a whole. So the log alone names a culprit only if
    /// nothing else does, and if it points to one place.
    /// </summary>
    private static List<Clue> SelectCredible(List<Clue> logged, List<Clue> measured, Topology topology)
    {
        var hostCount = logged.DistinctBy(clue => topology.Osds[clue.Osd].Host).Count();
        var standsOut = hostCount <= MaxHostsInLog && logged.Count * 2 <= topology.UpOsds.Count();
        if (standsOut && !measured.Any(static clue => clue.ExplainsSlowOps))
        {
            return logged;
        }

        var suspects = measured.Where(static clue => !clue.IsMild).Select(static clue => clue.Osd).ToHashSet();
        return [.. logged.Where(clue => suspects.Contains(clue.Osd))];
    }

    private static async Task<List<SlowRequestLog.Requests>> ReadLogAsync(ClusterData cluster, Topology topology)
    {
        if (!await cluster.IsLiveAsync())
        {
            throw new MissingDataException($"the {await cluster.NameSourceAsync()} has no cluster log");
        }

        var log = await cluster.QueryAsync(CephTarget.Mon, Pgs.LogLines.Command("cluster", "warn"));
        var pools = (await cluster.GetAsync<OsdMapDocument>()).Pools;
        return SlowRequestLog.Read(log, pools, topology, cluster.Host.Time.GetUtcNow());
    }

    private static async Task<List<Clue>> FindPingCluesAsync(ClusterData cluster, Topology topology, Diagnosis diagnosis, bool hasSlowOps)
    {
        var health = await cluster.GetHealthAsync();
        var hasSymptom = hasSlowOps || PingTimes.Checks.Any(health.Checks.ContainsKey);
        if (topology.Osds.Count > (hasSymptom ? MaxOsdsForPingsInIncident : MaxOsdsForPings))
        {
            return PingTimes.FindCluesInSlowest(PingTimes.Read(health, topology));
        }

        DateTimeOffset? now = await cluster.IsLiveAsync() ? cluster.Host.Time.GetUtcNow() : null;
        var pings = PingTimes.Read(await cluster.GetAsync("osd_ping_times"), topology, now);

        if (pings.Count > 0 && pings.All(static ping => ping.Milliseconds < PingTimes.MinSlow))
        {
            diagnosis.RuleOut("The heartbeats are fast again. Ceph keeps the check for 15 minutes.", PingTimes.Checks);
        }

        return PingTimes.FindClues(pings);
    }
}
