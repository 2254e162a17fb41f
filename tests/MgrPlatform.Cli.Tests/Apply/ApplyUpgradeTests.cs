using System.Text.Json.Nodes;
using MgrPlatform.TestKit;

namespace MgrPlatform.Cli.Tests.Apply;

/// <summary>How <c>module apply</c> changes code, options and data together, and when it says that a module works.</summary>
[Trait("tier", "slow")]
[Trait("matrix", "full")]
[Collection(TestCollections.DevClusters)]
public sealed class ApplyUpgradeTests : IAsyncDisposable
{
    private const string Store = """, "capabilities": {"store": ["*"]}""";
    private const string NewStore = $""", "store_version": 2{Store}""";

    private const string OldCode = """
        import time
        from mgr_module import CLIReadCommand, CLIWriteCommand, MgrModule, Option
        class Module(MgrModule):
            MODULE_OPTIONS = [Option("fault", default="")]
            def __init__(self, *args, **kwargs):
                super().__init__(*args, **kwargs)
                self.fault = self.get_module_option("fault")
                assert self.fault != "load", "cannot load"
            def serve(self):
                assert self.fault != "serve", "the port is in use"
            @CLIWriteCommand("m put")
            def put(self):
                self.set_store("city", "Z\u00fcrich")
                return 0, "", ""
            @CLIWriteCommand("m hold")
            def hold(self):
                self.set_store("holding", "yes")
                time.sleep(8)
                return 0, "", ""
            @CLIReadCommand("m show")
            def show(self):
                return 0, "VERSION " + self.get_store("city", "nothing"), ""
        """;

    private const string NewCode = """
        import time
        from mgr_module import CLIReadCommand, MgrModule, Option
        class Module(MgrModule):
            MODULE_OPTIONS = [Option("days", type="int", default=30, min=1), Option("loud", type="bool", default=True)]
            def migrate_store(self, from_version):
                if self.get_module_option("days") == 13:
                    time.sleep(4)
                    raise ValueError("cannot convert")
                seen = [self.get_module_option(name) for name in ("days", "loud")]
                self.set_store("place", "%s %s" % (self.get_store("city"), seen))
                self.set_store("city", None)
            @CLIReadCommand("m show")
            def show(self):
                return 0, "VERSION " + self.get_store("place", "nothing"), ""
        """;

    private readonly ApplySite _site = new();

    public ApplyUpgradeTests()
    {
        _site.Pack("m", "1", Store, OldCode);
        _site.Pack("m", "2", NewStore, NewCode);
    }

    public ValueTask DisposeAsync() => _site.DisposeAsync();

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_migration_sees_the_options_of_the_file_and_the_file_can_undo_it(bool isSidecar)
    {
        await StartOldAsync(isSidecar);

        var invalid = await ApplyAsync(1, "file: m-2.mgrp, options: {days: sesame}");
        Assert.Equal("0 changes made\n", invalid.Output);
        Assert.Contains("1 or more", invalid.Error, StringComparison.Ordinal);
        Assert.DoesNotContain("sesame", invalid.Error, StringComparison.Ordinal);
        Assert.Equal("1 Zürich", await _site.CephAsync("m show"));

        var upgraded = await ApplyAsync(0, "file: m-2.mgrp, options: {days: 365, loud: no, memory_mib: 300}");
        Assert.Matches("m: set days to 365\nm: set loud to false\nm: set memory_mib to 300\n4 changes made\n$", upgraded.Output);
        Assert.Equal("2 Zürich [365, False]", await _site.CephAsync("m show"));

        var refused = await ApplyAsync(1, "file: m-1.mgrp");
        Assert.Matches("'restore_data: true'.*'force: true'", refused.Error);
        Assert.DoesNotContain("--", refused.Error, StringComparison.Ordinal);

        var restored = await ApplyAsync(0, "file: m-1.mgrp, restore_data: true");
        Assert.StartsWith("m: downgrade from 2 to 1\n  warning: this replaces the stored data", restored.Output, StringComparison.Ordinal);
        Assert.Equal("1 Zürich", await _site.CephAsync("m show"));
        Assert.Equal("0 changes made\n", (await _site.ApplyAsync(0)).Output);

        await ApplyAsync(0, "file: m-2.mgrp, restore_data: true, no_data_copy: true");
        await ApplyAsync(0, "file: m-1.mgrp, force: true");
        Assert.Equal("1 nothing", await _site.CephAsync("m show"));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_failed_migration_is_reported_as_a_change_only_if_the_host_could_not_undo_it(bool skipsCopy)
    {
        await StartOldAsync(isSidecar: false);

        var failed = await ApplyAsync(1, $"file: m-2.mgrp, no_data_copy: {skipsCopy}, options: {{days: 13}}", "-f", "json");

        var report = JsonNode.Parse(failed.Output)!;
        var installed = (string?)JsonNode.Parse(await _site.CephAsync("module info m -f json"))!["package"]!["version"];
        Assert.Contains("cannot convert", failed.Error, StringComparison.Ordinal);
        Assert.Equal((skipsCopy ? "2" : "1", skipsCopy), (installed, (bool)report["changed"]!));
        Assert.Equal(
            skipsCopy ? ["upgrade from 1 to 2", "set days to 13"] : [],
            report["changes"]!.AsArray().Select(static change => $"{change!["change"]}"));
        await _site.ApplyAsync(1);
    }

    [Fact]
    public async Task A_first_migration_that_fails_late_fails_the_command_and_its_repetition()
    {
        await _site.StartAsync(isSidecar: false);

        Assert.Contains("cannot convert", (await ApplyAsync(1, "file: m-2.mgrp, options: {days: 13}")).Error, StringComparison.Ordinal);
        Assert.Equal("0 changes made\n", (await _site.ApplyAsync(1)).Output);
    }

    [Fact]
    public async Task An_outdated_module_fails_the_command_until_the_file_corrects_its_option()
    {
        await StartOldAsync(isSidecar: false);

        await ApplyAsync(1, "options: {fault: load}");
        var unchanged = await ApplyAsync(1, "enabled: true");

        Assert.Equal("0 changes made\n", unchanged.Output);
        Assert.Contains("cannot load", unchanged.Error, StringComparison.Ordinal);
        Assert.Contains("which does not work now", (await _site.ApplyAsync(0, "--dry-run")).Error, StringComparison.Ordinal);
        await ApplyAsync(0, "options: {fault: ''}");
    }

    [Fact]
    public async Task A_serve_that_fails_after_the_old_run_has_finished_its_command_fails_the_command()
    {
        await StartOldAsync(isSidecar: false);
        var held = _site.CephAsync("m hold");
        await Eventually.SeeAsync(
            () => _site.CephAsync("config-key ls"),
            static keys => keys.Contains("mgr/m/holding", StringComparison.Ordinal),
            "the command to begin",
            TestContext.Current.CancellationToken);

        Assert.Contains("the port is in use", (await ApplyAsync(1, "options: {fault: serve}")).Error, StringComparison.Ordinal);
        await held;
    }

    private async Task StartOldAsync(bool isSidecar)
    {
        await _site.StartAsync(isSidecar);
        await ApplyAsync(0, "file: m-1.mgrp");
        await _site.CephAsync("m put");
    }

    private Task<ToolRun> ApplyAsync(int exitCode, string entry, params string[] options)
    {
        _site.Write($"m: {{{entry}}}");
        return _site.ApplyAsync(exitCode, options);
    }
}
