using MgrPlatform.Cli.Sidecar;
using MgrPlatform.DevHost;
using MgrPlatform.TestKit.Hosting;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Cli.Tests.Sidecar;

[Trait("tier", "gate")]
public sealed class ClusterOptionTests : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("mgrp-");

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public void Dispose() => _folder.Delete(recursive: true);

    [Fact]
    public async Task A_module_starts_with_the_values_of_the_active_manager_unless_the_command_line_has_others()
    {
        TestModuleHost.WriteFile(_folder.FullName, "probe", "plugin.json", """
            {"name": "probe", "version": "1.0.0", "language": "python", "sandbox": {}}
            """);
        TestModuleHost.WriteFile(_folder.FullName, "probe", "module.py", $$"""
            from mgr_module import CLIReadCommand, MgrModule, Option

            class Module(MgrModule):
                MODULE_OPTIONS = [Option(name, default="default") for name in "abcd"]

                def __init__(self, *args, **kwargs):
                    super().__init__(*args, **kwargs)
                    self.values = [self.get_localized_module_option(name) for name in "abcd"]

                @CLIReadCommand("probe")
                def probe(self):
                    try:
                        open("{{_folder.FullName}}/.mgrp/ceph.conf").close()
                        return 0, " ".join([*self.values, "unconfined"]), ""
                    except OSError:
                        return 0, " ".join([*self.values, "confined"]), ""
            """);
        var options = new DevOptions(Path.Combine(_folder.FullName, ".mgrp"), null, 1, null, [], "python3", "node", LogLevel.Information);
        await using var cluster = new LocalCluster(options with { HasBundledModules = false }, static (_, _) => { });
        await cluster.StartAsync(Token);
        var sandbox = (await RunAsync()).Split(' ')[^1]; // It depends on the kernel.
        (string Who, string Name, string Value)[] settings =
        [
            ("global", "a", "global"), ("mgr", "a", "all"), ("mgr", "b", "all"), ("mgr.x", "b", "active"), ("mgr", "x/c", "localized"),
            ("mgr.y", "d", "standby"), ("mgr", "y/d", "standby"), ("mgr", "sandbox", "off"),
        ];
        foreach (var (who, name, value) in settings)
        {
            await cluster.Admin.AskAsync(
                $$"""{"prefix":"config set","who":"{{who}}","name":"mgr/probe/{{name}}","value":"{{value}}","force":true}""", Token);
        }

        Assert.Equal($"all active localized default {sandbox}", await RunAsync());
        Assert.Equal($"1 active 3 default {sandbox}", await RunAsync("--option", "a=1", "--option", "c=3"));

        await using var client = await ClusterConnector.ConnectAsync(["-c", cluster.Directory.Conf], TimeSpan.FromMinutes(1), Token);
        await cluster.Monitors.StopAsync("mon.a", Token);
        var error = await Assert.ThrowsAsync<CommandLineException>(() => ClusterOptions.ReadAsync(client, isRequired: true, Token));
        Assert.StartsWith("cannot read the cluster's options", error.Message, StringComparison.Ordinal);
    }

    private async Task<string> RunAsync(params string[] options)
    {
        var run = await ToolRun.RunMgrpAsync(_folder.FullName, ["run", "--module", "probe", .. options, "probe"]);
        Assert.True(run.ExitCode == 0, run.Everything);
        return run.Output.Trim();
    }
}
