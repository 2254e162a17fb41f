using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using MgrPlatform.Interop.Tests.Clusters;
using MgrPlatform.TestKit;
using MgrPlatform.TestKit.Ceph;

namespace MgrPlatform.Interop.Tests.Manager;

/// <summary>The module <c>rebalance</c> moves real objects between Ceph's OSDs.</summary>
[Trait("matrix", "full")]
public sealed partial class RebalanceTests
{
    // Short PG logs make the OSDs backfill, as they do for PGs of a realistic size.
    private const string Options = """
        osd_min_pg_log_entries = 1
        osd_max_pg_log_entries = 2
        osd_pg_log_trim_min = 1
        osd_crush_initial_weight = 1
        osd_pool_default_pg_autoscale_mode = off
        osd_max_backfills = 8
        osd_recovery_sleep_hdd = 0
        osd_delete_sleep_hdd = 0
        osd_heartbeat_interval = 1
        mgr_stats_period = 1
        """;

    private const string Objects = """
        import rados, random, sys
        with rados.Rados(conffile="") as cluster:
            for pool in ("replicated", "erasure"):
                with cluster.open_ioctx(pool) as io:
                    for name in map(str, range(600)):
                        data = random.Random(pool + name).randbytes(65536)
                        if sys.argv[1] == "write":
                            io.write_full(name, data)
                        else:
                            assert io.read(name, 2 * len(data)) == data, (pool, name)
        """;

    private RealCluster _cluster = null!;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Hold_start_and_drain_finish_through_failovers_and_osd_failures_and_every_object_reads_back()
    {
        ClusterFixture.Need(CephRelease.Pacific);
        var plan = new ClusterPlan(CephRelease.Pacific) { Osds = 8, HasFileSystem = false, HasManager = false, Options = Options };
        await using var cluster = _cluster = await RealCluster.StartAsync(plan, Token);
        using var modules = TheirModules.Only(CephRelease.Pacific, "balancer");
        string[] arguments = ["--plugin-path", modules.Folder, "--python", "/usr/bin/python3"];
        await using var first = await ManagerProcess.StartAsync(cluster, "y", Token, arguments);
        await using var second = await ManagerProcess.StartAsync(cluster, "z", Token, arguments);
        await PrepareAsync();

        await AssertHoldsAsync(AddOsdsThroughFaultsAsync);
        Assert.Equal(0, await CountPgsAsync(6));

        await RunThroughFaultsAsync("rebalance start", "Balancing all OSDs", victim: 5);
        Assert.InRange(await CountPgsAsync(6), 14, 24); // 112 shards on six OSDs.

        await RunThroughFaultsAsync("rebalance drain osd.0", "Draining osd.0", victim: 1);
        Assert.Equal(0, await CountPgsAsync(0));

        var status = JsonNode.Parse(await cluster.AskAsync("rebalance status -f json", Token))!;
        var removal = string.Join('\n', status["removal_commands"]!.AsArray().GetValues<string>());
        await AssertHoldsAsync(() => RunAsync("/bin/bash", "-c", $"{removal}\nceph osd unset nobackfill && ceph osd unset norebalance"));
        var before = await UntilCleanAsync();
        await cluster.UntilDoneAsync("osd safe-to-destroy 0", Token);
        await cluster.KillAsync("osd.0", Token);
        await CephAsync("osd down 0", "osd out 0", "osd purge 0 --yes-i-really-mean-it");
        await RunAsync("/usr/bin/python3", "-c", Objects, "read");
        Assert.Equal(before, await UntilCleanAsync());
        Assert.DoesNotContain("Drained OSDs", await cluster.AskAsync("rebalance status", Token), StringComparison.Ordinal);
    }

    [GeneratedRegex(@"^  (\S+): .* cycle", RegexOptions.Multiline)]
    private static partial Regex PgWithCycle();

    private static void Print(string text) => TestContext.Current.TestOutputHelper!.WriteLine(text);

    private async Task PrepareAsync()
    {
        await CephAsync(
            "osd set-require-min-compat-client luminous", "osd crush reweight osd.5 0", "osd crush reweight osd.6 0",
            "osd crush reweight osd.7 0", "osd erasure-code-profile set small k=2 m=1 crush-failure-domain=osd",
            "osd pool create replicated 32 32", "osd pool create erasure 16 16 erasure small");
        await _cluster.UntilDoneAsync("mgr module enable rebalance", Token);
        await _cluster.UntilDoneAsync("config set mgr mgr/rebalance/interval 1", Token);
        await _cluster.UntilDoneAsync("rebalance status", Token);
        Assert.Contains("ceph balancer off", (await _cluster.CephAsync("rebalance start", Token)).Error, StringComparison.Ordinal);
        await CephAsync("balancer off", "config set mgr mgr/rebalance/max_misplaced 0.5");
        await UntilCleanAsync();
        await RunAsync("/usr/bin/python3", "-c", Objects, "write");
    }

