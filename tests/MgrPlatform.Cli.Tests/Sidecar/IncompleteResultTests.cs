using MgrPlatform.DevHost;
using MgrPlatform.TestKit;
using MgrPlatform.TestKit.Hosting;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Cli.Tests.Sidecar;

[Trait("tier", "gate")]
public sealed class IncompleteResultTests
{
    [Theory]
    [InlineData("osd out $ID", "", 125)]
    [InlineData("osd out $ID", "--fail-on=unsafe", 0)]
    [InlineData("osd set noscrub", "", 0)]
    public async Task An_incomplete_preview_fails_by_default(string change, string option, int code)
    {
        string[] arguments = ["run", "--from", SampleSnapshot.Path, "preview", change, option];

        var run = await ToolRun.RunMgrpAsync(Path.GetTempPath(), [.. arguments.Where(static word => word.Length > 0)]);

        Assert.True(run.ExitCode == code, run.Everything);
    }

    [Fact]
    [Trait("matrix", "full")]
    public async Task A_check_fails_in_a_sidecar_that_has_lost_the_monitors()
    {
        var token = TestContext.Current.CancellationToken;
        using var plugin = new Packages.PluginFolder(language: null);
        plugin.Write("module.py", """
            import mgrp
            from mgr_module import CLIReadCommand, MgrModule

            class Module(MgrModule):
                @CLIReadCommand("hello")
                def hello(self, fail_on: str = ""):
                    return mgrp.Findings([], fail_on=fail_on or None)
            """);
        var options = new DevOptions($"{plugin.Parent}/dev", null, 1, 0, [], "python3", "node", LogLevel.Information);
        await using var cluster = new LocalCluster(options with { HasBundledModules = false }, static (_, _) => { });
        await cluster.StartAsync(token);
        string[] start = ["sidecar", "--dir", $"{plugin.Parent}/side", "-c", cluster.Directory.Conf, "--plugin-path", plugin.Path];
        await using var sidecar = await DevPrompt.StartAsync(
            MgrpProgram.StartInfo(Path.Combine(AppContext.BaseDirectory, "mgrp.dll"), start), token);
        await RunAsync("mgr module enable hello");
        Assert.Equal(0, (await RunAsync("hello --fail-on critical")).ExitCode);

        await cluster.Monitors.StopAsync("mon.a", token);
        await Eventually.SeeAsync(
            () => RunAsync("hello"),
            static run => run.ExitCode == 0 && run.Error.Contains("out of date", StringComparison.Ordinal),
            "a report has a warning",
            token);

        Assert.Matches("(?s)^exit code 125\n.*the result is incomplete", (await RunAsync("hello --fail-on critical")).Everything);

        Task<ToolRun> RunAsync(string line) => ToolRun.RunMgrpAsync(plugin.Parent, ["ceph", "--dir", "side", .. line.Split(' ')]);
    }
}
