using MgrPlatform.Integration.Tests.Kit;
using MgrPlatform.TestKit.Hosting;

namespace MgrPlatform.Integration.Tests.Plugins;

public sealed class HungCommandFailoverTests
{
    private const string Shares = """
        import threading
        from mgr_module import CLIWriteCommand, MgrModule
        class Module(MgrModule):
            @CLIWriteCommand('shares create')
            def create(self):
                # The client sends the command again to the next manager.
                if not self.get_store('began'):
                    self.set_store('began', 'yes')
                    threading.Event().wait()
                return 0, 'created', ''

        """;

    [Fact]
    [Trait("matrix", "full")]
    public async Task The_monitors_show_a_hung_command_until_a_failover()
    {
        await using var cluster = await InProcessCluster.StartAsync(
            static options => options with
            {
                HasBundledModules = false,
                Managers = 2,
                AdjustManager = static manager => manager with
                {
                    AdjustHost = static host => host with { HungTimeout = TimeSpan.FromSeconds(1), DrainTimeout = TimeSpan.FromSeconds(1) },
                },
            },
            static plugins => TestModuleHost.WriteFile(plugins, "shares", "module.py", Shares));
        await cluster.EnableAsync("shares");
        var hung = cluster.SayAsync("shares create");
        await cluster.UntilTextAsync("health detail", "MGR_MODULE_HUNG: Module 'shares' has been running the command 'shares create'");

        await cluster.FailOverAsync("shares");

        await cluster.UntilNotTextAsync("health detail", "MGR_MODULE_HUNG");
        await hung;
        Assert.Contains("created", await cluster.AskAsync("shares create"), StringComparison.Ordinal);
    }
}
