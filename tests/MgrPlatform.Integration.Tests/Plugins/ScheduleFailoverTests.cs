using MgrPlatform.Commands;
using MgrPlatform.Integration.Tests.Kit;
using MgrPlatform.TestKit;
using MgrPlatform.TestKit.Hosting;

namespace MgrPlatform.Integration.Tests.Plugins;

/// <summary>Schedules and secrets with mgrp monitors.</summary>
public sealed class ScheduleFailoverTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    [Trait("matrix", "full")]
    public async Task Twenty_reloads_and_five_failovers_neither_double_nor_skip_nor_overlap_a_run()
    {
        const int IntervalMs = 4000;
        await using var cluster = await StartAsync();
        var journal = Path.Combine(cluster.Folder, "journal");
        await cluster.SetOptionAsync("planner", "work", "1");
        await cluster.SetOptionAsync("planner", "interval", IntervalMs / 1000);

        for (var round = 1; round <= 25; round++)
        {
            if (round % 2 == 0)
            {
                await PlannerModule.UntilNextRunAsync(journal, Token); // So that half of them hit a run in progress.
            }

            await (round % 5 == 0 ? cluster.FailOverAsync("planner") : cluster.AskAsync("module reload planner"));
        }

        await PlannerModule.UntilNextRunAsync(journal, Token);
        var runs = PlannerModule.ReadJournal(journal);
        TestContext.Current.SendDiagnosticMessage($"{runs.Count} runs in {(runs[^1].Due - runs[0].Due) / 1000} s");
        Assert.Empty(PlannerModule.FindViolations(runs));
        Assert.All(runs.Skip(1), static run => Assert.Equal(IntervalMs, run.Due - run.Previous));
        Assert.DoesNotContain("MGR_MODULE_SCHEDULE", await cluster.AskAsync("health detail"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_secret_a_pause_and_the_last_run_survive_a_failover_and_no_log_has_a_secret()
    {
        await using var cluster = await StartAsync();
        await cluster.AskAsync("module secret set planner token", "s3cr3t-value\n");
        await cluster.AskAsync("module schedule pause planner job");
        await cluster.AskAsync("module schedule run planner job");
        var before = await cluster.AskAsync("module schedule ls");

        // The result is stored after the reply. Until then, the monitors have the record of the run's start.
        await cluster.UntilAsync(
            "config-key dump mgr/.schedules/planner/job/",
            static result => result.OutputText.Contains("""is_running\":false""", StringComparison.Ordinal),
            "the result is stored");

        await cluster.FailOverAsync("planner");

        Assert.Equal(before, await cluster.AskAsync("module schedule ls"));
        Assert.Equal("s3cr3t-value", await cluster.AskAsync("planner token"));
        Assert.False((await cluster.SayAsync("config set mgr mgr/planner/token s3cr3t-value")).IsSuccess);
        var relayed = await cluster.Dev.Admin.Client.Monitors.CommandAsync(
            """{"prefix": "planner login", "pin": "relayed-pin"}""", default, Eventually.Limit, Token);
        Assert.Equal(-Errno.AccessDenied, relayed.Code);
        Assert.Equal("10", await cluster.AskAsync("planner login direct-pin"));
        await cluster.UntilTextAsync("log last 100 debug audit", "cmd='planner login': dispatch");
        await cluster.UntilTextAsync("log last 100 debug audit", """cmd=[{"prefix":"planner login","pin":"***"}]""");
        await cluster.UntilTextAsync("module logs planner", "got ***");

        List<string> texts = [await cluster.AskAsync("config dump"), await cluster.AskAsync("log last 1000 debug *")];
        texts.AddRange(Directory.GetFiles(cluster.Folder, "*.log", SearchOption.AllDirectories).Select(File.ReadAllText));
        Assert.All(texts, static text => Assert.DoesNotMatch("s3cr3t|-pin", text));
    }

    private static async Task<InProcessCluster> StartAsync()
    {
        var cluster = await InProcessCluster.StartAsync(
            static options => options with { HasBundledModules = false, Managers = 2 },
            static plugins => PlannerModule.Write(plugins, Path.Combine(Path.GetDirectoryName(plugins)!, "journal")));
        await cluster.EnableAsync("planner");
        return cluster;
    }
}
