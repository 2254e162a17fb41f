using MgrPlatform.Integration.Tests.Kit;
using MgrPlatform.Modules.Hosting;
using MgrPlatform.TestKit;

namespace MgrPlatform.Integration.Tests.Plugins;

[Trait("matrix", "full")]
public sealed class HandOverTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Repeated_failovers_reach_every_manager()
    {
        await using var cluster = await InProcessCluster.StartAsync(
            static options => options with { HasBundledModules = false, Managers = 3 });
        HashSet<string> seen = [];

        for (var failovers = 0; failovers < 3; failovers++)
        {
            await cluster.Dev.Admin
                .WhenManagersAsync(map => map is { Available: true, Standbys.Count: 2 } && seen.Add(map.ActiveName), Token)
                .WaitAsync(Eventually.Limit, Token);
            await cluster.Dev.Admin.AskAsync("""{"prefix":"mgr fail"}""", Token);
        }

        Assert.Equal(3, seen.Count);
    }

    [Fact]
    public async Task A_stalled_manager_records_the_stall_asks_for_a_failover_and_fails()
    {
        var clock = new ManualTimeProvider();
        await using var cluster = await InProcessCluster.StartAsync(options => options with
        {
            HasBundledModules = false,
            Managers = 2,
            AdjustManager = manager => manager.Configuration.Name.Id == "x"
                ? manager with { AdjustHost = host => host with { StallClock = clock } }
                : manager,
        });
        var stalled = cluster.Dev.Managers.Active!;
        var entered = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var release = new TaskCompletionSource();
        stalled.Backend!.ModulesReported += _ =>
        {
            entered.TrySetResult();
            release.Task.Wait(CancellationToken.None);
        };
        try
        {
            cluster.WriteFile("news", "module.py", "");
            await entered.Task.WaitAsync(Eventually.Limit, Token);

            for (var second = 0; second < StallTimer.StallSeconds; second++)
            {
                clock.Advance(TimeSpan.FromSeconds(1));
            }

            await Assert.ThrowsAsync<StallException>(() => stalled.Running.WaitAsync(Eventually.Limit, Token));
            var status = await cluster.Dev.Admin.Client.Monitors.CommandAsync(
                """{"prefix":"mgr stat","format":"json"}""", default, Eventually.Limit, Token);
            Assert.Contains("\"active_name\":\"y\"", status.OutputText, StringComparison.Ordinal);
            var record = await cluster.Dev.Admin.Client.Monitors.CommandAsync(
                """{"prefix":"config-key get","key":"mgr/.stalls/x"}""", default, Eventually.Limit, Token);
            Assert.True(record.IsSuccess, record.Status);
        }
        finally
        {
            release.SetResult();
        }
    }
}
