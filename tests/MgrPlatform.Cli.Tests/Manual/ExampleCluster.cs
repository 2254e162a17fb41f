using System.Text.Json.Nodes;
using MgrPlatform.TestKit;
using MgrPlatform.TestKit.Ceph;

namespace MgrPlatform.Cli.Tests.Manual;

/// <summary>Ceph's own monitor, manager and MDS, and three OSDs on separate CRUSH hosts. The first test starts it.</summary>
public sealed class ExampleCluster : IAsyncDisposable
{
    private const int Osds = 3;

    private RealCluster? _cluster;

    /// <summary>Also undoes the changes of the previous example, so that one failure does not cause others.</summary>
    public async Task<RealCluster> PrepareAsync(CephRelease release, CancellationToken cancellationToken)
    {
        var cluster = _cluster ?? await StartAsync(release, cancellationToken);
        var map = await cluster.AskAsync("osd dump", cancellationToken);
        foreach (var line in map.Split('\n').Where(static line => line.StartsWith("pg_upmap_items ", StringComparison.Ordinal)))
        {
            await cluster.AskAsync($"osd rm-pg-upmap-items {line.Split(' ')[1]}", cancellationToken);
        }

        await cluster.AskAsync("osd reweight 2 1", cancellationToken);
        await Task.WhenAll(Enumerable.Range(0, Osds).Select(osd => UntilReportedAsync(cluster, osd, cancellationToken)));
        await cluster.UntilCleanAsync(cancellationToken);
        return cluster;
    }

    public ValueTask DisposeAsync() => _cluster?.DisposeAsync() ?? ValueTask.CompletedTask;

    /// <summary>Until the OSD's next report, the monitors still show the PGs as they were before a change.</summary>
    private static async Task UntilReportedAsync(RealCluster cluster, int osd, CancellationToken cancellationToken)
    {
        await cluster.AskAsync($"tell osd.{osd} get_latest_osdmap", cancellationToken);
        var sent = await AskNumberAsync($"tell osd.{osd} flush_pg_stats");
        await Eventually.SeeAsync(
            () => AskNumberAsync($"osd last-stat-seq {osd}"), seen => seen >= sent, $"osd.{osd} has reported", cancellationToken);

        async Task<long> AskNumberAsync(string command)
        {
            // Depending on the release, the number is in an object.
            var reply = JsonNode.Parse(await cluster.AskAsync(command, cancellationToken));
            return (long)(reply is JsonObject ? reply["stat_seq"] : reply)!;
        }
    }

    private async Task<RealCluster> StartAsync(CephRelease release, CancellationToken cancellationToken)
    {
        var plan = new ClusterPlan(release) { Osds = Osds, HasAllModules = false, Options = "osd_pool_default_pg_autoscale_mode = off" };
        _cluster = await RealCluster.StartAsync(plan, cancellationToken);
        await _cluster.UntilDoneAsync("balancer off", cancellationToken);
        await _cluster.AskAsync("osd set-require-min-compat-client luminous", cancellationToken);
        for (var osd = 0; osd < Osds; osd++)
        {
            await _cluster.AskAsync($"osd crush set osd.{osd} 1 root=default host=node-{osd:D3}", cancellationToken);
        }

        return _cluster;
    }
}
