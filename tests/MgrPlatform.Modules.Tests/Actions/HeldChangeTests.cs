using MgrPlatform.Commands;
using MgrPlatform.TestKit.Hosting;

namespace MgrPlatform.Modules.Tests.Actions;

/// <summary>What a module learns of a change that observe mode holds back, and what the switch to act mode reports.</summary>
public sealed class HeldChangeTests
{
    private const string Code = """
        from mgr_module import CLIWriteCommand, MgrModule
        class Module(MgrModule):
            @CLIWriteCommand('change')
            def change(self): return self.mon_command({'prefix': 'osd set', 'key': 'noout'})
            @CLIWriteCommand('remember')
            def remember(self):
                self.set_store('state', 'applied')
                return 0, '', ''
        """;

    private const string HeldEarlier = """
        {"format":1,"actions":[{"number":1,"time":"2026-01-01T00:00:00+00:00","trigger":"serve","command":"osd set key=noout",
        "result":"observed","code":0,"message":""}]}
        """;

    [Theory]
    [InlineData("succeed", "change remember", true)]
    [InlineData("succeed", "remember change", false)]
    [InlineData("succeed", "remember", false)]
    [InlineData("fail", "change remember", false)]
    public async Task The_switch_warns_once_of_data_that_was_stored_after_a_pretended_success(string field, string commands, bool warns)
    {
        await using var test = await StartAsync(field, actions: null);
        foreach (var command in commands.Split(' '))
        {
            var result = await test.CallAsync(command);
            Assert.Equal(field == "succeed" || command == "remember", result.IsSuccess);
        }

        var first = await SwitchAsync(test, "act");
        await SwitchAsync(test, "observe");
        var second = await SwitchAsync(test, "act");

        Assert.True(first.IsSuccess, first.Status);
        Assert.Equal(warns, first.Status.StartsWith("warning: module 'flag' stored data after a change", StringComparison.Ordinal));
        Assert.Empty(second.Status);
    }

    [Theory]
    [InlineData("succeed", true, true)]
    [InlineData("succeed", false, false)]
    [InlineData("fail", true, false)]
    public async Task After_a_failover_the_switch_warns_if_the_module_has_any_data(string field, bool hasData, bool warns)
    {
        await using var test = await StartAsync(field, HeldEarlier);
        test.Backend.SetStore(["mgr/flag/state"], hasData ? "applied" : null);

        var result = await SwitchAsync(test, "act");

        Assert.Equal(warns, result.Status.Contains("may have stored data", StringComparison.Ordinal));
    }

    private static Task<CommandResult> SwitchAsync(TestModuleHost test, string mode) =>
        test.CallAsync("module mode", ("module", "flag"), ("mode", mode));

    private static async Task<TestModuleHost> StartAsync(string field, string? actions)
    {
        var manifest = $$"""
            {"name": "flag", "language": "python", "held_changes": "{{field}}", "capabilities": {"store": ["*"], "commands": ["osd set"]} }
            """;
        var test = await TestModuleHost.StartAsync((plugins, backend) =>
        {
            TestModuleHost.WriteFile(plugins, "flag", "module.py", Code);
            TestModuleHost.WriteFile(plugins, "flag", "plugin.json", manifest);
            backend.SetStore(["mgr/.modes/flag"], "observe");
            backend.SetStore(["mgr/.actions/flag/0"], actions);
            backend.Enable("flag");
        });
        await test.UntilRunningAsync("flag");
        return test;
    }
}
