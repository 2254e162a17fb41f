using System.Text.Json;
using MgrPlatform.Interop.Tests.Clusters;
using MgrPlatform.TestKit;
using MgrPlatform.TestKit.Ceph;

namespace MgrPlatform.Interop.Tests.Manager;

/// <summary>Ceph's own balancer, loaded by our manager: it judges a real cluster as under ceph-mgr, and evens it out.</summary>
public sealed class BalancerTests
{
    private const int Pgs = 64;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    [Trait("matrix", "full")]
    public async Task The_balancer_gives_the_same_score_as_under_ceph_mgr_and_spreads_PGs_evenly()
    {
        ClusterFixture.Need(CephRelease.Pacific);
        await using var cluster = await RealCluster.StartAsync(
            new ClusterPlan(CephRelease.Pacific) { Osds = 3, HasFileSystem = false, HasAllModules = false }, Token);
        await cluster.AskAsync("osd set-require-min-compat-client luminous", Token);
        await cluster.AskAsync("balancer off", Token);
        await cluster.AskAsync("config set mgr mgr/balancer/upmap_max_deviation 1", Token);
        await cluster.AskAsync($"osd pool create uneven {Pgs} {Pgs} --autoscale-mode=off", Token);
        await cluster.UntilCleanAsync(Token);
        Assert.True(await SpreadAsync(cluster) > 2, "CRUSH has spread the groups evenly by itself: there is nothing to see");
        var theirs = await cluster.AskAsync("balancer eval uneven", Token);

        await using var ours = await ManagerProcess.StartAsync(
            cluster, "y", Token, "--plugin-path", "/usr/share/ceph/mgr", "--python", "/usr/bin/python3");
        await ours.UntilStandbyAsync(Token);
        await cluster.KillAsync("mgr.x", Token);
        await cluster.AskAsync("mgr fail x", Token);
        await ours.UntilAvailableAsync(Token);
        await Eventually.SeeAsync( // The monitors know a module's commands when it has loaded.
            () => cluster.CephAsync("balancer eval uneven", Token),
            run => run.ExitCode == 0 && run.Text == theirs,
            $"the score is ceph-mgr's: {theirs}",
            Token);

        // Our manager has devicehealth, which ceph-mgr lacked here and which makes a pool; the balancer plans only when all is clean.
        await Eventually.SeeAsync(
            () => cluster.AskAsync("pg stat", Token),
            static stat => stat.Contains($": {Pgs + 1} active+clean;", StringComparison.Ordinal),
            "the pool of devicehealth is clean too",
            Token);
        await cluster.AskAsync("balancer mode upmap", Token);
        await cluster.AskAsync("balancer optimize plan uneven", Token);
        await cluster.AskAsync("balancer execute plan", Token);

        await Eventually.SeeAsync(() => SpreadAsync(cluster), static spread => spread <= 2, "the groups lie evenly", Token);
        Assert.NotEqual(theirs, await cluster.AskAsync("balancer eval uneven", Token));
    }

    /// <summary>When all groups of the pool are clean: how many of them the fullest OSD has more than the emptiest.</summary>
    private static async Task<int> SpreadAsync(RealCluster cluster)
    {
        var text = await Eventually.SeeAsync(
            () => cluster.AskAsync("pg ls-by-pool uneven clean -f json", Token),
            static text => Lists(text).Count == Pgs, "all groups are clean", Token);
        var loads = Lists(text).SelectMany(static osds => osds).CountBy(static osd => osd).Select(static load => load.Value).ToList();
        return loads.Max() - loads.Min();
    }

    private static List<int[]> Lists(string groups)
    {
        using var json = JsonDocument.Parse(groups);
        return !json.RootElement.TryGetProperty("pg_stats", out var found) // Ceph leaves it out when there are none.
            ? []
            : [.. found.EnumerateArray()
                .Select(static group => group.GetProperty("up").EnumerateArray().Select(static osd => osd.GetInt32()).ToArray())];
    }
}
