using MgrPlatform.TestKit.Hosting;

namespace MgrPlatform.Modules.Tests.Host;

public sealed class EarlyInspectionTests
{
    [Fact]
    public async Task A_disabled_module_that_a_command_inspects_first_has_its_commands_listed()
    {
        await using var test = await TestModuleHost.StartAsync(
            static (plugins, _) => TestModules.Copy("greeter_py", plugins), static options => options with { DescribesDisabled = false });
        await test.Host.WhenSettledAsync(TestContext.Current.CancellationToken);

        Assert.True((await test.CallAsync("module options", ("module", "greeter_py"))).IsSuccess);

        Assert.Contains("mgr module enable greeter_py", (await test.CallAsync("greet py")).Status, StringComparison.Ordinal);
    }
}
