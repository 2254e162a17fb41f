using MgrPlatform.Integration.Tests.Kit;
using MgrPlatform.TestKit;
using MgrPlatform.TestKit.Hosting;
using MgrPlatform.TestKit.Processes;

namespace MgrPlatform.Integration.Tests.Plugins;

[Trait("tier", "slow")]
public sealed class MonitorConnectionTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("mgrp-").FullName;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public async Task A_module_sees_an_outage_of_the_monitors_in_a_manager_and_in_a_sidecar()
    {
        var plugins = Path.Combine(_folder, "plugins");
        TestModuleHost.WriteFile(plugins, "beat", "plugin.json", """{"name": "beat", "language": "python", "sandbox": false}""");
        TestModuleHost.WriteFile(plugins, "beat", "module.py", $$"""
            import pathlib, threading
            from mgr_module import MgrModule

            class Module(MgrModule):
                stopped = threading.Event()

                def serve(self):
                    while not self.stopped.wait(0.1):
                        pathlib.Path("{{_folder}}", self.get_mgr_id()).write_text(str(self.have_mon_connection()))

                def shutdown(self):
                    self.stopped.set()
            """);
        await using var cluster = await InProcessCluster.StartAsync(
            options => options with { HasBundledModules = false, PluginPaths = [plugins] });
        await cluster.EnableAsync("beat");
        await using var sidecar = await DevPrompt.StartAsync(
            Mgrp.StartInfo(cluster.Folder, "sidecar", "--dir", "side", "--plugin-path", plugins, "-c", cluster.Dev.Directory.Conf), Token);
        await Mgrp.RunAsync(cluster.Folder, "ceph", "--dir", "side", "mgr", "module", "enable", "beat");
        await ExpectAsync("True True");

        await cluster.Dev.Monitors.StopAsync("mon.a", Token);
        await ExpectAsync("False False");

        await cluster.Dev.Monitors.StartAsync("mon.a", Token);
        await ExpectAsync("True True");
    }

    private Task<string> ExpectAsync(string states) => Eventually.SeeAsync(
        () => string.Join(' ', Directory.GetFiles(_folder).Select(File.ReadAllText)), seen => seen == states, states, Token);
}