    /// <summary>The manager and one of the new OSDs fail while <c>hold</c> runs. Marking that OSD out needs a second one.</summary>
    private async Task<string> AddOsdsThroughFaultsAsync()
    {
        await _cluster.UntilOutputAsync("status", "standbys: ", Token);
        await CephAsync("osd set norebalance", "osd set nobackfill");
        await CephAsync("osd crush reweight osd.5 1", "osd crush reweight osd.6 1", "osd crush reweight osd.7 1");
        var interrupted = _cluster.CephAsync("rebalance hold", Token);
        await _cluster.KillAsync("osd.7", Token);
        await CephAsync("mgr fail", "osd down 7");
        Print((await interrupted).Everything);

        await CephAsync("osd out 7");
        var output = await HoldAsync();
        await CephAsync("osd unset nobackfill", "osd unset norebalance");
        return output;
    }

    /// <summary>It fails with EBUSY if it leaves a PG unpinned.</summary>
    private async Task<string> HoldAsync()
    {
        var run = await _cluster.CephAsync("rebalance hold", Token);
        Assert.True(run.ExitCode == (run.Text.Contains("will still move", StringComparison.Ordinal) ? 16 : 0), run.Everything);
        return run.Text;
    }

    /// <summary>Only the PGs that <c>hold</c> reports as cycles may have moved after the change.</summary>
    private async Task AssertHoldsAsync(Func<Task<string>> change)
    {
        var before = await UntilCleanAsync();
        var output = await change();
        Print(output);

        Assert.Matches("Pinned [1-9]", output);
        var moved = (await UntilCleanAsync()).Where(pg => !pg.Value.SequenceEqual(before[pg.Key])).Select(static pg => pg.Key);
        Assert.Equal(PgWithCycle().Matches(output).Select(static match => match.Groups[1].Value).Order(), moved.Order());
    }

    private async Task RunThroughFaultsAsync(string command, string title, int victim)
    {
        await CephAsync("config set mgr mgr/rebalance/max_backfills 1", "config set osd osd_recovery_sleep 1", command);
        Print(await _cluster.UntilOutputAsync("rebalance status", $"{title}: running.*moving", Token));
        await _cluster.UntilOutputAsync("status", "standbys: ", Token);
        await _cluster.KillAsync($"osd.{victim}", Token);
        await CephAsync($"osd down {victim}", "mgr fail", $"osd out {victim}");
        Print(await _cluster.UntilOutputAsync("rebalance status", $"{title}: running", Token));
        await CephAsync("config set mgr mgr/rebalance/max_backfills 16", "config set osd osd_recovery_sleep 0");
        await UntilCleanAsync();
        Print(await _cluster.UntilOutputAsync("rebalance status", $"{title}: done", Token));
        Print(await _cluster.AskAsync("osd df", Token));
    }

    private async Task<int> CountPgsAsync(int osd) => (await UntilCleanAsync()).Values.Count(osds => osds.Contains(osd));

    /// <returns>The OSDs of each PG. Those of the replicated pool are sorted, because their order moves no data.</returns>
    private async Task<Dictionary<string, int[]>> UntilCleanAsync()
    {
        var pgs = await Eventually.SeeAsync(
            async () => JsonNode.Parse((await _cluster.UntilDoneAsync("pg dump pgs_brief -f json", Token)).Text)!["pg_stats"]?.AsArray(),
            static pgs => pgs?.Count(static pg => $"{pg!["state"]}" == "active+clean") == 48,
            "all PGs are clean",
            Token);
        return pgs!.ToDictionary(static pg => $"{pg!["pgid"]}", static pg => Normalize([.. pg!["acting"]!.AsArray().GetValues<int>()]));

        static int[] Normalize(int[] osds) => osds.Length == 2 ? [.. osds.Order()] : osds;
    }

    private async Task CephAsync(params string[] commands)
    {
        foreach (var command in commands)
        {
            await _cluster.AskAsync(command, Token);
        }
    }

    private async Task<string> RunAsync(string program, params string[] arguments)
    {
        var run = await CephRun.RunAsync(_cluster.Inside(program, arguments), default, Token);
        Assert.True(run.ExitCode == 0, run.Everything);
        return run.Text;
    }
}
