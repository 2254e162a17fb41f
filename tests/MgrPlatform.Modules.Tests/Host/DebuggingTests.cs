using System.Diagnostics;
using MgrPlatform.Modules.Data.Backend;
using MgrPlatform.TestKit;
using MgrPlatform.TestKit.Hosting;

namespace MgrPlatform.Modules.Tests.Host;

public sealed class DebuggingTests
{
    private const string Source = """
        import threading
        from mgr_module import CLIReadCommand, MgrModule
        class Module(MgrModule):
            MODULE_OPTIONS = [{'name': 'log_to_cluster', 'type': 'bool', 'default': True}]
            @CLIReadCommand('NAME stop')
            def stop(self):
                breakpoint()
                return 0, 'went on', ''
            @CLIReadCommand('NAME hang')
            def hang(self):
                threading.Event().wait()
            @CLIReadCommand('NAME say')
            def say(self):
                self.log.warning('said')
                return 0, '', ''
        """;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_module_paused_in_a_debugger_is_not_killed_by_the_watchdog()
    {
        await using var test = await StartAsync(1, "mine", "clock");
        var line = (await test.CallAsync("module attach", ("module", "mine"))).OutputText;
        using var debugger = Process.Start(
            new ProcessStartInfo("sh", ["-c", line]) { RedirectStandardInput = true, RedirectStandardOutput = true })!;
        await test.UntilAsync("mine", static status => status.CurrentRun == 2, "attached");

        var stopped = test.CallAsync("mine stop");
        Assert.Contains("module.py(", await debugger.StandardOutput.ReadLineAsync(Token), StringComparison.Ordinal);
        Assert.Contains("mgr/clock/command_deadline", (await test.CallAsync("clock hang")).Status, StringComparison.Ordinal);
        await test.UntilAsync("clock", static status => status.Restarts > 0, "killed");
        await debugger.StandardInput.WriteLineAsync("continue");

        Assert.Equal("went on\n", (await stopped).OutputText);
    }

    [Fact]
    public async Task A_module_like_cephadm_logs_to_its_own_channel_by_default()
    {
        await using var test = await StartAsync(30, "mine");

        await test.CallAsync("mine say");

        var expected = new ClusterLogEntry("mine", "warning", "said", Module: "mine");
        await Eventually.SeeAsync(test.Backend.ClusterLog.ToArray, log => log.Contains(expected), "logged", Token);
    }

    private static async Task<TestModuleHost> StartAsync(int deadline, params string[] names)
    {
        var test = await TestModuleHost.StartAsync(
            (plugins, backend) =>
            {
                foreach (var name in names)
                {
                    TestModuleHost.WriteFile(plugins, name, "module.py", Source.Replace("NAME", name, StringComparison.Ordinal));
                    TestModuleHost.WriteFile(plugins, name, "__init__.py", "from .module import Module");
                    backend.SetOptionAsync($"mgr/{name}/command_deadline_s", $"{deadline}", Token);
                }

                backend.Enable(names);
            },
            static options => options with { StuckGrace = TimeSpan.FromSeconds(1) });
        await Task.WhenAll(names.Select(test.UntilRunningAsync));
        return test;
    }
}
