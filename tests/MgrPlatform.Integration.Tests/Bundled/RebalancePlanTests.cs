using MgrPlatform.Integration.Tests.Kit;
using MgrPlatform.TestKit;

namespace MgrPlatform.Integration.Tests.Bundled;

/// <summary><c>rebalance plan</c> with real CRUSH, and with monitors that check its commands.</summary>
public sealed class RebalancePlanTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    [Trait("matrix", "full")]
    public async Task A_plan_for_a_report_warns_that_its_sizes_are_estimates_and_prints_no_commands()
    {
        var report = RepositoryFolder.File("tests/assets/snapshots/report.json.gz");

        var run = await Mgrp.RunAsync(Path.GetTempPath(), ["run", "--from", report, "rebalance", "plan", "--max-bytes", "1T"]);

        Assert.Matches("(?s)^CLASS +OSDS +FULLEST OSD .*Warnings:.*are estimates", run.Output);
        var refused = await Mgrp.RunAsync(Path.GetTempPath(), ["run", "--from", report, "rebalance", "plan", "--commands"]);
        Assert.Equal((1, ""), (refused.ExitCode, refused.Output));
        Assert.Contains("--allow-estimates", refused.Error, StringComparison.Ordinal);
    }

    [Fact]
    [Trait("matrix", "full")]
    public async Task The_commands_reach_the_predicted_usage_despite_a_reweight_and_a_weight_set()
    {
        await using var cluster = await InProcessCluster.StartAsync(
            static options => options with { IsHeld = false, Osds = 24, Pgs = 512, BackfillSpeed = double.PositiveInfinity });
        await cluster.AskAsync("osd reweight 1 0.8");
        await cluster.AskAsync("osd crush weight-set create-compat");
        await cluster.AskAsync("osd crush weight-set reweight-compat osd.0 2");
        await cluster.EnableAsync("rebalance");
        await cluster.UntilAsync("rebalance plan", static result => IsSettled(result.OutputText, "The plan moves"), "backfill has ended");

        var plan = await cluster.JsonAsync("rebalance plan");
        var lines = plan["commands"]!.AsArray().GetValues<string>().ToArray();
        Assert.Matches(@"^(ceph osd pg-upmap-items \d+\.[0-9a-f]+( \d+ \d+)+\n)+$", await cluster.AskAsync("rebalance plan --commands"));
        foreach (var line in lines)
        {
            await cluster.AskAsync(line["ceph ".Length..]);
        }

        await cluster.UntilAsync("rebalance plan", static result => IsSettled(result.OutputText, "nothing to move"), "the plan is empty");
        Assert.Equal(lines.Length, (await cluster.JsonAsync("osd dump"))["pg_upmap_items"]!.AsArray().Count);
        await Eventually.SeeAsync(LargestErrorAsync, static error => error < 0.005, "the usage is as predicted", Token);

        async Task<double> LargestErrorAsync() => (await cluster.JsonAsync("osd df"))["nodes"]!.AsArray().Max(osd =>
        {
            var predictedKib = (double)plan["osds"]![(int)osd!["id"]!]!["after"]! / 1024;
            return Math.Abs((double)osd["kb_used"]! - predictedKib) / (double)osd["kb"]!;
        });
    }

    private static bool IsSettled(string output, string summary) =>
        output.Contains(summary, StringComparison.Ordinal) && !output.Contains("The plan skips", StringComparison.Ordinal);
}
