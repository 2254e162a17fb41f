using System.Text.Json.Nodes;
using MgrPlatform.Cli.Apply;
using MgrPlatform.Commands;
using MgrPlatform.TestKit;

namespace MgrPlatform.Cli.Tests.Apply;

[Trait("tier", "slow")]
[Trait("matrix", "full")]
[Collection(TestCollections.DevClusters)]
public sealed class ApplyCommandTests : IAsyncDisposable
{
    private const string First = "greet: {file: greet-1.9.mgrp, options: {country: no, interval: 5m, loud: no, suffix: ''}}";
    private const string Second = "greet: {file: greet-1.10.mgrp, version: 1.10, mode: observe, options: {country: se}}";
    private const string Dependent = "extra: {file: extra-1.mgrp, mode: act, options: {country: dk}}";
    private const string Unchanged = "0 changes made\n";

    private const string Wordy = """
        from mgr_module import MgrModule, Option
        class Module(MgrModule):
            MODULE_OPTIONS = [Option("o%d" % number) for number in range(20)]
        """;

    private readonly ApplySite _site = new();

    public ApplyCommandTests()
    {
        _site.Pack("greet", "1.9");
        _site.Pack("greet", "1.10", """, "capabilities": {"documents": ["osd_map"]}""");
        _site.Pack("extra", "1", """, "requires": {"modules": ["greet >=1.10"]}""");
        _site.Write(First);
    }

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public ValueTask DisposeAsync() => _site.DisposeAsync();

    [Fact]
    public async Task A_module_starts_with_its_options_and_a_second_run_changes_nothing()
    {
        await _site.StartAsync(isSidecar: false);

        var first = await _site.ApplyAsync(0);
        var second = await _site.ApplyAsync(0, "-f", "json");

        string[] changes = ["install 1.9", "set country", "set interval to 300", "set loud to false", "set suffix", "enable"];
        Assert.Equal(string.Concat(changes.Select(static change => $"greet: {change}\n")) + "6 changes made\n", first.Output);
        Assert.Equal("""{"changed":false,"dry_run":false,"changes":[],"errors":[]}""", second.Output.Trim());
        Assert.Equal("1.9 ['no', 300, False, '']", await _site.CephAsync("greet"));
    }

