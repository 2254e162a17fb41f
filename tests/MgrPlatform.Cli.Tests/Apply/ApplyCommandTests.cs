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

        Assert.Matches(":3: late .*no port", (await _site.ApplyAsync(1)).Error);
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
            [
                "module mode greet", "module upgrade greet@1.10", "config set mgr/greet/country",
                "module install extra", "config set mgr/extra/country", "mgr module enable extra",
            ],
            interrupted);
        await AssertFinalStateAsync();
    }

    /// <summary>Fails the manager over when a change is first sent, and ends the run as if its reply were lost.</summary>
    private async Task<CommandResult> InterruptOnceAsync(
        HostConnection connection, JsonObject command, ReadOnlyMemory<byte> input, List<string> interrupted)
    {
        var prefix = $"{command["prefix"]}";
        var step = $"{prefix} {command["module"] ?? command["name"]}";
        var reply = connection.SendAsync(command, input, Token);
        if (prefix is "module info" or "module options" or "module reload" || command.ContainsKey("dry_run") || interrupted.Contains(step))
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
