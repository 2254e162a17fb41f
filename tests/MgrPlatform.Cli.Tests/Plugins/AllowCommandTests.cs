using MgrPlatform.Cli.Tests.Manual;
using MgrPlatform.TestKit.Hosting;

namespace MgrPlatform.Cli.Tests.Plugins;

[Trait("tier", "slow")]
[Collection(TestCollections.DevClusters)]
public sealed class AllowCommandTests : IDisposable
{
    private const string Code = """
        from mgr_module import CLIReadCommand, CLIWriteCommand, MgrModule
        from mgrp import route
        class Module(MgrModule):
            @CLIReadCommand("probe show")
            def show(self):
                self.get("df")
                self.check_mon_command({"prefix": "osd tree"})
                return 0, "shown", ""
            @CLIWriteCommand("probe save")
            def save(self, key: str):
                self.set_store(key, "1")
                return 0, f"saved {key}\n", ""
        """;

    private const string Route = """

            @route("GET", "/ping")
            def ping(self):
                return "pong"
        """;

    private static readonly string Original = """
        {"name": "probe", "language": "python", "sandbox": {}, "version": "1.0.0",
          "capabilities": {
            "documents": ["osd_map"] // For the OSDs.
          }
        }
        """;

    private readonly string _parent = Directory.CreateTempSubdirectory("mgrp-").FullName;

    public AllowCommandTests()
    {
        Directory.CreateDirectory(Folder);
        File.WriteAllText(ManifestFile, Original);
        File.WriteAllText(Path.Combine(Folder, "module.py"), Code);
    }

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private string Folder => Path.Combine(_parent, "probe");

    private string ManifestFile => Path.Combine(Folder, "plugin.json");

    public void Dispose() => Directory.Delete(_parent, recursive: true);

    [Fact]
    public async Task The_command_that_check_suggests_adds_each_denied_capability()
    {
        var check = await ToolRun.RunMgrpAsync(_parent, "module", "check", "probe");
        Assert.Contains("add \"df\" to the field \"documents\" in plugin.json", check.Error, StringComparison.Ordinal);

        var allow = await ToolRun.RunMgrpAsync(_parent, check.Error.Split("run: mgrp ")[1].Trim().Split(' '));

        Assert.True(allow.ExitCode == 0, allow.Everything);
        Assert.Contains("+     \"commands\": [\"osd tree\"]\n", allow.Output, StringComparison.Ordinal);
        var expected = Original.Replace(
            "] // For the OSDs.", ", \"df\"], // For the OSDs.\n    \"commands\": [\"osd tree\"]", StringComparison.Ordinal);
        Assert.Equal(expected, await File.ReadAllTextAsync(ManifestFile, Token));
    }

    [Fact]
    public async Task The_prompt_adds_what_a_typed_command_was_denied_and_prints_a_new_route()
    {
        var start = MgrpProgram.StartInfo(Path.Combine(AppContext.BaseDirectory, "mgrp.dll"), "module", "dev", Folder);
        start.Environment["TMPDIR"] = _parent;
        await using var dev = new RunningCommand(start);
        await dev.ExpectLineAsync("READY", Token);
        await ConverseAsync("probe save *\nmodule allow", "No denied capability is missing");
        await ConverseAsync("probe save teams/a", "or type 'module allow'");
        await ConverseAsync("module allow", "Changed ");
        await dev.ExpectLineAsync("module probe: reloaded", Token);
        await ConverseAsync("probe save teams/b", "saved teams/b");
        Assert.Contains("\"store\": [\"teams/\"]", await File.ReadAllTextAsync(ManifestFile, Token), StringComparison.Ordinal);

        await File.WriteAllTextAsync(Path.Combine(Folder, "module.py"), Code + Route, Token);

        Assert.EndsWith("/api/v2/module/probe/routes/ping", await dev.ExpectLineAsync("route: curl", Token), StringComparison.Ordinal);
        await dev.StopAsync(Token);

        async Task ConverseAsync(string line, string reply)
        {
            await dev.TypeAsync(line, Token);
            await dev.ExpectLineAsync(reply, Token);
        }
    }
}
