using MgrPlatform.Modules.Control.Lifecycle.Machine;
using MgrPlatform.TestKit.Hosting;

namespace MgrPlatform.Modules.Tests.Host;

public sealed class CommandConflictTests
{
    private const string Module = """
        class Module:
            COMMANDS = [{'cmd': 'contested'}, {'cmd': __package__}]
            def __init__(self, name): pass
        """;

    [Fact]
    public async Task A_refused_command_goes_to_the_other_module_when_its_owner_is_disabled()
    {
        await using var test = await TestModuleHost.StartAsync(static (plugins, backend) =>
        {
            TestModuleHost.WriteFile(plugins, "one", "module.py", Module);
            TestModuleHost.WriteFile(plugins, "two", "module.py", Module);
            backend.Enable("one");
        });
        await test.UntilRunningAsync("one");
        test.Backend.Enable("two");
        await test.UntilRunningAsync("two");
        Assert.Equal("one", test.Host.Commands.Find("contested")?.Owner);

        test.Backend.Disable("one");
        await test.UntilAsync("one", static status => status.State == ModuleState.Disabled, "disabled");

        Assert.Equal("two", test.Host.Commands.Find("contested")?.Owner);
    }
}