    [Fact]
    public async Task A_module_that_loads_and_then_fails_in_serve_fails_the_command()
    {
        const string Code = """
            import threading
            from mgr_module import MgrModule
            class Module(MgrModule):
                def serve(self):
                    assert threading.Event().wait(1), "no port"
            """;
        _site.Pack("late", "1", template: Code);
        _site.Write("late: {file: late-1.mgrp}");
        await _site.StartAsync(isSidecar: false);

        Assert.Matches(":3: module 'late' .*no port", (await _site.ApplyAsync(1)).Error);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task An_edited_file_is_checked_whole_and_then_applied(bool isSidecar)
    {
        await _site.StartAsync(isSidecar);
        _site.Write("greet: {file: greet-1.9.mgrp}");
        Assert.Contains("no country", (await _site.ApplyAsync(1)).Error, StringComparison.Ordinal);
        _site.Write(First);
        await _site.ApplyAsync(0);

        _site.Write("greet: {options: {country: fi, token: sesame, loud: sesame, interval: 2h, sufix: a}}", "absent:");
        var refused = await _site.ApplyAsync(1);
        Assert.Matches("(?s):3: token is secret.*true or false.*3600 or less.*mean 'suffix'.*:4: there is no module", refused.Error);
        Assert.DoesNotContain("sesame", refused.Everything, StringComparison.Ordinal);

        _site.Write(Second, Dependent);
        Assert.Contains("(documents: osd_map); --grant", (await _site.ApplyAsync(1)).Error, StringComparison.Ordinal);
        Assert.Contains("upgrade from 1.9 to 1.10", (await _site.ApplyAsync(0, "--grant", "--dry-run")).Output, StringComparison.Ordinal);
        Assert.Equal("1.9 ['no', 300, False, '']", await _site.CephAsync("greet"));
        Assert.Equal("no", await _site.CephAsync("config get mgr mgr/greet/country"));

        await _site.ApplyAsync(0, "--grant");
        await AssertFinalStateAsync();

        _site.Write("greet: {enabled: false}");
        var disabled = await _site.ApplyAsync(0);
        var warning = isSidecar ? disabled.Output : await _site.CephAsync("module logs greet");
        Assert.Contains("required by extra", warning, StringComparison.Ordinal);
        Assert.Equal(Unchanged, (await _site.ApplyAsync(0)).Output);
        Assert.StartsWith("1 ['dk'", await _site.CephAsync("extra"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_run_that_a_failover_interrupts_at_any_step_can_be_repeated()
    {
        await _site.StartAsync(isSidecar: false);
        await _site.ApplyAsync(0);
        _site.Write(Second, Dependent);
        var modules = new ModulesFile(_site.FilePath, []).Read();
        List<string> interrupted = [];

        Exception? failure;
        do
        {
            await using var connection = await HostConnection.OpenAsync(["--dir", _site.Host], Eventually.Limit, Token);
            var client = new ModuleClient((command, input, _) => InterruptOnceAsync(connection, command, input, interrupted), Token);
            var pass = new ApplyPass(client, new ApplyReport(TextWriter.Null), isDryRun: false, grants: true);
            failure = await Record.ExceptionAsync(() => pass.RunAsync(modules));
        }
        while (failure is EndOfStreamException);

        Assert.Null(failure);
        Assert.Equal(
            ["module mode greet", "module upgrade greet@1.10", "module install extra", "mgr module enable extra"], interrupted);
        await AssertFinalStateAsync();
    }

    [Fact]
    public async Task A_dry_run_finds_the_refusals_that_would_stop_the_real_run_halfway()
    {
        await _site.StartAsync(isSidecar: false);
        await _site.ApplyAsync(0);
        async Task AssertRefusedAsync(string message, params string[] entries)
        {
            _site.Write(entries);
            Assert.Contains(message, (await _site.ApplyAsync(1, "--grant", "--dry-run")).Error, StringComparison.Ordinal);
            Assert.Equal(Unchanged, (await _site.ApplyAsync(1, "--grant")).Output);
        }

        _site.Pack("status", "1");
        await AssertRefusedAsync(":4: status is always on", "greet: {mode: observe}", "status: {file: status-1.mgrp, enabled: false}");
        await _site.CephAsync("module install -i status-1.mgrp --option country=se"); // It is always on, so it starts at once.
        await AssertRefusedAsync(":4: status is always on", "greet: {mode: observe}", "status: {enabled: false}");
        await AssertRefusedAsync("the file has it disabled", "greet: {file: greet-1.10.mgrp, enabled: false}", Dependent);
        _site.Pack("greet", "1.9.1");
        await AssertRefusedAsync("requires the module greet >=1.10, but the file gives", "greet: {file: greet-1.9.1.mgrp}", Dependent);
    }

    [Fact]
    public async Task An_allowed_value_may_contain_the_characters_that_separate_allowed_values()
    {
        const string Code = """
            from mgr_module import MgrModule, Option
            class Module(MgrModule):
                MODULE_OPTIONS = [Option("split", enum_allowed=["a|b", "1..2"], runtime=True)]
            """;
        _site.Pack("csv", "1", template: Code);
        _site.Write("csv: {file: csv-1.mgrp, enabled: false, options: {split: 'a|b'}}");
        await _site.StartAsync(isSidecar: false);

        Assert.Contains("set split to 'a|b'", (await _site.ApplyAsync(0)).Output, StringComparison.Ordinal);
        _site.Write("csv: {enabled: false, options: {split: a}}");
        Assert.Contains("expected one of a|b, 1..2", (await _site.ApplyAsync(1, "--dry-run")).Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_option_that_the_active_manager_overrides_is_stored_with_a_warning()
    {
        await _site.StartAsync(isSidecar: false);
        var section = $"mgr.{JsonNode.Parse(await _site.CephAsync("mgr stat"))!["active_name"]}";
        await _site.CephAsync($"config set {section} mgr/greet/country se --force");
        async Task<string> ApplyAsync(string country)
        {
            _site.Write($"greet: {{file: greet-1.10.mgrp, options: {{country: {country}}}}}");
            var run = await _site.ApplyAsync(0, "--grant");
            Assert.Contains($"config rm {section} mgr/greet/country", run.Error, StringComparison.Ordinal);
            Assert.Equal(country, await _site.CephAsync("config get mgr mgr/greet/country"));
            return run.Output;
        }

        Assert.DoesNotContain("set country", await ApplyAsync("dk"), StringComparison.Ordinal);
        Assert.Contains("set country", await ApplyAsync("fi"), StringComparison.Ordinal);
        Assert.Equal(Unchanged, await ApplyAsync("fi"));
        Assert.StartsWith("1.10 ['se'", await _site.CephAsync("greet"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Only_a_bundled_module_may_be_newer_than_the_file_says()
    {
        await _site.StartAsync(isSidecar: false);
        await _site.ApplyAsync(0);

        _site.Write("webhook: {version: 0.0.1}");
        var run = await _site.ApplyAsync(0);

        Assert.Equal(Unchanged, run.Output);
        Assert.Contains("keeps its bundled webhook", run.Error, StringComparison.Ordinal);
        foreach (var entry in (string[])["webhook: {version: 999.0.0}", "greet: {version: 0.0.1}"])
        {
            _site.Write(entry);
            Assert.Contains("index", (await _site.ApplyAsync(1)).Error, StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task Aliases_of_a_long_value_are_refused_before_they_are_expanded()
    {
        var aliases = Enumerable.Range(1, 999).Select(static number => $"    o{number}: *v");
        _site.Write(["greet:", "  file: greet-1.9.mgrp", "  options:", $"    o0: &v {new string('x', 230_000)}", .. aliases]);
        var modules = new ModulesFile(_site.FilePath, []).Read();
        var client = new ModuleClient(static (_, _, _) => Task.FromResult(CommandResult.Failure(Errno.NotFound, "no module")), Token);
        var report = new ApplyReport(TextWriter.Null);
        var before = GC.GetAllocatedBytesForCurrentThread();

        await new ApplyPass(client, report, isDryRun: true, grants: false).RunAsync(modules);

        Assert.Contains("option o0 of greet is longer than 64 KiB", Assert.Single(report.Problems).Message, StringComparison.Ordinal);
        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 10 << 20);
    }

    [Fact]
    public async Task A_sidecar_upgrades_a_module_that_has_more_than_1_MiB_of_options()
    {
        _site.Pack("wordy", "1", template: Wordy);
        _site.Pack("wordy", "2", template: Wordy);
        await _site.StartAsync(isSidecar: true);
        _site.Write("wordy: {file: wordy-1.mgrp}");
        await _site.ApplyAsync(0);
        WriteLongOptions("1");
        await _site.ApplyAsync(0);

        WriteLongOptions("2");
        var run = await _site.ApplyAsync(0);

        Assert.Equal("wordy: upgrade from 1 to 2\n1 change made\n", run.Output);
    }

    [Fact]
    public async Task The_error_for_a_command_that_is_too_long_for_a_manager_names_the_options()
    {
        _site.Pack("wordy", "1", template: Wordy);
        WriteLongOptions("1");
        await _site.StartAsync(isSidecar: false);

        var run = await _site.ApplyAsync(1);

        Assert.Contains("options of wordy exceed the 1 MiB", run.Error, StringComparison.Ordinal);
    }

    /// <summary>The values have 1.2 MB together.</summary>
    private void WriteLongOptions(string version)
    {
        var aliases = Enumerable.Range(1, 19).Select(static number => $"    o{number}: *v");
        _site.Write(["wordy:", $"  file: wordy-{version}.mgrp", "  options:", $"    o0: &v {new string('x', 60_000)}", .. aliases]);
    }

    /// <summary>Fails the manager over when a change is first sent, and ends the run as if its reply were lost.</summary>
    private async Task<CommandResult> InterruptOnceAsync(
        HostConnection connection, JsonObject command, ReadOnlyMemory<byte> input, List<string> interrupted)
    {
        var prefix = $"{command["prefix"]}";
        var step = $"{prefix} {command["module"] ?? command["name"]}";
        var reply = connection.SendAsync(command, input, Token);
        var isRead = prefix is "module info" or "module options" or "module wait" || command.ContainsKey("dry_run");
        if (isRead || prefix == "module reload" || interrupted.Contains(step))
        {
            return await reply;
        }

        // An upgrade is interrupted while its new version is being watched.
        await (prefix == "module upgrade"
            ? Eventually.SeeAsync(() => _site.CephAsync("greet"), static text => text.Split(' ')[0] == "1.10", "the upgrade", Token)
            : (Task)reply);
        await _site.CephAsync("mgr fail");
        interrupted.Add(step);
        throw new EndOfStreamException();
    }

    private async Task AssertFinalStateAsync()
    {
        Assert.Equal(Unchanged, (await _site.ApplyAsync(0)).Output);
        Assert.Equal("1.10 ['se', 300, False, '']", await _site.CephAsync("greet"));
        Assert.StartsWith("1 ['dk'", await _site.CephAsync("extra"), StringComparison.Ordinal);
        Assert.Equal("observe", (string?)JsonNode.Parse(await _site.CephAsync("module info greet -f json"))!["mode"]);
        Assert.Equal("act", (string?)JsonNode.Parse(await _site.CephAsync("module info extra -f json"))!["mode"]);
    }
}
