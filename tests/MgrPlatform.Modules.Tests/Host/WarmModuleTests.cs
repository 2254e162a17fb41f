using MgrPlatform.Modules.Control.Lifecycle.Machine;
using MgrPlatform.TestKit;
using MgrPlatform.TestKit.Hosting;

namespace MgrPlatform.Modules.Tests.Host;

public sealed class WarmModuleTests
{
    private const string Manifest = """
        {"name": "NAME", "language": "LANGUAGE", "standby": "STANDBY",
         "capabilities": {"documents": ["*"], "store": ["*"], "remote": ["*"], "health": true}}
        """;

    private const string Eager = """
        from mgr_module import CLIReadCommand, HandleCommandResult, MgrModule

        class Module(MgrModule):
            def __init__(self, *args, **kwargs):
                super().__init__(*args, **kwargs)
                self.epoch = self.get('osd_map')['epoch']
                self.refused = ''
                try:
                    self.set_store('eager', 'yes')
                except Exception as error:
                    self.refused = str(error)

            @CLIReadCommand('eager')
            def eager(self) -> HandleCommandResult:
                return HandleCommandResult(stdout='%s|%s|%s' % (self.epoch, self.refused, self.get_store('served')))

            def serve(self):
                self.set_store('served', 'yes')
        """;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Warm_modules_load_on_a_standby_and_the_same_processes_serve_after_a_failover()
    {
        await using var test = await TestModuleHost.StandByAsync(static (plugins, backend) =>
        {
            Install(plugins, "greeter_py", "python", "warm");
            Install(plugins, "greeter_js", "javascript", "cold");
            backend.Enable("greeter_py", "greeter_js");
        });
        Assert.Equal(1, await test.Host.WhenWarmAsync(Token));
        Assert.Equal(ModuleState.Warm, test.Module("greeter_py").State);
        Assert.Equal(ModuleState.Discovered, test.Module("greeter_js").State);
        Assert.Null(test.Host.Commands.Find("greet py"));
        await test.Backend.SetOptionAsync("mgr/greeter_py/place", "moon", Token);
        var process = (await test.UntilAsync("greeter_py", static status => status.CurrentRun == 2, "loaded again")).ProcessId;
        Assert.NotNull(process);

        await test.Host.StartAsync(Token);
        await test.Host.WhenSettledAsync(Token);

        Assert.Equal(process, test.Module("greeter_py").ProcessId);
        Assert.Equal("v1 hello moon", (await test.CallAsync("greet py")).OutputText);
        Assert.Contains("hello", (await test.CallAsync("greet js")).OutputText, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_warm_module_is_read_only_and_serves_only_once_the_manager_is_active()
    {
        await using var test = await TestModuleHost.StandByAsync(static (plugins, backend) =>
        {
            TestModuleHost.WriteFile(plugins, "eager", "module.py", Eager);
            WriteManifest(plugins, "eager", "python", "warm");
            backend.Publish("osd_map", """{"epoch": 7}""");
            backend.Enable("eager");
        });
        Assert.Equal(1, await test.Host.WhenWarmAsync(Token));
        Assert.Empty(Written());

        await test.Host.StartAsync(Token);
        await test.Host.WhenSettledAsync(Token);

        // The module's word, not the backend's: the key is stored before the module hears that it is.
        var reply = await Eventually.SeeAsync(
            async () => (await test.CallAsync("eager")).OutputText,
            static said => said.EndsWith("|yes", StringComparison.Ordinal),
            "it serves",
            Token);
        Assert.StartsWith("7|", reply, StringComparison.Ordinal);
        Assert.Contains("not allowed on a standby", reply, StringComparison.Ordinal);
        Assert.Equal(["mgr/eager/served"], Written());

        IEnumerable<string> Written() =>
            test.Backend.Store.Keys.Except(["mgr/.packages/managers/x", "mgr/.manifests/eager"]);
    }

    [Fact]
    public async Task A_warm_module_stops_when_disabled_and_reloads_when_its_code_changes()
    {
        await using var test = await TestModuleHost.StandByAsync(static (plugins, backend) =>
        {
            Install(plugins, "greeter_py", "python", "warm");
            backend.Enable("greeter_py");
        });
        Assert.Equal(1, await test.Host.WhenWarmAsync(Token));

        test.Backend.Disable("greeter_py");
        await test.UntilAsync("greeter_py", static status => status.State == ModuleState.Disabled, "disabled");
        test.Backend.Enable("greeter_py");
        var first = await test.UntilAsync("greeter_py", static status => status.State == ModuleState.Warm, "warm again");
        test.WriteFile(
            "greeter_py",
            "module.py",
            (await File.ReadAllTextAsync(Path.Combine(test.Plugins, "greeter_py", "module.py"), Token))
                .Replace("'v1'", "'v2'", StringComparison.Ordinal));
        await test.UntilAsync(
            "greeter_py",
            status => status.State == ModuleState.Warm && status.ProcessId is { } now && now != first.ProcessId,
            "warm with new code");

        await test.Host.StartAsync(Token);
        await test.UntilRunningAsync("greeter_py");

        Assert.Contains("v2 hello", (await test.CallAsync("greet py")).OutputText, StringComparison.Ordinal);
    }

    private static void Install(string plugins, string module, string language, string standby)
    {
        TestModules.Copy(module, plugins);
        WriteManifest(plugins, module, language, standby);
    }

    private static void WriteManifest(string plugins, string module, string language, string standby) =>
        TestModuleHost.WriteFile(plugins, module, "plugin.json", Manifest
            .Replace("NAME", module, StringComparison.Ordinal)
            .Replace("LANGUAGE", language, StringComparison.Ordinal)
            .Replace("STANDBY", standby, StringComparison.Ordinal));
}
