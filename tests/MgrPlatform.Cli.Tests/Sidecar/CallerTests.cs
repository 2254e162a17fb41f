using MgrPlatform.Cli.Tests.Packages;
using MgrPlatform.DevHost;
using MgrPlatform.TestKit;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Cli.Tests.Sidecar;

[Trait("tier", "slow")]
public sealed class CallerTests
{
    [Fact]
    public async Task The_action_log_of_a_sidecar_names_the_client_of_its_socket()
    {
        var token = TestContext.Current.CancellationToken;
        using var plugin = new PluginFolder(language: null);
        plugin.Write("module.py", """
            from mgr_module import CLIWriteCommand, MgrModule

            class Module(MgrModule):
                @CLIWriteCommand("hello")
                def hello(self):
                    return self.mon_command({"prefix": "osd set", "key": "noout"})
            """);
        var options = new DevOptions($"{plugin.Parent}/dev", null, 1, 0, [], "python3", "node", LogLevel.Information);
        await using var cluster = new LocalCluster(options with { HasBundledModules = false }, static (_, _) => { });
        await cluster.StartAsync(token);
        string[] start = ["sidecar", "--dir", $"{plugin.Parent}/side", "-c", cluster.Directory.Conf, "--plugin-path", plugin.Path];
        await using var sidecar = await DevPrompt.StartAsync(
            MgrpProgram.StartInfo(Path.Combine(AppContext.BaseDirectory, "mgrp.dll"), start), token);
        await RunAsync("mgr module enable hello");

        await RunAsync("hello");

        Assert.Matches(@"command 'hello' by admin socket pid=\d+ uid=\d+ +observed", (await RunAsync("module actions hello")).Output);

        Task<ToolRun> RunAsync(string line) => ToolRun.RunMgrpAsync(plugin.Parent, ["ceph", "--dir", "side", .. line.Split(' ')]);
    }
}
