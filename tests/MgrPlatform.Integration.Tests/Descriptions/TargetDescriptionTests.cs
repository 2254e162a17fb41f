using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using MgrPlatform.Client;
using MgrPlatform.Client.Configuration;
using MgrPlatform.Commands;
using MgrPlatform.Manager.Hosting;
using MgrPlatform.Manager.Settings;
using MgrPlatform.Manager.Sidecar;
using MgrPlatform.Modules.Data.Settings;
using MgrPlatform.TestKit;
using MgrPlatform.TestKit.Hosting;
using MgrPlatform.Wire.Primitives;
using Microsoft.Extensions.Logging.Abstractions;

namespace MgrPlatform.Integration.Tests.Descriptions;

/// <summary>A module in a real manager or sidecar sends commands to mock daemons of releases that mgrp does not know.</summary>
public sealed class TargetDescriptionTests : IAsyncLifetime
{
    private const string Evict = "client evict name=filters,type=CephString,n=N";

    private const string Manifest = """
        {"name": "relay", "version": "1.0.0", "language": "python",
         "capabilities": {"commands": ["osd pool set", "client evict"], "documents": ["mon_status"]}}
        """;

    private const string Source = """
        import json
        from mgr_module import CLIWriteCommand, MgrModule
        from mgrp import send_line

        class Module(MgrModule):
            @CLIWriteCommand("relay set")
            def set(self, text: str):
                return self.mon_command({"prefix": "osd pool set", "pool": "a", "var": text, "val": True})

            @CLIWriteCommand("relay evict")
            def evict(self, text: str):
                mds, arguments = text.split(" ", 1)
                return self.tell_command("mds", mds, {"prefix": "client evict", **json.loads(arguments)})

            @CLIWriteCommand("relay line")
            def line(self, text: str):
                return send_line(text)

            @CLIWriteCommand("relay state")
            def state(self):
                return 0, f"connected={self.have_mon_connection()} {self.get('mon_status')}", ""
        """;

    private readonly string _folder = Directory.CreateTempSubdirectory("mgrp-").FullName;
    private readonly MockMonitor _monitor = new("relay") { Signatures = [PoolSet("supports_omap")] };
    private readonly Stack<IAsyncDisposable> _parts = new();
    private Func<CommandRequest, CancellationToken, Task<CommandResult>> _execute = null!;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private string Plugins => Path.Combine(_folder, "plugins");

    private string Conf => Path.Combine(_folder, "ceph.conf");

    public async ValueTask InitializeAsync()
    {
        TestModuleHost.WriteFile(Plugins, "relay", "plugin.json", Manifest);
        TestModuleHost.WriteFile(Plugins, "relay", "module.py", Source);
        string[] lines =
        [
            "[global]", $"mon_host = [v2:{_monitor.EndPoint}]", "keyring = /dev/null",
            "auth_client_required = none", "auth_cluster_required = none", "auth_service_required = none",
        ];
        await File.WriteAllLinesAsync(Conf, lines, Token);
        await _monitor.StartAsync();
    }

    public async ValueTask DisposeAsync()
    {
        await StopHostAsync();
        await _monitor.DisposeAsync();
        Directory.Delete(_folder, recursive: true);
    }

    [Theory]
    [InlineData("manager")]
    [InlineData("sidecar")]
    public async Task A_setting_that_only_the_monitor_declares_is_sent_and_a_repetition_costs_no_round_trip(string host)
    {
        await StartHostAsync(host);
        Assert.Matches("""var": ?"supports_omap", ?"val": ?"true""", await RunAsync("relay set", "supports_omap"));
        var requests = _monitor.CountOf(CommandDescriptions.Prefix);

        Assert.StartsWith("0 ", await RunAsync("relay set", "supports_omap"));
        Assert.StartsWith("0 ", await RunAsync("relay line", "ceph osd pool set a supports_omap true"));
        Assert.Matches("^-22 .*must be one of supports_omap", await RunAsync("relay set", "of_the_next_release"));
        Assert.StartsWith("0 ", await RunAsync("module reload"));
        Assert.StartsWith("0 ", await RunAsync("relay set", "supports_omap"));
        Assert.Equal((requests, 4), (_monitor.CountOf(CommandDescriptions.Prefix), _monitor.CountOf("osd pool set")));

        _monitor.Elect(PoolSet("of_the_next_release"));
        await UntilAsync("^0 ", "relay set", "of_the_next_release");
        Assert.Equal(requests + 1, _monitor.CountOf(CommandDescriptions.Prefix));
    }

