using MgrPlatform.Integration.Tests.Kit;
using MgrPlatform.Modules.Data.Backend;
using MgrPlatform.TestKit;

namespace MgrPlatform.Integration.Tests.Replies;

[Trait("matrix", "full")]
public sealed class StandbyCounterTests
{
    [Fact]
    public async Task The_active_manager_has_the_counters_of_the_standby_before_and_after_a_failover()
    {
        await using var cluster = await InProcessCluster.StartAsync(
            static options => options with { Managers = 2, HasBundledModules = false });
        var first = cluster.Dev.Managers.Active!.Identity.ManagerId;
        await UntilReportedAsync(cluster, standby: first == "x" ? "y" : "x");

        await cluster.AskAsync("mgr fail");

        await UntilReportedAsync(cluster, standby: first);
    }

    private static Task<DaemonState?> UntilReportedAsync(InProcessCluster cluster, string standby) => Eventually.SeeAsync(
        () => cluster.Dev.Managers.Active is { } active && active.Identity.ManagerId != standby
            ? active.Backend?.FindDaemon(new DaemonKey("mgr", standby))
            : null,
        static daemon => daemon?.Counters.ContainsKey("process.resident_bytes") == true,
        $"mgr.{standby} reports its counters",
        TestContext.Current.CancellationToken);
}
