using System.Text.Json;
using MgrPlatform.Interop.Tests.Clusters;
using MgrPlatform.TestKit;
using MgrPlatform.TestKit.Ceph;

namespace MgrPlatform.Interop.Tests.Manager.Documents;

/// <summary>The same module asks ceph-mgr and our manager for every document of the same cluster.</summary>
[Trait("matrix", "full")]
public sealed class DocumentTests
{
    private static readonly string[] Names =
    [
        "osd_map", "osd_map_tree", "osd_map_crush", "osdmap_crush_map_text", "osd_map_other", "fs_map", "mon_map", "mgr_map", "service_map",
        "config",
        "config_options", "modified_config_options", "osd_metadata", "mds_metadata", "pg_summary", "pg_status", "pg_dump", "pg_stats",
        "pg_progress",
        "pg_ready", "active_clean_pgs", "pool_stats", "osd_pool_stats", "osd_stats", "osd_ping_times", "io_rate", "df", "devices", "health",
        "mon_status",
        "mgr_ips", "have_local_config_map", "no_such_document",
    ];

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(CephRelease.Pacific)]
    [InlineData(CephRelease.Reef)]
    [InlineData(CephRelease.Tentacle)]
    public async Task Documents_differ_from_those_of_ceph_mgr_exactly_as_the_table_lists(CephRelease release)
    {
        ClusterFixture.Need(release);
        using var theirs = new TheirModules(release);
        TakeoverTests.Copy(Path.Combine(AppContext.BaseDirectory, "modules", "docdump"), Path.Combine(theirs.Folder, "docdump"));
        await CompareAsync(new ClusterPlan(release) { Osds = 3, ModulePath = theirs.Inside });
    }

    private static async Task CompareAsync(ClusterPlan plan)
    {
        // Else groups are split between what the one manager tells and what the other does.
        plan = plan with { Options = "osd_pool_default_pg_autoscale_mode = off" };
        await using var cluster = await RealCluster.StartAsync(plan, Token);

        // A restart while ceph-mgr creates its pool would leave the pool without an application.
        await cluster.UntilSettledAsync(Token);

        // Enabling a module restarts ceph-mgr. If that is slow, a standby takes over, so ours starts only afterwards.
        await cluster.AskAsync("mgr module enable docdump --force", Token);
        await Eventually.SeeAsync(() => TryAsync(cluster, "pg_ready"), static text => text.Length > 0, "ceph-mgr has restarted", Token);
        await using var ours = await ManagerProcess.StartAsync(cluster, "y", Token);
        TakeoverTests.Copy(Path.Combine(AppContext.BaseDirectory, "modules", "docdump"), Path.Combine(ours.Plugins, "docdump"));
        await ours.UntilStandbyAsync(Token);
        await cluster.UntilSettledAsync(Token);
        var theirs = await AskAllAsync(cluster);
        Assert.Equal("x", ActiveName(theirs));

        await cluster.AskAsync("mgr fail x", Token);
        await ours.UntilAvailableAsync(Token);
        await cluster.UntilCleanAsync(Token);
        var mine = await AskAllAsync(cluster);
        Assert.True(ActiveName(mine) == ours.Name, $"our manager has lost the active role:\n{ours.Log}");

        Assert.Empty(StrictDocuments.Names.SelectMany(name => StrictDocuments.FindMismatch(name, theirs[name])));
        Assert.Empty(StrictDocuments.Names.SelectMany(name => StrictDocuments.FindMismatch(name, mine[name])));
        var differences = Names
            .SelectMany(name => FlatDocument.Differences(theirs[name], mine[name])
                .Select(found => (Name: name, found.Place, found.Example)))
            .DistinctBy(static found => (found.Name, found.Place)).ToArray();
        var known = KnownDifference.ReadAll();
        var unlisted = differences.Where(found => !known.Any(line => line.Covers(found.Name, found.Place)))
            .Select(static found => $"{found.Name}{found.Place}: {found.Example}");
        Assert.True(!unlisted.Any(), $"differences that documents/differences.tsv does not list:\n{string.Join('\n', unlisted)}");
        var untrue = known.Where(line =>
            line.Releases.Contains(plan.Release) && !differences.Any(found => line.Covers(found.Name, found.Place)));
        Assert.True(
            !untrue.Any(), $"documents/differences.tsv has rows that do not differ in {plan.Release}:\n{string.Join('\n', untrue)}");
    }

    private static string? ActiveName(Dictionary<string, string> documents) =>
        JsonElement.Parse(documents["mgr_map"]).GetProperty("active_name").GetString();

    private static async Task<Dictionary<string, string>> AskAllAsync(RealCluster cluster)
    {
        // All OSDs have reported, and the sums have been made from more than one report.
        await Eventually.SeeAsync(
            () => TryAsync(cluster, "pg_ready"),
            static text => text.Contains("true", StringComparison.Ordinal),
            "all OSDs have reported",
            Token);
        await Eventually.SeeAsync(
            () => TryAsync(cluster, "io_rate"),
            static text => text.Length > 0 && !text.Contains("\"stamp_delta\": \"0.0", StringComparison.Ordinal),
            "there are rates",
            Token);
        await Eventually.SeeAsync(
            () => TryAsync(cluster, "health"),
            static text => text.Contains("HEALTH", StringComparison.Ordinal),
            "the monitors' digest is here",
            Token);
        Dictionary<string, string> documents = [];
        foreach (var name in Names)
        {
            documents[name] = await cluster.AskAsync($"docdump {name}", Token);
        }

        return documents;
    }

    private static async Task<string> TryAsync(RealCluster cluster, string name)
    {
        var run = await cluster.CephAsync($"docdump {name}", Token);
        return run.ExitCode == 0 ? run.Text : "";
    }
}
