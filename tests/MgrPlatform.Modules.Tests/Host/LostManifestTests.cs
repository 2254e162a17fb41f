using MgrPlatform.Modules.Control.Lifecycle.Machine;
using MgrPlatform.TestKit;
using MgrPlatform.TestKit.Hosting;

namespace MgrPlatform.Modules.Tests.Host;

public sealed class LostManifestTests
{
    private const string Key = "mgr/.manifests/greeter_py";

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("greeter_py")]
    [InlineData("greeter_js")]
    public async Task The_old_code_keeps_running_with_a_health_check_until_the_manifest_is_back(string module)
    {
        await using var test = await TestModuleHost.StartAsync((plugins, backend) =>
        {
            TestModules.Copy(module, plugins);
            backend.Enable(module);
        });
        await test.UntilRunningAsync(module);
        var manifest = Path.Combine(test.Plugins, module, "plugin.json");

        File.Move(manifest, manifest + ".bak");

        await test.UntilAsync(module, _ => test.Backend.Checks.ContainsKey("MGR_MODULE_RELOAD"), "reported");
        Assert.StartsWith($"{manifest} is missing", await test.Host.ReloadAsync(module, Token), StringComparison.Ordinal);
        Assert.Equal(1, test.Module(module).CurrentRun);
        File.Move(manifest + ".bak", manifest);
        await test.UntilAsync(module, static status => status is { CurrentRun: 2, ReloadProblem: "" }, "reloaded");
    }

    [Fact]
    public async Task A_new_host_refuses_the_module_until_a_manifest_decides_its_access()
    {
        static string Format1(string plugins) => $$"""{"format":1,"folder":"{{plugins}}/greeter_py"}""";
        await using var test = await TestModuleHost.StartAsync(static (plugins, backend) =>
        {
            TestModules.Copy("greeter_py", plugins);
            File.Delete(Path.Combine(plugins, "greeter_py", "plugin.json"));
            backend.SetStore([Key], Format1(plugins));
            backend.Enable("greeter_py");
        });

        var failed = await test.UntilAsync("greeter_py", static status => status.State == ModuleState.Failed, "failed");
        Assert.Contains("plugin.json is missing", failed.Reason, StringComparison.Ordinal);
        Assert.Equal(0, failed.Runs);

        test.WriteFile("greeter_py", "plugin.json", """{"name": "greeter_py", "language": "python", "compatibility": "ceph-mgr"}""");
        await test.UntilAsync("greeter_py", _ => !test.Backend.Store.ContainsKey(Key), "without a record");
        test.WriteFile("greeter_py", "plugin.json", """{"name": "greeter_py", "language": "python"}""");
        await test.UntilAsync("greeter_py", _ => test.Backend.Store.GetValueOrDefault(Key) == Format1(test.Plugins), "recorded");
    }
}
