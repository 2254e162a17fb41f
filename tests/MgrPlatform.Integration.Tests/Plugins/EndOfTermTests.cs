using MgrPlatform.Integration.Tests.Kit;
using MgrPlatform.TestKit;
using MgrPlatform.TestKit.Hosting;

namespace MgrPlatform.Integration.Tests.Plugins;

public sealed class EndOfTermTests
{
    private const string Manifest = """
        {"name": "saver", "language": "python", "capabilities": {"store": ["*"]}, "limits": {"shutdown_timeout_s": 25}}
        """;

    private const string Saver = """
        from mgr_module import MgrModule
        class Module(MgrModule):
            def serve(self):
                self.set_store('serving', f"{self.get_mgr_id()} after {self.get_store('second')}")
            def shutdown(self, reason='exit'):
                self.set_store('first', reason)
                self.set_store('second', reason)
        """;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Shutdown_can_save_state_on_a_reload_and_a_clean_stop_but_not_after_a_failover()
    {
        await using var cluster = await InProcessCluster.StartAsync(
            static options => options with { HasBundledModules = false, Managers = 2 },
            static plugins =>
            {
                TestModuleHost.WriteFile(plugins, "saver", "plugin.json", Manifest);
                TestModuleHost.WriteFile(plugins, "saver", "module.py", Saver);
            });
        await cluster.EnableAsync("saver");
        await cluster.AskAsync("module reload saver");

        // The writes of shutdown cause a second load, and only code that has started gets a call to shutdown.
        await cluster.UntilTextAsync("config-key get mgr/saver/serving", "x after reload");

        await cluster.FailOverAsync("saver");
        await UntilLoggedAsync(cluster, "this manager is no longer active, so the change was refused");
        Assert.Equal("reload", await cluster.AskAsync("config-key get mgr/saver/first"));

        await cluster.UntilTextAsync("config-key get mgr/saver/serving", "y after reload");
        await cluster.Dev.Managers.StopAsync("mgr.y", Token);
        const string Get = """{"prefix":"config-key get","key":"mgr/saver/second"}""";
        Assert.Equal("exit", (await cluster.Dev.Admin.Client.Monitors.CommandAsync(Get, default, Eventually.Limit, Token)).OutputText);
    }

    [Fact]
    public async Task A_fatal_error_is_in_the_log_file_when_the_manager_fails()
    {
        await using var cluster = await InProcessCluster.StartBareAsync();
        var manager = cluster.Dev.Managers.Active!;
        using var handler = manager.Backend!.Subscribe(static _ => throw new InvalidOperationException("injected fault"));

        await cluster.Dev.Admin.Client.Monitors.CommandAsync("""{"prefix":"osd set","key":"noout"}""", default, Eventually.Limit, Token);
        await Assert.ThrowsAsync<InvalidOperationException>(() => manager.Running.WaitAsync(Eventually.Limit, Token));

        Assert.Matches(@"mgr\.x failed\s+\S+ injected fault", await UntilLoggedAsync(cluster, "mgr.x failed"));
    }

    private static Task<string> UntilLoggedAsync(InProcessCluster cluster, string text) => Eventually.SeeAsync(
        () => File.ReadAllText(Path.Combine(cluster.Folder, ".mgrp", "mgr.x.log")),
        log => log.Contains(text, StringComparison.Ordinal),
        $"mgr.x logs '{text}'",
        Token);
}
