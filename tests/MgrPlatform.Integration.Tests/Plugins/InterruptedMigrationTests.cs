using MgrPlatform.Integration.Tests.Kit;
using MgrPlatform.TestKit;
using MgrPlatform.TestKit.Hosting;
using MgrPlatform.TestKit.Processes;

namespace MgrPlatform.Integration.Tests.Plugins;

/// <summary>The step waits between its two writes until the test creates the file <c>go</c> or <c>crash</c>.</summary>
[Trait("tier", "slow")]
[Trait("matrix", "full")]
public sealed class InterruptedMigrationTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("mgrp-").FullName;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private string Plugins => Path.Combine(_folder, "plugins");

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Theory]
    [InlineData("crash", false)]
    [InlineData("reload", false)]
    [InlineData("outage", false)]
    [InlineData("failover", false)]
    [InlineData("crash", true)]
    [InlineData("reload", true)]
    [InlineData("outage", true)]
    [InlineData("restart", true)]
    public async Task No_command_sees_the_data_of_an_interrupted_step(string fault, bool isSidecar)
    {
        WritePlugin();
        await using var cluster = await InProcessCluster.StartAsync(
            options => options with { HasBundledModules = false, PluginPaths = [Plugins], Managers = fault == "failover" ? 2 : 1 });
        var sidecar = isSidecar ? await StartSidecarAsync(cluster) : null;
        try
        {
            var enable = CephAsync("mgr module enable keeper --force");
            await UntilAttemptsAsync("1");
            var reload = Task.CompletedTask;
            switch (fault)
            {
                case "crash":
                    Touch("crash");
                    await UntilAttemptsAsync("11");
                    break;
                case "failover":
                    await cluster.AskAsync("mgr fail");
                    await UntilAttemptsAsync("11");
                    break;
                case "restart":
                    await sidecar!.DisposeAsync();
                    sidecar = null;
                    var restart = StartSidecarAsync(cluster);
                    await UntilAttemptsAsync("11");
                    Touch("go");
                    sidecar = await restart;
                    break;
                case "reload":
                    File.Delete(Path.Combine(_folder, "loaded"));
                    reload = CephAsync("module reload keeper");
                    await UntilFileAsync("loaded");
                    break;
                default:
                    await cluster.Dev.Monitors.StopAsync("mon.a", Token);
                    Touch("go");
                    await UntilFileAsync("writing");
                    await cluster.Dev.Monitors.StartAsync("mon.a", Token);
                    break;
            }

            Touch("go");
            var first = await Eventually.SeeAsync(() => CephAsync("seen"), static run => run.ExitCode == 0, "a reply", Token);

            Assert.Equal("whole", first.Output.Trim());
            Assert.Matches("Stored data: +version 2\n", (await CephAsync("module info keeper --format plain")).Output);
            await Task.WhenAll(enable, reload);
        }
        finally
        {
            await (sidecar?.DisposeAsync() ?? ValueTask.CompletedTask);
        }

        Task<ToolRun> CephAsync(string words) => cluster.MgrpCephAsync((isSidecar ? $"--dir side {words}" : words).Split(' '));
    }

    private Task<DevPrompt> StartSidecarAsync(InProcessCluster cluster) => DevPrompt.StartAsync(
        Mgrp.StartInfo(cluster.Folder, "sidecar", "--dir", "side", "--plugin-path", Plugins, "-c", cluster.Dev.Directory.Conf), Token);

    private void Touch(string name) => File.WriteAllText(Path.Combine(_folder, name), "");

    private Task<bool> UntilFileAsync(string name) =>
        Eventually.SeeAsync(() => File.Exists(Path.Combine(_folder, name)), static exists => exists, name, Token);

    /// <param name="versions">The <c>from_version</c> of each attempt so far.</param>
    private Task<string> UntilAttemptsAsync(string versions) =>
        Eventually.SeeAsync(() => File.ReadAllText(Path.Combine(_folder, "attempts")), seen => seen == versions, versions, Token);

    private void WritePlugin()
    {
        Touch("attempts");
        TestModuleHost.WriteFile(Plugins, "keeper", "plugin.json", """
            {"name": "keeper", "language": "python", "sandbox": false, "store_version": 2, "capabilities": {"store": ["*"]}}
            """);
        TestModuleHost.WriteFile(Plugins, "keeper", "module.py", $"""
            import os, pathlib, time
            from mgr_module import CLIReadCommand, MgrModule
            folder = pathlib.Path("{_folder}")

            class Module(MgrModule):
                def __init__(self, *args):
                    super().__init__(*args)
                    self.seen = self.get_store("data", "old")
                    (folder / "loaded").touch()

                def migrate_store(self, from_version):
                    self.set_store("data", "half")
                    with open(folder / "attempts", "a") as attempts:
                        attempts.write(str(from_version))
                    while not (folder / "go").exists():
                        if (folder / "crash").exists():
                            (folder / "crash").unlink()
                            os._exit(3)
                        time.sleep(0.01)
                    (folder / "writing").touch()
                    self.set_store("data", "whole")

                @CLIReadCommand("seen")
                def show(self):
                    return 0, self.seen, ""
            """);
    }
}
