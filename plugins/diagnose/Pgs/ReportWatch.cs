using System.Text.Json;
using System.Text.Json.Nodes;
using MgrPlatform.PluginSdk;

namespace MgrPlatform.Plugins.Diagnose.Pgs;

/// <summary>Finds the OSDs whose statistics keep their sequence number. Each method returns as soon as all OSDs have reported.</summary>
internal sealed class ReportWatch(ClusterData cluster, TimeSpan silence)
{
    private const string Failure = "failed, so the OSDs may not be running";

    private static readonly TimeSpan Step = TimeSpan.FromSeconds(1);

    /// <summary>For small clusters, because each reply has the heartbeat times of all pairs of OSDs.</summary>
    public Task<List<int>> PollManagerAsync(List<int> osds) => WatchAsync(osds, isCached: false, async _ =>
    {
        var command = new JsonObject { ["prefix"] = "pg dump", ["dumpcontents"] = new JsonArray("osds") };
        var dump = await cluster.QueryAsync(CephTarget.Mgr, command, Failure);
        return Sequences(dump.Items("osd_stats").Concat(dump.At("pg_map").Items("osd_stats")));
    });

    /// <summary>For a few OSDs, because each needs its own command.</summary>
    public Task<List<int>> PollMonitorsAsync(List<int> osds) => WatchAsync(osds, isCached: false, async pending =>
    {
        Dictionary<int, ulong> sequences = [];
        foreach (var osd in pending)
        {
            var command = new JsonObject { ["prefix"] = "osd last-stat-seq", ["id"] = osd, ["format"] = "plain" };
            sequences[osd] = (await cluster.QueryAsync(CephTarget.Mon, command, Failure)).GetUInt64();
        }

        return sequences;
    });

    /// <summary>Outside the manager, the document is refreshed the less often, the more PGs there are.</summary>
    public Task<List<int>> PollDocumentAsync(List<int> osds) => WatchAsync(osds, isCached: true, async _ =>
        Sequences((await cluster.Host.GetAsync("osd_stats", cluster.CancellationToken))?.Root.Items("osd_stats") ?? []));

    private static Dictionary<int, ulong> Sequences(IEnumerable<JsonElement> rows) =>
        rows.ToDictionary(static row => (int)row.Number("osd"), static row => row.GetProperty("seq").GetUInt64());

    private async Task<List<int>> WatchAsync(List<int> osds, bool isCached, Func<List<int>, Task<Dictionary<int, ulong>>> sample)
    {
        var last = await sample(osds);
        for (var elapsed = Step; elapsed <= 2 * silence; elapsed += Step)
        {
            await Task.Delay(Step, cluster.Host.Time, cluster.CancellationToken);
            var latest = await sample(osds);
            osds = osds.FindAll(osd => latest.GetValueOrDefault(osd) == last.GetValueOrDefault(osd));
            var isFresh = !isCached || latest.Any(osd => osd.Value != last.GetValueOrDefault(osd.Key));
            if (osds.Count == 0 || (isFresh && elapsed >= silence))
            {
                return osds.Count == 0 ? osds : await ExceptMarkedDownAsync(osds);
            }

            last = latest;
        }

        throw new MissingDataException("the statistics did not change enough to show whether all OSDs still run");
    }

    /// <summary>An OSD that was marked down during the watch no longer blocks its PGs, and may only be restarting.</summary>
    private async Task<List<int>> ExceptMarkedDownAsync(List<int> silent)
    {
        var before = new OsdMapFacts(await cluster.GetAsync("osd_map"));
        var after = await cluster.Host.GetAsync("osd_map", cluster.CancellationToken) is { } map ? new OsdMapFacts(map.Root) : before;
        return silent.FindAll(osd => after.DownAt(osd) == before.DownAt(osd)) is { Count: > 0 } stillUp
            ? stillUp
            : throw new MissingDataException($"{Wording.Osds(silent)} went down during the diagnosis; run it again");
    }
}
