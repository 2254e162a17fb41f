using System.Net;
using System.Net.Sockets;
using MgrPlatform.Cli.Scaffold;
using MgrPlatform.TestKit.Hosting;

namespace MgrPlatform.Cli.Tests.Plugins;

[Trait("tier", "slow")]
public sealed class HandlerTrialTests
{
    [Fact]
    public Task Check_reports_the_handlers_that_throw_and_keeps_a_sandboxed_module_offline() =>
        CheckAsync(""" "sandbox": {"network": "*"}, """);

    [Fact]
    [Trait("matrix", "full")]
    public Task Check_reports_the_handlers_that_throw_and_keeps_an_unconfined_module_offline() =>
        CheckAsync(""" "sandbox": false, """);

    private static async Task CheckAsync(string sandbox)
    {
        var folder = Path.Combine(Directory.CreateTempSubdirectory("mgrp-").FullName, "probe");
        PluginScaffold.Write(folder, "python", SdkDirectory.Of("python"));
        using var pager = new TcpListener(IPAddress.Loopback, 0);
        pager.Start();
        var manifest = $$"""
            {"name": "probe", "language": "python", "capabilities": {"commands": ["osd"], "documents": ["placement"]}, {{sandbox}}
             "pages": [{"title": "Ratio", "sections": [{"command": "ratio", "args": {"by": 0} }]}]}
            """;
        var code = $$"""
            import socket
            from mgr_module import CLIReadCommand, CLIWriteCommand, MgrModule
            from mgrp import every, placement_model, route
            class Module(MgrModule):
                @every("1s")
                def page(self):
                    socket.create_connection(("127.0.0.1", {{((IPEndPoint)pager.LocalEndpoint).Port}}))
                @every("1w")
                def typo(self):
                    undefined_name
                @every("1w")
                def denied(self):
                    self.mon_command({"prefix": "status"})
                @every("1w")
                def change(self):
                    self.mon_command({"prefix": "osd set", "key": "noout"})
                    assert "noout" not in self.check_mon_command({"prefix": "osd dump"}).stdout
                @route("GET", "/status")
                def status(self):
                    return {}["missing"]
                @CLIReadCommand("ratio")
                def ratio(self, by: int):
                    return 0, str(1 / by), ""
                @CLIReadCommand("unset")
                def unset(self):
                    return -2, "", "not configured"
                @CLIReadCommand("assess")
                def assess(self):
                    osd = {"size": 9, "crush_weight": 1, "location": {"root": "default"}, "deviceClass": "ssd", "vendor": "a"}
                    return 0, placement_model().assess(new_osds=[osd])["verdict"], ""
                @CLIWriteCommand("wipe")
                def wipe(self):
                    raise AssertionError()
            """;
        File.WriteAllText(Path.Combine(folder, "plugin.json"), manifest);
        await File.WriteAllTextAsync(Path.Combine(folder, "module.py"), code, TestContext.Current.CancellationToken);

        var run = await ToolRun.RunMgrpAsync(folder, "module", "check", folder);

        string[] notes =
        [
            "ran      schedule change", "note     schedule page needs access", "unset returned: not configured", "skipped  command wipe",
            "unknown member 'vendor'",
        ];
        string[] errors =
        [
            "NameError", "schedule denied: denied: send 'status'", "KeyError: 'missing'", "ZeroDivisionError",
            "'deviceClass'; did you mean 'device_class'?",
        ];
        Assert.True(run.ExitCode == 1, run.Everything);
        Assert.All(notes, note => Assert.True(run.Output.Contains(note, StringComparison.Ordinal), run.Everything));
        Assert.All(errors, error => Assert.True(run.Error.Contains(error, StringComparison.Ordinal), run.Everything));
        Assert.Equal(errors.Length, run.Error.Split("mgrp: probe: ").Length - 1);
        Assert.False(pager.Pending());
    }
}
