using System.Collections.Immutable;
using MgrPlatform.Modules.Control.Lifecycle.Machine;
using MgrPlatform.Modules.Data.Settings;
using MgrPlatform.TestKit.Hosting;

namespace MgrPlatform.Modules.Tests.Runtimes;

public sealed class MissingBindingTests
{
    // With None in sys.modules, no Python has the binding.
    private const string Code = """
        import sys
        from mgr_module import MgrModule
        sys.modules["rbd"] = None

        class Module(MgrModule):
            def list_images(self):
                import rbd
        """;

    [Theory]
    [InlineData(false, ModuleState.Failed)]
    [InlineData(true, ModuleState.Running)]
    public async Task Only_a_development_tool_runs_a_module_that_lacks_a_binding(bool isDevelopment, ModuleState expected)
    {
        const string Manifest = """
            {"name": "images", "version": "1.0.0", "language": "python", "capabilities": {"rados": true}, "sandbox": false}
            """;
        var login = new RadosLogin("mgr.x", "ceph", null, ImmutableSortedDictionary<string, string>.Empty);
        await using var test = await TestModuleHost.StartAsync(
            static (plugins, backend) =>
            {
                TestModuleHost.WriteFile(plugins, "images", "plugin.json", Manifest);
                TestModuleHost.WriteFile(plugins, "images", "module.py", Code);
                backend.Enable("images");
            },
            options => options with { HasWorkingCopies = isDevelopment, Rados = login });

        var status = await test.UntilAsync("images", static now => now.State is ModuleState.Failed or ModuleState.Running, "settled");

        var result = test.Host.GetStartResult("images");
        Assert.Equal(expected, status.State);
        Assert.Contains("package 'rbd' is not installed", result.Problem ?? Assert.Single(result.Notes), StringComparison.Ordinal);
    }
}
