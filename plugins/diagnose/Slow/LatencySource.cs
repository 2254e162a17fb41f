using System.Text.Json;
using System.Text.Json.Nodes;
using MgrPlatform.PluginSdk;

namespace MgrPlatform.Plugins.Diagnose.Slow;

/// <summary>Reads what a <see cref="LatencySample"/> needs besides <c>osd_usage</c>. It is not thread-safe.</summary>
internal sealed class LatencySource
{
    private static readonly string[] BusyStates = ["backfilling", "recovering", "snaptrim", "deep"];

    private Dictionary<int, WriteCounters> _previous = [];
    private bool _isUnsupported;

    public bool HasCounters => _previous.Count > 0;

    /// <summary>A sidecar's documents can be minutes old on a large cluster, and this command is cheap.</summary>
    public static async Task<Dictionary<int, double>> ReadCommitLatencyAsync(ClusterData cluster)
    {
        var reply = await cluster.QueryAsync(CephTarget.Mgr, new() { ["prefix"] = "osd perf" });
        return reply.At("osdstats").Items("osd_perf_infos")
            .ToDictionary(static osd => (int)osd.Number("id"), static osd => osd.At("perf_stats").Number("commit_latency_ms"));
    }

    /// <summary>See <see cref="Reading.IsBusy"/>. A backfill target is only in the up set.</summary>
    public static async Task<IReadOnlySet<int>> ReadBusyOsdsAsync(ClusterData cluster)
    {
        var pgs = await cluster.IsLiveAsync() ? await ListBusyPgsAsync(cluster) : await cluster.GetPgStatsAsync<MappedPg>();
        return pgs.Where(static pg => pg.State.Split('+').Any(BusyStates.Contains))
            .SelectMany(static pg => (pg.Up ?? []).Concat(pg.Acting ?? []))
            .ToHashSet();
    }

    /// <returns>The writes since the previous call. It is empty the first time, and outside a manager.</returns>
    public async Task<Dictionary<int, WriteCounters>> ReadWritesAsync(ClusterData cluster)
    {
        var earlier = _previous;
        try
        {
            if (!_isUnsupported)
            {
                using var table = await cluster.Host.GetCounterTableAsync(cluster.CancellationToken);
                _previous = WriteCounters.ReadAll(table.Groups, table.Values);
            }
        }
        catch (ModuleCallException error) when (error.Errno == -ErrorCode.NotSupported)
        {
            _isUnsupported = true;
        }

        return WriteCounters.Between(earlier, _previous);
    }

    private static async Task<IEnumerable<MappedPg>> ListBusyPgsAsync(ClusterData cluster)
    {
        var reply = await cluster.QueryAsync(CephTarget.Mgr, new() { ["prefix"] = "pg ls", ["states"] = new JsonArray([.. BusyStates]) });
        return reply.Items("pg_stats").Select(static pg => new MappedPg(pg.Text("state"), Osds(pg, "up"), Osds(pg, "acting")));

        static int[] Osds(JsonElement pg, string set) => [.. pg.Items(set).Select(static osd => osd.GetInt32())];
    }

    private sealed record MappedPg(string State, int[]? Up, int[]? Acting);
}
