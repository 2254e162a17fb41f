using MgrPlatform.Modules.Runs.Secrets;
using MgrPlatform.TestKit.Hosting;

namespace MgrPlatform.Modules.Tests.Secrets;

/// <summary>A module that loads has not declared its options to the host yet.</summary>
public sealed class SecretWhileLoadingTests
{
    private const string Python = """
        from mgr_module import MgrModule, Option
        class Module(MgrModule):
            MODULE_OPTIONS = [Option("pin", secret=True), Option("color")]
            def __init__(self, *args, **kwargs):
                super().__init__(*args, **kwargs)
                self.set_module_option("pin", "made-up")
                self.set_module_option("color", "red")
        """;

    private const string JavaScript = """
        module.exports = require('mgrp').defineModule({
          options: { pin: { type: 'str', secret: true }, color: { type: 'str' } },
          async load(mgr) {
            await mgr.setOption('pin', 'made-up');
            await mgr.setOption('color', 'red');
          },
        });
        """;

    [Theory]
    [InlineData("python", "module.py", Python)]
    [InlineData("javascript", "index.js", JavaScript)]
    public async Task A_secret_that_it_sets_stays_out_of_the_configuration_database(string language, string file, string code)
    {
        await using var test = await TestModuleHost.StartAsync((plugins, backend) =>
        {
            TestModuleHost.WriteFile(plugins, "m", file, code);
            TestModuleHost.WriteFile(plugins, "m", "plugin.json", $$"""{"name": "m", "language": "{{language}}"}""");
            backend.Enable("m");
        });
        await test.UntilRunningAsync("m");

        Assert.Equal(["mgr/m/color"], test.Backend.Options.Keys);
        Assert.Equal("made-up", new ModuleSecrets(test.Backend).Find("m", "pin")?.Value);
    }
}
