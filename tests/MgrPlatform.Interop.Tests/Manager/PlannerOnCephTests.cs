using MgrPlatform.Interop.Tests.Clusters;
using MgrPlatform.TestKit;
using MgrPlatform.TestKit.Ceph;
using MgrPlatform.TestKit.Hosting;

namespace MgrPlatform.Interop.Tests.Manager;

/// <summary>Schedules, tables and secrets with Ceph's monitors and Ceph's CLI.</summary>
[Trait("matrix", "full")]
public sealed class PlannerOnCephTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Both_CLIs_print_the_same_table_and_no_log_of_the_monitor_has_a_secret(bool isTentacle)
    {
        await using var cluster = await StartClusterAsync(isTentacle ? CephRelease.Tentacle : CephRelease.Pacific);
        await using var manager = await StartManagerAsync(cluster, "y");
        await EnableAsync(cluster, manager);

        foreach (var format in (string[])["", " -f plain", " -f json", " -f json-pretty", " -f yaml", " -f xml", " -f xml-pretty"])
        {
            var theirs = await cluster.AskAsync($"planner pools{format}", Token);
            Assert.Contains("café", theirs, StringComparison.Ordinal);
            Assert.Equal(theirs, (await new Tool.Mgrp(cluster.Conf).RunAsync($"planner pools{format}")).Text);
        }

        var set = await cluster.CephAsync("module secret set planner token -i -".Split(' '), "s3cr3t-value\n"u8.ToArray(), Token);
        Assert.True(set.ExitCode == 0, set.Everything);
        Assert.Equal("s3cr3t-value", (await cluster.AskAsync("planner token", Token)).Trim());
        Assert.NotEqual(0, (await cluster.CephAsync("config set mgr mgr/planner/token s3cr3t-value", Token)).ExitCode);
        await cluster.AskAsync("config set mgr mgr/planner/behavior login", Token);
        await cluster.AskAsync("planner login direct-pin", Token);
        await cluster.AskAsync("module schedule run planner job", Token);
        await cluster.UntilOutputAsync("log last 1000 debug audit", "planner login pin=", Token);

        List<string> texts = [manager.Log, .. Directory.GetFiles(cluster.Folder, "*.log").Select(File.ReadAllText)];
        Assert.Contains(texts, static text => text.Contains("handle_command", StringComparison.Ordinal));
        foreach (var words in (string[])["config dump", "config log 100", "mgr dump", "log last 1000 debug audit"])
        {
            texts.Add(await cluster.AskAsync(words, Token));
        }

        Assert.All(texts, static text => Assert.DoesNotMatch("s3cr3t|-pin", text));
    }

    [Fact]
    public async Task No_run_is_doubled_by_twenty_reloads_five_failovers_and_a_killed_manager()
    {
        await using var cluster = await StartClusterAsync(CephRelease.Pacific);
        await using var first = await StartManagerAsync(cluster, "y");
        await EnableAsync(cluster, first);
        await using var second = await StartManagerAsync(cluster, "z");
        var (active, standby, journal) = (first, second, Path.Combine(cluster.Folder, "journal"));
        await cluster.UntilDoneAsync("config set mgr mgr/planner/work 1.5", Token);
        await cluster.AskAsync("config set mgr mgr/planner/interval 3", Token);

        for (var round = 1; round <= 25; round++)
        {
            await PlannerModule.UntilNextRunAsync(journal, Token);
            if (round % 5 > 0)
            {
                await cluster.AskAsync("module reload planner", Token);
                continue;
            }

            await standby.UntilStandbyAsync(Token);
            await cluster.AskAsync($"mgr fail {active.Name}", Token);
            (active, standby) = (standby, active);
            await active.UntilAvailableAsync(Token);
        }

        await standby.UntilStandbyAsync(Token);
        await cluster.AskAsync("config set mgr mgr/planner/work 600", Token);
        await cluster.UntilOutputAsync("module options planner", "work +float +600", Token);
        await cluster.AskAsync("module schedule pause planner tick", Token);
        await cluster.AskAsync("module reload planner", Token);
        await cluster.UntilOutputAsync("module schedule ls", "tick .* paused", Token);
        var next = PlannerModule.UntilNextRunAsync(journal, Token);
        await cluster.AskAsync("module schedule resume planner tick", Token);
        await next;
        var runs = PlannerModule.ReadJournal(journal);
        Assert.Empty(PlannerModule.FindViolations(runs));
        var merged = runs.Skip(1).SkipLast(1).Sum(static run => ((run.Due - run.Previous) / 3000) - 1);
        TestContext.Current.SendDiagnosticMessage($"{runs.Count} runs, and {merged} due times that were merged into a later run");

        active.Kill();
        await cluster.AskAsync($"mgr fail {active.Name}", Token);
        await cluster.UntilOutputAsync("health detail", "failing schedule 'tick': it was interrupted, because the manager", Token);
        var after = await Eventually.SeeAsync(() => PlannerModule.ReadJournal(journal), all => all.Count > runs.Count, "it resumes", Token);
        Assert.Equal((false, runs[^1].Due), (after[^2].EndedInTurn, after[^1].Previous));
        Assert.True(after[^1].Due > runs[^1].Due);
    }

    private static Task<RealCluster> StartClusterAsync(CephRelease release)
    {
        ClusterFixture.Need(release);
        return RealCluster.StartAsync(new ClusterPlan(release) { Osds = 0, HasFileSystem = false, HasManager = false }, Token);
    }

    private static Task<ManagerProcess> StartManagerAsync(RealCluster cluster, string name)
    {
        var plugins = Path.Combine(cluster.Folder, $"plugins.{name}");
        PlannerModule.Write(plugins, Path.Combine(cluster.Folder, "journal"));
        return ManagerProcess.StartAsync(cluster, name, Token, "--plugin-path", plugins);
    }

    private static async Task EnableAsync(RealCluster cluster, ManagerProcess manager)
    {
        await manager.UntilAvailableAsync(Token);
        await cluster.UntilDoneAsync("mgr module enable planner", Token);
        await cluster.UntilDoneAsync("planner pools", Token);
    }
}
