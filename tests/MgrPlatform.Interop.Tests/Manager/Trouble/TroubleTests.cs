using System.Text.Json;
using MgrPlatform.Interop.Tests.Clusters;
using MgrPlatform.TestKit;
using MgrPlatform.TestKit.Ceph;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Interop.Tests.Manager.Trouble;

/// <summary>
/// Our manager in a real cluster whose wires and monitors fail: it believes nothing that is not so any more, loses nothing that it has
/// heard, and does not fill its log.
/// </summary>
[Trait("matrix", "full")]
public sealed class TroubleTests
{
    private const int Osds = 2;
    private const string Clean = "active+clean";
    private const int ReportsMeanwhile = 3;

    // A short period, so that a test need not wait for reports.
    private const string Impatient = "mgr_stats_period = 1\nmon_mgr_beacon_grace = 8";

    // The grace period for a manager that a test has disconnected. ceph-mon subtracts it from the machine's uptime as an unsigned value, so
    // a period longer than the uptime makes every manager look unresponsive.
    private static string Patient => $"mgr_stats_period = 1\nmon_mgr_beacon_grace = {Math.Min(600, Environment.TickCount64 / 1000)}";

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_manager_briefly_cut_off_from_the_monitors_stays_active_and_receives_OSD_reports()
    {
        await using var cluster = await StartAsync(new ClusterPlan(CephRelease.Pacific) { HasManager = false, Options = Patient });
        await using var ours = await ActiveAsync(cluster);
        var gid = (await MapAsync(cluster)).GetProperty("active_gid").GetInt64();

        await ours.CutOffAsync(Token);
        await ours.UntilReportedAsync(Osds, ReportsMeanwhile, Token);
        Assert.Equal([Clean], (await ours.PgsAsync(Token)).Keys);
        ours.Network.Heal();
        await cluster.AskAsync("osd pool create more 8", Token);

        await UntilPgsAsync(cluster, 16, Clean);
        Assert.Equal(gid, (await MapAsync(cluster)).GetProperty("active_gid").GetInt64());
        Assert.Equal(0, ours.Logged("is no longer active"));
        Assert.True(ours.Logged(LogLevel.Warning) <= 3, ours.Log);
    }

    [Fact]
    public async Task A_manager_cut_off_for_too_long_is_replaced_and_has_correct_state_when_active_again()
    {
        await using var cluster = await StartAsync(new ClusterPlan(CephRelease.Pacific) { Osds = 3, Options = Impatient });
        await using var ours = await StandbyAsync(cluster);
        await cluster.AskAsync("mgr fail x", Token);
        await UntilActiveAsync(cluster, "y", ours);
        await UntilStandbyAsync(cluster, "x");
        await UntilPgsAsync(cluster, 8, Clean);

        await ours.CutOffAsync(Token);
        await UntilActiveAsync(cluster, "x", ours);
        await cluster.KillAsync("osd.2", Token);
        await cluster.AskAsync("osd down 2", Token);
        await UntilPgsAsync(cluster, 8, "undersized");
        ours.Network.Heal();
        await UntilStandbyAsync(cluster, "y");

        // The other one is believed, all the while.
        Assert.Equal("x", (await MapAsync(cluster)).GetProperty("active_name").GetString());
        await UntilPgsAsync(cluster, 8, "undersized");
        await cluster.AskAsync("mgr fail x", Token);
        await UntilActiveAsync(cluster, "y", ours);
        await UntilPgsAsync(cluster, 8, "undersized");
        await cluster.StartDaemonAsync("osd.2", Token);
        await UntilPgsAsync(cluster, 8, Clean);
        Assert.Equal(1, ours.Logged("is no longer active"));
    }

    [Fact]
    public async Task Flapping_OSD_connections_keep_reporting_and_add_no_log_lines()
    {
        const int Rounds = 10;
        await using var cluster = await StartAsync(new ClusterPlan(CephRelease.Pacific) { HasManager = false, Options = Patient });
        await using var ours = await ActiveAsync(cluster);
        for (var round = 0; round < Rounds; round++)
        {
            Assert.True(ours.Network.BreakAccepted() > 0);
            await ours.UntilReportedAsync(Osds, times: 1, Token);
        }

        await UntilPgsAsync(cluster, 8, Clean);
        Assert.Equal(1, ours.Logged("osd.0 opened a session"));
        Assert.Equal(1, ours.Logged("osd.1 opened a session"));
        Assert.True(ours.Logged(LogLevel.Warning) == 0, ours.Log);
    }

