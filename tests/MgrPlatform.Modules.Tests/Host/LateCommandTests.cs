using MgrPlatform.Commands;
using MgrPlatform.TestKit.Hosting;

namespace MgrPlatform.Modules.Tests.Host;

/// <summary>A command that passes its deadline costs its caller the answer, and its module nothing.</summary>
public sealed class LateCommandTests
{
    private const string Python =
        """
        import os
        import time

        from mgr_module import CLIReadCommand, HandleCommandResult, MgrModule


        class Module(MgrModule):
            @CLIReadCommand('late wait')
            def wait(self, path: str) -> HandleCommandResult:
                while not os.path.exists(path):
                    time.sleep(0.01)
                return HandleCommandResult(stdout='at last')

            @CLIReadCommand('late next')
            def next(self) -> HandleCommandResult:
                return HandleCommandResult(stdout='next')
        """;

    private const string JavaScript =
        """
        const { defineModule } = require('mgrp');

        module.exports = defineModule({
          commands: {
            'late wait name=path,type=CephString': {
              desc: 'Until it is given up',
              handler: (args, mgr, call) => new Promise((resolve) => call.signal.addEventListener('abort', () => resolve('given up'))),
            },
            'late next': { desc: 'At once', handler: () => 'next' },
          },
        });
        """;

    [Theory]
    [InlineData("python", "module.py", Python)]
    [InlineData("javascript", "index.js", JavaScript)]
    public async Task The_command_after_a_timed_out_one_is_handled_without_a_restart(string language, string file, string code)
    {
        await using var test = await TestModuleHost.StartAsync(
            (plugins, backend) =>
            {
                TestModuleHost.WriteFile(plugins, "late", file, code);
                TestModuleHost.WriteFile(
                    plugins,
                    "late",
                    "plugin.json",
                    $$"""{"name": "late", "language": "{{language}}", "limits": { "command_deadline_s": 0.5, "concurrency": 1 } }""");
                backend.Enable("late");
            },
            static options => options with { StuckGrace = TimeSpan.FromMinutes(10) });
        await test.UntilRunningAsync("late");
        var go = Path.Combine(test.Folder, "go");

        Assert.Equal(-Errno.TimedOut, (await test.CallAsync("late wait", ("path", go))).Code);
        await test.Backend.SetOptionAsync("mgr/late/command_deadline_s", "0", CancellationToken.None); // An operator's: none.
        var next = test.CallAsync("late next");
        await File.WriteAllTextAsync(go, "", TestContext.Current.CancellationToken);

        Assert.Equal("next", (await next).OutputText);
        Assert.Equal((1, 0), (test.Module("late").Runs, test.Module("late").Restarts));
    }
}