    [Theory]
    [InlineData("manager")]
    [InlineData("sidecar")]
    public async Task Each_daemon_of_a_mixed_cluster_decides_for_itself_until_it_is_upgraded(string host)
    {
        await using MockDaemon older = new(EntityType.Mds, $"{Evict},req=false"), newer = new(EntityType.Mds, Evict);
        await Task.WhenAll(older.StartAsync(), newer.StartAsync());
        _monitor.Boot("older", older);
        _monitor.Boot("newer", newer);
        await StartHostAsync(host);

        Assert.StartsWith("0 ", await RunAsync("relay evict", "older {}"));
        Assert.StartsWith("0 ", await RunAsync("relay line", "tell mds.older client evict"));
        Assert.EndsWith("must not be empty", await RunAsync("relay evict", """older {"filters": []}"""));
        Assert.EndsWith("is missing", await RunAsync("relay evict", "newer {}"));
        Assert.StartsWith("-22 ", await RunAsync("relay line", "tell mds.newer client evict"));
        Assert.StartsWith("0 ", await RunAsync("relay evict", """newer {"filters": ["id=1"]}"""));
        Assert.Equal((2, 1), (older.CountOf("client evict"), newer.CountOf("client evict")));
        Assert.Equal((1, 1), (older.CountOf(CommandDescriptions.Prefix), newer.CountOf(CommandDescriptions.Prefix)));

        older.Signatures = [Evict];
        _monitor.Boot("older", older);
        await UntilAsync("is missing$", "relay evict", "older {}");
    }

    [Theory]
    [InlineData("manager")]
    [InlineData("sidecar")]
    public async Task A_successor_validates_its_first_command_during_an_outage_of_the_monitors(string host)
    {
        await StartHostAsync(host);
        await StopHostAsync();
        await StartHostAsync(host);
        await _monitor.DisposeAsync();
        await UntilAsync("connected=False", "relay state");

        Assert.Matches("^-22 .*must be one of supports_omap", await RunAsync("relay set", "typo"));
        Assert.EndsWith("is missing", await RunAsync("relay evict", "unknown {}"));
        var valid = RunAsync("relay set", "supports_omap");
        await UntilAsync("osd pool set[^\n]*=supports_omap", "module actions");

        await _monitor.StartAsync();
        Assert.StartsWith("0 ", await valid);
    }

    private static string PoolSet(string setting) =>
        $"osd pool set name=pool,type=CephPoolname name=var,type=CephChoices,strings={setting} name=val,type=CephString";

    private async Task StartHostAsync(string host)
    {
        _monitor.GlobalId++;
        var name = host == "manager" ? new EntityName(EntityType.Manager, "x") : new EntityName(EntityType.Client, "admin");
        var configuration = CephConfiguration.Load(new CephConfigurationSource { Name = name, Path = Conf });
        var options = new ManagerOptions
        {
            Configuration = configuration, PluginPaths = [Plugins], StateDirectory = Path.Combine(_folder, "state"),
        };
        await (host == "manager" ? StartManagerAsync(options) : StartSidecarAsync(options));
        await UntilAsync("connected=True.*election_epoch", "relay state");
    }

    private async Task StartManagerAsync(ManagerOptions options)
    {
        var manager = await ManagerHost.StartAsync(options, NullLoggerFactory.Instance, Token);
        _parts.Push(manager);
        _execute = manager.Daemon.ExecuteAsync;
    }

    private async Task StartSidecarAsync(ManagerOptions paths)
    {
        var client = await ClusterClient.ConnectAsync(paths.Configuration, Eventually.Limit, NullLoggerFactory.Instance, Token);
        _parts.Push(client);
        var host = new ModuleHostOptions
        {
            PluginPaths = [Plugins], StateDirectory = paths.StateDirectory, SdkDirectory = paths.SdkDirectory,
        };
        var options = new SidecarOptions(host, Path.Combine(_folder, "store")) { Acts = true, InitialModules = ["relay"] };
        var sidecar = await SidecarHost.StartAsync(client, paths.Configuration, options, NullLoggerFactory.Instance, Token);
        _parts.Push(sidecar);
        _execute = sidecar.ExecuteAsync;
    }

    private async Task StopHostAsync()
    {
        while (_parts.TryPop(out var part))
        {
            await part.DisposeAsync();
        }
    }

    private async Task<string> RunAsync(string prefix, string text = "")
    {
        var command = new JsonObject { ["prefix"] = prefix, ["text"] = text, ["module"] = "relay" };
        var result = await _execute(new CommandRequest(command, default, CommandCaller.Local), Token);
        return $"{result.Code} {result.OutputText}{result.Status}";
    }

    private Task<string> UntilAsync(string pattern, string prefix, string text = "") =>
        Eventually.SeeAsync(() => RunAsync(prefix, text), reply => Regex.IsMatch(reply, pattern), pattern, Token);
}
