using MgrPlatform.Linux;
using MgrPlatform.TestKit.Hosting;

namespace MgrPlatform.Modules.Tests.Host;

/// <summary>A runner's exit and the end of its connection, when one of them is late. Both tests wait for real timeouts.</summary>
[Trait("matrix", "full")]
public sealed class LateExitTests
{
    private const int SignalContinue = 18;
    private const int SignalStop = 19;

    private const string Code = """
        import os, time
        from mgr_module import CLIWriteCommand, MgrModule
        class Module(MgrModule):
            @CLIWriteCommand('leave')
            def leave(self, fork: bool = False):
                if fork and os.fork() == 0:
                    time.sleep(600)
                os._exit(3)
        """;

    [Fact]
    public async Task The_exit_code_is_reported_although_the_fork_server_is_late_with_it()
    {
        await using var test = await StartAsync();
        var parent = ProcessTable.Stat(test.Module("leaver").ProcessId!.Value)!.Value.Parent;
        Assert.NotEqual(Environment.ProcessId, parent);

        Posix.Signal(parent, SignalStop);
        try
        {
            Assert.False((await test.CallAsync("leave")).IsSuccess); // It returns when it has waited 3 s for the reason.
        }
        finally
        {
            Posix.Signal(parent, SignalContinue);
        }

        await AssertRestartedAsync(test);
    }

    [Fact]
    public async Task A_grandchild_that_keeps_the_connection_open_does_not_hold_up_the_restart()
    {
        await using var test = await StartAsync();

        Assert.False((await test.CallAsync("leave", ("fork", true))).IsSuccess);

        await AssertRestartedAsync(test);
    }

    private static async Task AssertRestartedAsync(TestModuleHost test)
    {
        var status = await test.UntilAsync("leaver", static status => status.Restarts > 0, "restarted");
        Assert.Contains("exited with code 3", status.RestartReason, StringComparison.Ordinal);
    }

    private static async Task<TestModuleHost> StartAsync()
    {
        var test = await TestModuleHost.StartAsync(static (plugins, backend) =>
        {
            TestModuleHost.WriteFile(plugins, "leaver", "module.py", Code);
            backend.Enable("leaver");
        });
        await test.UntilRunningAsync("leaver");
        return test;
    }
}
