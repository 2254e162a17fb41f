using MgrPlatform.Modules.Control.Lifecycle.Agents;
using MgrPlatform.Modules.Control.Lifecycle.Machine;
using MgrPlatform.TestKit;
using MgrPlatform.TestKit.Hosting;

namespace MgrPlatform.Modules.Tests.Host;

/// <summary>A module's status, read in the middle of a change.</summary>
public sealed class StatusTests
{
    private const int CommandRefused = 4010;

    [Fact]
    public async Task A_state_is_never_reported_with_the_reason_of_the_next_state()
    {
        // A command is refused, and that is logged, while the run that follows a failure takes charge.
        const string Module = """
            import os
            from mgr_module import MgrModule
            class Module(MgrModule):
                COMMANDS = [{"cmd": "hello name=x,type=CephFoo"}]
                def __init__(self, *args, **kwargs):
                    super().__init__(*args, **kwargs)
                    if self.get_store("failed") is None:
                        self.set_store("failed", "once")
                        os._exit(7)
            """;
        using var log = new CallbackLogger();
        await using var test = await TestModuleHost.StartAsync(
            static (plugins, _) =>
            {
                TestModuleHost.WriteFile(plugins, "hello", "module.py", Module);
                TestModuleHost.WriteFile(
                    plugins, "hello", "plugin.json", """{"name": "hello", "language": "python", "capabilities": {"store": ["*"]}}""");
            },
            loggers: log);
        var seen = new TaskCompletionSource<ModuleStatus>(TaskCreationOptions.RunContinuationsAsynchronously);
        log.Logged = (logged, _) =>
        {
            if (logged.Id == CommandRefused)
            {
                seen.TrySetResult(test.Module("hello"));
            }
        };

        test.Backend.Enable("hello");

        var status = await seen.Task.WaitAsync(Eventually.Limit, TestContext.Current.CancellationToken);
        Assert.Equal(ModuleState.Starting, status.State);
        Assert.NotEmpty(status.Reason);
        Assert.Equal(status.RestartReason, status.Reason);
    }

    [Fact]
    public async Task A_failed_reload_is_shown_only_after_it_is_logged()
    {
        using var log = new CallbackLogger();
        await using var test = await TestModuleHost.StartAsync(
            static (plugins, backend) =>
            {
                TestModules.Copy("greeter_py", plugins);
                backend.Enable("greeter_py");
            },
            static options => options with { ScanInterval = TimeSpan.Zero },
            log);
        await test.UntilRunningAsync("greeter_py");
        string? shownWhileLogging = null;
        log.Logged = (_, line) =>
        {
            if (line.Contains("the old code still runs", StringComparison.Ordinal))
            {
                shownWhileLogging = test.Module("greeter_py").ReloadProblem;
            }
        };

        test.WriteFile("greeter_py", "module.py", "raise ValueError('no good')");
        var problem = await test.Host.ReloadAsync("greeter_py", TestContext.Current.CancellationToken);

        Assert.Contains("no good", problem, StringComparison.Ordinal);
        Assert.Equal(("", problem), (shownWhileLogging, test.Module("greeter_py").ReloadProblem));
    }
}
