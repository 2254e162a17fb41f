using MgrPlatform.Modules.Control.Lifecycle.Machine;
using MgrPlatform.TestKit;
using MgrPlatform.TestKit.Hosting;

namespace MgrPlatform.Modules.Tests.Host;

public sealed class RemoteToStartingModuleTests
{
    // The backend finishes loading only after the caller has begun its call.
    private const string Front = """
        import threading
        from mgr_module import CLIReadCommand, MgrModule
        from mgrp_runtime import host

        host._REMOTE_PATIENCE = -1  # The SDK's own retries would hide a host that does not wait.

        class Module(MgrModule):
            @CLIReadCommand('ask')
            def ask(self):
                threading.Timer(0.2, lambda: open('MARKER', 'w').close()).start()
                return 0, self.remote('backend', 'answer'), ''
        """;

    private const string Backend = """
        import os
        import time
        from mgr_module import MgrModule

        while not os.path.exists('MARKER'):
            time.sleep(0.01)
        LAST_STEP

        class Module(MgrModule):
            def answer(self):
                return 'the answer'
        """;

    [Theory]
    [InlineData("pass", "the answer")]
    [InlineData("import missing_library", "module 'backend' has failed")]
    public async Task A_remote_call_waits_until_the_called_module_has_started_or_failed(string lastStep, string expected)
    {
        await using var test = await TestModuleHost.StartAsync((plugins, backend) =>
        {
            string Fill(string code) => code
                .Replace("MARKER", Path.Combine(plugins, "..", "called"), StringComparison.Ordinal)
                .Replace("LAST_STEP", lastStep, StringComparison.Ordinal);
            TestModuleHost.WriteFile(plugins, "front", "module.py", Fill(Front));
            TestModuleHost.WriteFile(plugins, "backend", "module.py", Fill(Backend));
            backend.Enable("front");
        });
        await test.UntilRunningAsync("front");
        Assert.Equal(ModuleState.Disabled, test.Module("backend").State);

        test.Backend.Enable("backend");
        var result = await test.CallAsync("ask").WaitAsync(Eventually.Limit, TestContext.Current.CancellationToken);

        Assert.Contains(expected, result.OutputText + result.Status, StringComparison.Ordinal);
    }
}
