using MgrPlatform.Modules.Lifecycle;
using MgrPlatform.TestKit;
using MgrPlatform.TestKit.Hosting;

namespace MgrPlatform.Modules.Tests.Host;

/// <summary>A module's status, read in the middle of a change.</summary>
public sealed class StatusTests
{
    private const int CommandRefused = 4010;

    [Fact]
    public async Task A_state_is_never_told_with_the_reason_of_the_next_one()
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
}
