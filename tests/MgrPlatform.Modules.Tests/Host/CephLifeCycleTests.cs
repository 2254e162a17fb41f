using MgrPlatform.Modules.Control.Lifecycle.Machine;
using MgrPlatform.TestKit.Hosting;

namespace MgrPlatform.Modules.Tests.Host;

/// <summary>The same code as Ceph's 'volumes' and as a module that an operator has put next to it.</summary>
public sealed class CephLifeCycleTests
{
    private const string Code = """
        import os
        from mgr_module import CLIReadCommand, MgrModule
        class Module(MgrModule):
            def __init__(self, *args, **kwargs):
                super().__init__(*args, **kwargs)
                self._ceph_register_client('10.0.0.1:0/%d' % os.getpid())
                self.mon_command({'prefix': 'NAME constructed'})
            @CLIReadCommand('NAME')
            def word(self):
                return 0, 'old', ''
            def shutdown(self):
                self.set_store('shutdown', 'yes')
        """;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Only_other_modules_reload_on_save_and_get_a_shutdown()
    {
        var test = await StartAsync("volumes", "zeta");
        await using (test)
        {
            Write(test.Plugins, "volumes", "'new'");
            Write(test.Plugins, "zeta", "'new'");
            await test.UntilAsync("zeta", static status => status.CurrentRun > 1, "reloaded");
            Assert.Equal(1, test.Module("volumes").Runs);

            test.Backend.Disable("volumes");
            await test.UntilAsync("volumes", static status => status.State == ModuleState.Disabled, "disabled");
            test.Backend.Enable("volumes");
            await test.UntilRunningAsync("volumes");
            Assert.Equal("new\n", (await test.CallAsync("volumes")).OutputText);
        }

        Assert.Equal(["mgr/zeta/shutdown"], test.Backend.Store.Keys.Where(static key => key.Split('/') is [_, _, "shutdown"]));
    }

    [Fact]
    public async Task A_reload_checks_the_new_code_first_and_constructs_it_after_the_blocklisting()
    {
        await using var test = await StartAsync("volumes");
        Write(test.Plugins, "volumes", "(");
        Assert.Contains("SyntaxError", await test.Host.ReloadAsync("volumes", Token), StringComparison.Ordinal);
        Assert.Equal("old\n", (await test.CallAsync("volumes")).OutputText);

        Write(test.Plugins, "volumes", "'new'");
        Assert.Null(await test.Host.ReloadAsync("volumes", Token));

        Assert.Equal("new\n", (await test.CallAsync("volumes")).OutputText);
        var sent = test.Backend.Sent.Select(static sent => $"{sent.Command["prefix"]}");
        Assert.Equal(["volumes constructed", "osd blocklist", "volumes constructed"], sent);
        Assert.False(test.Backend.Store.ContainsKey("mgr/volumes/shutdown"));
    }

    [Fact]
    public async Task After_a_reload_the_module_is_idle_only_when_its_second_load_has_started()
    {
        await using var test = await StartAsync("volumes");
        Assert.Null(await test.Host.ReloadAsync("volumes", Token));

        await test.Host.WhenIdleAsync("volumes", Token);

        Assert.True(test.Host.FindAgent("volumes")!.Current is { Number: 3, Phase: RunPhase.Serving });
    }

    private static void Write(string plugins, string name, string word) => TestModuleHost.WriteFile(
        plugins, name, "module.py", Code.Replace("NAME", name, StringComparison.Ordinal).Replace("'old'", word, StringComparison.Ordinal));

    private static async Task<TestModuleHost> StartAsync(params string[] names)
    {
        var test = await TestModuleHost.StartAsync((plugins, backend) =>
        {
            File.Copy(Path.Combine(AppContext.BaseDirectory, "sdk/python/mgr_module.py"), Path.Combine(plugins, "mgr_module.py"));
            Array.ForEach(names, name => Write(plugins, name, "'old'"));
            backend.Enable(names);
        });
        await test.Host.WhenSettledAsync(Token);
        return test;
    }
}
