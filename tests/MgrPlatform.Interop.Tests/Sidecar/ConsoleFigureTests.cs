using System.Diagnostics;
using System.Text.Json.Nodes;
using MgrPlatform.Interop.Tests.Clusters;
using MgrPlatform.Interop.Tests.Manager;
using MgrPlatform.TestKit;
using MgrPlatform.TestKit.Ceph;
using MgrPlatform.TestKit.Processes;

namespace MgrPlatform.Interop.Tests.Sidecar;

/// <summary>
/// A browser compares the console of a sidecar with <c>osd df</c> and <c>df</c>, which Ceph's own manager and monitor compute. Three
/// hosts have two BlueStore OSDs each.
/// </summary>
[Trait("matrix", "full")]
public sealed class ConsoleFigureTests
{
    // Short PG logs make the OSDs backfill.
    private const string Options = """
        osd_min_pg_log_entries = 1
        osd_max_pg_log_entries = 2
        osd_pg_log_trim_min = 1
        osd_crush_update_on_start = false
        osd_pool_default_pg_autoscale_mode = off
        osd_heartbeat_grace = 120
        osd_op_num_shards = 1
        mgr_stats_period = 1
        """;

    private RealCluster _cluster = null!;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task The_osd_and_pool_pages_agree_with_ceph_while_a_host_is_down_and_during_a_backfill()
    {
        ClusterFixture.Need(CephRelease.Pacific);
        Assert.SkipUnless(File.Exists(Environment.GetEnvironmentVariable("CHROMIUM") ?? "/usr/bin/chromium"), "needs chromium");
        Assert.SkipUnless(File.Exists(RepositoryFolder.File("artifacts/console/console.js")), "needs npm and Node.js");
        var plan = new ClusterPlan(CephRelease.Pacific)
        {
            Osds = 6,
            BlueStoreDbs = 0,
            HasFileSystem = false,
            HasAllModules = false,
            Options = Options,
        };
        await using var cluster = _cluster = await RealCluster.StartAsync(plan, Token);
        await FillPoolsAsync();
        await using var sidecar = await DevPrompt.StartAsync(Mgrp($"sidecar --dir side -c {cluster.Conf}"), Token);
        var browser = await PrepareBrowserAsync();

        await cluster.KillAsync("osd.0", Token);
        await cluster.KillAsync("osd.1", Token);
        await CephAsync("osd down 0 1");
        await cluster.UntilOutputAsync("osd df", @"(?m)^ *0 .* 0 +down", Token);
        await CompareAsync(browser, "degraded");

        await CephAsync("osd set nobackfill", "osd out 0 1 2", "osd pool set-quota limited max_objects 10");
        await cluster.UntilOutputAsync("health detail", "POOL_FULL", Token);
        await CompareAsync(browser, "backfill");
    }

    private static void Print(string text) => TestContext.Current.TestOutputHelper!.WriteLine(text);

    private async Task FillPoolsAsync()
    {
        await _cluster.UntilDoneAsync("balancer off", Token);
        await CephAsync([.. Enumerable.Range(0, 6).Select(static osd => $"osd crush add osd.{osd} 1 root=default host=h{osd / 2}")]);
        await CephAsync("osd crush rule create-replicated hosts default host");
        foreach (var pool in (string[])["data", "limited"])
        {
            await CephAsync($"osd pool create {pool} 16 16 replicated hosts --size 2");
            var write = _cluster.Inside("/usr/bin/python3", ["-c", $$"""
                import rados
                with rados.Rados(conffile="") as cluster, cluster.open_ioctx("{{pool}}") as io:
                    for name in range(200):
                        io.write_full(str(name), bytes([1]) * 200_000)
                """]);
            var run = await CephRun.RunAsync(write, default, Token);
            Assert.True(run.ExitCode == 0, run.Everything);
        }

        await _cluster.UntilCleanAsync(Token);
    }

    private async Task<ProcessStartInfo> PrepareBrowserAsync()
    {
        await SidecarAsync("mgr module enable rest");
        var key = await SidecarAsync("auth_key_create ada");
        var address = await Eventually.SeeAsync<string?>(
            async Task<string?> () => (string?)JsonNode.Parse(await SidecarAsync("mgr services -f json"))!["rest"],
            static url => url is not null,
            "rest has an address",
            Token);
        return new ProcessStartInfo("node", [RepositoryFolder.File("plugins/rest/frontend/test/real-ceph.mjs")])
        {
            Environment =
            {
                ["CONSOLE_URL"] = address, ["CONSOLE_KEY"] = $"ada:{key.Trim()}", ["CONF"] = _cluster.Conf, ["KEYRING"] = _cluster.Keyring,
            },
        };
    }

    /// <param name="state">A state that some PGs have before and after the comparison.</param>
    private async Task CompareAsync(ProcessStartInfo browser, string state)
    {
        await _cluster.UntilOutputAsync("pg stat", state, Token);
        var run = await ToolRun.RunAsync(browser, TimeSpan.FromMinutes(5), Token);
        var pgs = await _cluster.AskAsync("pg stat", Token);
        Print($"{pgs}{await _cluster.AskAsync("osd df", Token)}{await _cluster.AskAsync("df", Token)}{run.Output}");
        Assert.True(run.ExitCode == 0, run.Everything);
        Assert.Contains(state, pgs, StringComparison.Ordinal);
    }

    private async Task CephAsync(params string[] commands)
    {
        foreach (var command in commands)
        {
            await _cluster.AskAsync(command, Token);
        }
    }

    private async Task<string> SidecarAsync(string command)
    {
        var run = await Eventually.SeeAsync(
            () => ToolRun.RunAsync(Mgrp($"ceph --dir side {command}"), Token), static run => run.ExitCode == 0, command, Token);
        return run.Output;
    }

    private ProcessStartInfo Mgrp(string arguments)
    {
        var info = MgrpProgram.StartInfo(ManagerProcess.Mgrp, arguments.Split(' '));
        info.WorkingDirectory = _cluster.Folder;
        return info;
    }
}
