using System.Text.Json;
using MgrPlatform.Modules.Data.Catalog;
using MgrPlatform.Modules.Features.Reports;
using MgrPlatform.Modules.Runs.Logs;
using MgrPlatform.TestKit;
using MgrPlatform.TestKit.Hosting;
using ModuleCallException = MgrPlatform.PluginSdk.ModuleCallException;

namespace MgrPlatform.Modules.Tests.Services;

public sealed class ReportBudgetTests
{
    private static readonly PluginCapabilities Reporting = new() { Health = true, Progress = true, ClusterLog = true };

    [Fact]
    public async Task Long_health_details_are_truncated_and_no_check_is_lost()
    {
        await using var host = new FakeHost();
        var agent = host.Add("noisy", Reporting);
        var lines = Enumerable.Repeat(new string('x', 80), 1000);
        var checks = Enumerable.Range(0, 10).ToDictionary(static number => $"NOISY_{number}", _ => new { detail = lines });
        checks["SMALL"] = new { detail = lines.Take(3) };

        await host.CallAsync(agent, "set_health_checks", JsonSerializer.Serialize(new { checks }));

        var shown = host.Backend.Checks;
        Assert.Equal((11, 3, 1000L), (shown.Count, shown["SMALL"].Detail.Length, shown["NOISY_9"].Count));
        Assert.InRange(shown.Values.SelectMany(static check => check.Detail).Sum(static line => line.Length), 1, HealthBudget.MaxBytes);
        Assert.Equal("(749 more lines are not shown)", shown["NOISY_0"].Detail[^1]);
        Assert.Single(host.Get<HealthKeeper>().ExceededLimitsOf("noisy"));
        await host.CallAsync(agent, "set_health_checks", """{"checks": {"SMALL": {}}}""");
        Assert.Empty(host.Get<HealthKeeper>().ExceededLimitsOf("noisy"));
    }

    [Fact]
    public async Task Progress_events_are_limited_by_size()
    {
        await using var host = new FakeHost();
        var agent = host.Add("noisy", Reporting);
        var text = new string('x', 4000);
        Task UpdateAsync(int id) => host.CallAsync(agent, "progress_update", $$"""{"id": "{{id}}", "message": "{{text}}"}""");
        await Task.WhenAll(Enumerable.Range(0, 1047).Select(UpdateAsync));

        await Assert.ThrowsAsync<ModuleCallException>(() => UpdateAsync(1047));

        await UpdateAsync(0);
        Assert.Single(host.Get<RunReports>().ExceededLimitsOf("noisy"));
        host.Get<RunReports>().Forget("noisy", 1);
        Assert.Empty(host.Get<RunReports>().ExceededLimitsOf("noisy"));
    }

    [Fact]
    public async Task A_cluster_log_flood_is_throttled_and_then_refused_for_its_sender_only()
    {
        await using var host = new FakeHost();
        var (noisy, quiet) = (host.Add("noisy", Reporting), host.Add("quiet", Reporting));
        var line = JsonSerializer.Serialize(new { message = "noisy: ".PadRight(4096 - ClusterLogBudget.BytesPerLine, 'x') });

        var calls = Enumerable.Range(0, 384).Select(_ => host.CallAsync(noisy, "cluster_log", line)).ToList();

        Assert.Equal(256, calls.Count(static call => call.IsCompleted));
        await Assert.ThrowsAsync<ModuleCallException>(() => host.CallAsync(noisy, "cluster_log", line));
        await host.CallAsync(quiet, "cluster_log", line);
        Assert.Equal(384, host.Backend.ClusterLog.Count(static entry => entry.Module == "noisy"));
        Assert.Equal((true, false), (noisy.Log.Cluster.IsExceeded, quiet.Log.Cluster.IsExceeded));
        host.Time.Advance(TimeSpan.FromMinutes(1));
        await Task.WhenAll(calls);
        Assert.False(noisy.Log.Cluster.IsExceeded);
    }

    [Fact]
    public async Task Health_names_the_module_that_exceeds_its_budgets()
    {
        const string Flood = """
            def serve(self):
                    self.set_health_checks({'NOISY': {'severity': 'warning', 'summary': 'late', 'detail': ['x' * 4000] * 100}})
                    while not hasattr(self, 'done'): self.cluster_log('cluster', self.ClusterLogPrio.INFO, 'x' * 4000)
                def shutdown(self): self.done = True
            """;
        await using var test = await TestModuleHost.StartAsync(static (plugins, backend) =>
        {
            TestPackage.WriteFolder(plugins, "1.0.0", Flood, """ "capabilities": {"health": true, "cluster_log": true}""");
            backend.Enable("hello");
        });

        foreach (var limit in (string[])["limit of 100 health checks with 256 KiB of details", "cluster log rate limit"])
        {
            await test.Backend.UntilAsync(
                backend => backend.Checks.TryGetValue("MGR_MODULE_LIMIT", out var check)
                    && check.Detail.Any(line => line.StartsWith($"Module 'hello' exceeds its {limit}", StringComparison.Ordinal)),
                limit,
                Eventually.Limit);
        }
    }
}