    [Theory]
    [InlineData("b", "c")]
    [InlineData("a", "b", "c")]
    public async Task A_monitor_outage_loses_neither_the_active_role_nor_a_report(params string[] lost)
    {
        await using var cluster = await StartAsync(
            new ClusterPlan(CephRelease.Pacific) { Monitors = 3, HasManager = false, Options = Patient });
        await using var ours = await ActiveAsync(cluster);
        var gid = (await MapAsync(cluster)).GetProperty("active_gid").GetInt64();

        foreach (var monitor in lost)
        {
            await cluster.KillAsync($"mon.{monitor}", Token);
        }

        await ours.UntilReportedAsync(Osds, 3 * ReportsMeanwhile, Token);
        Assert.Equal([Clean], (await ours.PgsAsync(Token)).Keys);
        foreach (var monitor in lost)
        {
            await cluster.StartDaemonAsync($"mon.{monitor}", Token);
        }

        await UntilActiveAsync(cluster, "y", ours);
        await cluster.AskAsync("osd pool create more 8", Token);
        await UntilPgsAsync(cluster, 16, Clean);
        Assert.Equal(gid, (await MapAsync(cluster)).GetProperty("active_gid").GetInt64());
        Assert.Equal(0, ours.Logged("is no longer active"));
        Assert.True(ours.Logged(LogLevel.Warning) <= 1 + lost.Length, ours.Log);
    }

    private static async Task<RealCluster> StartAsync(ClusterPlan plan)
    {
        ClusterFixture.Need(plan.Release);
        return await RealCluster.StartAsync(plan with { HasFileSystem = false, HasAllModules = false }, Token);
    }

    private static async Task<TroubledManager> StandbyAsync(RealCluster cluster)
    {
        await cluster.AskAsync("osd pool create p 8", Token);
        await cluster.AskAsync("osd pool set p pg_autoscale_mode off", Token);
        await cluster.AskAsync("osd pool application enable p test", Token);
        return await TroubledManager.StartAsync(cluster, "y", Token);
    }

    /// <summary>Made active, with one pool of eight groups.</summary>
    private static async Task<TroubledManager> ActiveAsync(RealCluster cluster)
    {
        var ours = await StandbyAsync(cluster);
        await UntilActiveAsync(cluster, "y", ours);
        await UntilPgsAsync(cluster, 8, Clean);
        return ours;
    }

    private static async Task<JsonElement> MapAsync(RealCluster cluster) =>
        JsonElement.Parse(await cluster.AskAsync("mgr dump -f json", Token));

    private static async Task UntilActiveAsync(RealCluster cluster, string name, TroubledManager ours)
    {
        try
        {
            await Eventually.SeeAsync(
                () => MapAsync(cluster),
                map => map.GetProperty("active_name").GetString() == name && map.GetProperty("available").GetBoolean(),
                $"mgr.{name} is active and available",
                Token);
        }
        catch (TimeoutException error)
        {
            throw new TimeoutException($"{error.Message}\n{ours.Log}", error);
        }
    }

    private static Task<JsonElement> UntilStandbyAsync(RealCluster cluster, string name) => Eventually.SeeAsync(
        () => MapAsync(cluster),
        map => map.GetProperty("standbys").EnumerateArray().Any(standby => standby.GetProperty("name").GetString() == name),
        $"mgr.{name} stands by",
        Token);

    /// <summary>As the monitors tell it: the pool's groups, and all or some of them in a state.</summary>
    private static Task<JsonElement> UntilPgsAsync(RealCluster cluster, int atLeast, string state) => Eventually.SeeAsync(
        async () => JsonElement.Parse(await cluster.AskAsync("status -f json", Token)).GetProperty("pgmap"),
        map =>
        {
            var states = map.GetProperty("pgs_by_state").EnumerateArray()
                .Select(static found => found.GetProperty("state_name").GetString()!).ToArray();
            return map.GetProperty("num_pgs").GetInt32() >= atLeast && states.Length > 0
                && (state == Clean
                    ? states.All(found => found == state)
                    : states.Any(found => found.Contains(state, StringComparison.Ordinal)));
        },
        $"{atLeast} groups, {state}",
        Token);
}
