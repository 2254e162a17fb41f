using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Text.Json;
using MgrPlatform.Interop.Tests.Clusters;
using MgrPlatform.Interop.Tests.Monitors;
using MgrPlatform.TestKit;
using MgrPlatform.TestKit.Ceph;
using MgrPlatform.TestKit.Hosting;

namespace MgrPlatform.Interop.Tests.Manager;

/// <summary>What Ceph's CLI shows when managers lack a plugin or an address, or a plugin requests too much.</summary>
public sealed class UnequalManagersTests
{
    private const string Module = """
        from mgr_module import CLIReadCommand, HandleCommandResult, MgrModule


        class Module(MgrModule):
            @CLIReadCommand('osd slow ls')
            def slow(self) -> HandleCommandResult:
                return HandleCommandResult(stdout='osd.3')

            @CLIReadCommand('health')
            def health(self) -> HandleCommandResult:
                return HandleCommandResult(stdout='all is well')

            @CLIReadCommand('osd slow keyring')
            def keyring(self) -> HandleCommandResult:
                return HandleCommandResult(stdout=self.get_ceph_option('keyring'))
        """;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    [Trait("matrix", "full")]
    public async Task Modules_that_one_manager_lacks_are_reported_in_health_and_command_errors()
    {
        ClusterFixture.Need(CephRelease.Pacific);
        await using var cluster = await MixedCluster.StartAsync(1);
        var plugins = Directory.CreateDirectory(Path.Combine(cluster.Folder, "with"));
        var folder = plugins.CreateSubdirectory("slowosds").FullName;
        await File.WriteAllTextAsync(Path.Combine(folder, "module.py"), Module, Token);
        const string Manifest = """{"name": "slowosds", "language": "python"}""";
        await File.WriteAllTextAsync(Path.Combine(folder, "plugin.json"), Manifest, Token);
        await cluster.AskAsync("mgr", "module", "enable", "slowosds", "--force");
        await cluster.AskAsync("config", "set", "mgr", "ms_bind_port_min", "26700");
        await cluster.AskAsync("config", "set", "mgr", "ms_bind_port_max", "26799");

        await UnboundManagersEndAsync(cluster, plugins.FullName);

        var first = await cluster.StartMgrpManagerAsync("x", plugins.FullName);
        var map = await cluster.UntilManagerAsync(static map => map.GetProperty("available").GetBoolean(), "x is available");
        Assert.InRange(PortOf(map), 26700, 26799);
        Assert.Equal("osd.3", (await cluster.AskAsync("osd", "slow", "ls")).Trim());
        Assert.Equal(Path.Combine(cluster.Folder, "ours.x", "keyring"), (await cluster.AskAsync("osd", "slow", "keyring")).Trim());
        Assert.StartsWith("HEALTH_", await cluster.AskAsync("health"), StringComparison.Ordinal);
        Assert.Contains(
            "'health' is a built-in cluster command", await cluster.AskAsync("module", "ls"), StringComparison.Ordinal);

        await cluster.StartMgrpManagerAsync("y", Directory.CreateDirectory(Path.Combine(cluster.Folder, "without")).FullName);
        await cluster.UntilManagerAsync(static map => map.GetProperty("standbys").GetArrayLength() == 1, "y stands by");
        first.Kill();
        await cluster.UntilManagerAsync(
            static map => map.GetProperty("active_name").GetString() == "y" && map.GetProperty("available").GetBoolean(), "y took over");

        await cluster.UntilAsync(
            static health => health.Contains(
                "Module 'slowosds' is enabled, but the active manager mgr.y does not have it", StringComparison.Ordinal),
            "health names the module and where it is missing", "health", "detail");
        Assert.Matches(
            "MGR_CEPH_MODULES_MISSING: mgr.y is running without Ceph's modules balancer, crash.*\n"
                + ".*install the package ceph-mgr-modules-core",
            await cluster.AskAsync("health", "detail"));
        var reply = await cluster.CephAsync(["osd", "slow", "ls"]);
        Assert.Equal(95, reply.ExitCode);
        Assert.Contains(
            "no module on mgr.y has the command 'osd slow ls'. Enabled but missing: slowosds.",
            reply.Everything,
            StringComparison.Ordinal);
    }

    /// <summary>Copying a new version over the installed one overwrites its files in place.</summary>
    [Fact]
    public async Task A_monitor_maps_a_private_copy_of_the_SQLite_library()
    {
        ClusterFixture.Need(CephRelease.Pacific);
        await using var cluster = await MixedCluster.StartAsync(1);

        var mapped = cluster.FilesMappedBy("a").Where(static file => file.Contains("e_sqlite3.so", StringComparison.Ordinal)).ToList();

        Assert.NotEmpty(mapped);
        Assert.All(mapped, static file => Assert.EndsWith("libe_sqlite3.so (deleted)", file, StringComparison.Ordinal));
    }

    /// <summary>An address that is not there (one of those kept for documentation), and a port that is taken: by this test.</summary>
    private static async Task UnboundManagersEndAsync(RealCluster cluster, string plugins)
    {
        using var taken = new TcpListener(IPAddress.Loopback, 0);
        taken.Start();
        foreach (var (address, reason) in new[]
        {
            ("203.0.113.5", "the manager cannot listen on 203.0.113.5:26700"),
            (taken.LocalEndpoint.ToString()!, $"cannot listen on {taken.LocalEndpoint}: address already in use"),
        })
        {
            var process = await cluster.StartMgrpManagerAsync("z", plugins, "--address", address);
            await process.WaitForExitAsync(Token).WaitAsync(TimeSpan.FromMinutes(2), Token);

            Assert.Equal(1, process.ExitCode);
            await Eventually.SeeAsync(
                () => cluster.Log, log => log.Contains($"mgr.z: mgrp: {reason}", StringComparison.Ordinal), reason, Token);
        }

        Assert.Equal("", (await cluster.AskJsonAsync("mgr", "dump")).GetProperty("active_name").GetString());
        Assert.DoesNotContain("Unhandled", cluster.Log, StringComparison.Ordinal);
    }

    private static int PortOf(JsonElement map) => int.Parse(
        map.GetProperty("active_addr").GetString()!.Split('/')[0].Split(':')[^1], CultureInfo.InvariantCulture);
}
