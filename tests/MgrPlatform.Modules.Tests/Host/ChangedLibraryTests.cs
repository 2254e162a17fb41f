using MgrPlatform.Modules.Control.Lifecycle.Machine;
using MgrPlatform.TestKit.Hosting;

namespace MgrPlatform.Modules.Tests.Host;

[Trait("tier", "slow")]
public sealed class ChangedLibraryTests
{
    private const string Python = """
        import word
        from mgr_module import CLIReadCommand, MgrModule

        class Module(MgrModule):
            @CLIReadCommand('speaker')
            def speak(self):
                return 0, word.TEXT, ''
        """;

    private const string JavaScript = """
        const word = require('word');
        module.exports = require('mgrp').defineModule({ commands: { speaker: { desc: 'Speak', perm: 'r', handler: () => word } } });
        """;

    [Theory]
    [InlineData("python", ModuleState.Running)]
    [InlineData("python", ModuleState.Failed)]
    [InlineData("javascript", ModuleState.Running)]
    [InlineData("javascript", ModuleState.Failed)]
    public async Task A_module_gets_a_library_that_is_installed_after_its_load(string language, ModuleState state)
    {
        await using var test = await TestModuleHost.StartAsync((plugins, backend) =>
        {
            TestModuleHost.WriteFile(plugins, "speaker", "plugin.json", $$"""{"name": "speaker", "language": "{{language}}"}""");
            TestModuleHost.WriteFile(plugins, "speaker", "module.py", Python);
            TestModuleHost.WriteFile(plugins, "speaker", "index.js", JavaScript);
            if (state == ModuleState.Running)
            {
                Install(plugins, "old");
            }

            backend.Enable("speaker");
        });
        await test.UntilAsync("speaker", status => status.State == state, $"{state}");

        Install(test.Plugins, "new");

        await test.UntilAsync("speaker", static status => status is { State: ModuleState.Running, CurrentRun: > 1 }, "loaded again");
        Assert.Equal("new", (await test.CallAsync("speaker")).OutputText.Trim());
    }

    private static void Install(string plugins, string word)
    {
        TestModuleHost.WriteFile(plugins, "speaker", "site-packages/word.py", $"TEXT = '{word}'");
        TestModuleHost.WriteFile(plugins, "speaker", "node_modules/word/index.js", $"module.exports = '{word}';");
    }
}
