using System.Text.Json;
using System.Text.Json.Nodes;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Runs.Packages;
using MgrPlatform.TestKit;

namespace MgrPlatform.Modules.Tests.Packages;

[Trait("tier", "slow")]
public sealed class UpgradeWatchTests : IDisposable
{
    private const string LongWatch = "module upgrade hello --watch-seconds 600";

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("mgrp-test-");

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private string Fuse => Path.Combine(_folder.FullName, "fuse");

    private string FailsOnFuse => $"""
        def serve(self):
                import os, time
                while not os.path.exists('{Fuse}'): time.sleep(0.01)
                raise ValueError('serve broke')
        """;

    public static IEnumerable<TheoryDataRow<string, string>> Failures =>
    [
        new("def serve(self): raise ValueError('serve broke')", "serve failed: ValueError: serve broke"),
        new(Scheduled("1s"), "the schedule 'work' failed: .*pools"),
        new TheoryDataRow<string, string>("def serve(self): __import__('os')._exit(3)", "code 3").WithTrait("matrix", "full"),
    ];

    public void Dispose() => _folder.Delete(recursive: true);

    [Theory]
    [MemberData(nameof(Failures))]
    public async Task A_version_that_fails_is_undone_and_the_record_is_as_before(string code, string reason)
    {
        await using var host = await PackageHost.StartAsync();
        await host.AskAsync("module install", host.Package("0.9.0"));
        await host.AskAsync("module upgrade hello", host.Package("1.0.0"));
        var record = $$"""{{RecordOf(host)[..^1]}},"rolled_back_from":"2.0.0"}""";

        var result = await host.SayAsync(LongWatch, host.Package("2.0.0", more: code));

        Assert.Equal(-Errno.Invalid, result.Code);
        Assert.Matches($"^hello 2.0.0 failed after the upgrade: .*{reason}.*\nhello 1.0.0 was restored and runs$", result.Status);
        Assert.Equal(("1.0.0", record, 2), (await host.AskAsync("hello"), RecordOf(host), host.Pieces.Count));
        Assert.Contains("so it was rolled back to 1.0.0", host.Test.Logs("hello"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_request_that_waits_for_an_application_which_fails_to_start_reaches_the_restored_version()
    {
        const string Mount = "@__import__('mgrp').mount('/app')\n    def create(self):\n        ";
        const string Works = "return lambda _, start: start('200 OK', []) and [b'old']";
        var fails = $"while not __import__('os').path.exists('{Fuse}'): __import__('time').sleep(0.01)\n        raise ValueError('broke')";
        await using var host = await PackageHost.StartAsync();
        await host.AskAsync("module install", host.Package("1.0.0", more: Mount + Works));
        var upgrade = host.RefusesAsync(LongWatch, host.Package("2.0.0", more: Mount + fails), "hello 1.0.0 was restored");
        await UntilRepliesAsync(host, "2.0.0");

        var request = host.Test.Host.RequestAsync(
            JsonElement.Parse("""{"module": "hello", "method": "POST", "path": "/app", "may_write": true}"""), [], Token);
        Assert.Equal(1, host.Test.Host.FindAgent("hello")!.Gate.Held);
        await File.WriteAllTextAsync(Fuse, "", Token);

        using var body = new StreamReader((await request).Body);
        Assert.Equal("old", await body.ReadToEndAsync(Token));
        await upgrade;
    }

    [Fact]
    public async Task A_rollback_names_only_the_keys_that_the_failed_version_changed()
    {
        const string Store = """ "capabilities": {"store": ["*"]} """;
        const string Old = "def shutdown(self): self.set_store('old', '1'); self.set_store('same', '1')";
        const string New = "def serve(self): self.set_store('same', '1'); self.set_store('count', 'x'); raise ValueError()";
        await using var host = await PackageHost.StartAsync();
        await host.AskAsync("module install", host.Package("1.0.0", more: Old, fields: Store));

        var result = await host.SayAsync(LongWatch, host.Package("2.0.0", more: New, fields: Store));

        Assert.EndsWith("hello 2.0.0 changed these store keys, which were not restored: 'count'", result.Status, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_version_that_does_not_load_is_refused_with_its_effect_on_the_running_one()
    {
        await using var host = await PackageHost.StartAsync();
        await host.AskAsync("module install", host.Package("1.0.0"));
        var loadsOnce = host.Package("2.0.0", more: $"open('{Fuse}', 'x').close()");
        var first = host.Test.Module("hello").CurrentRun;

        await host.RefusesAsync("module upgrade hello", loadsOnce, "so the previous version was restored and reloaded");
        Assert.Equal("1.0.0", await host.AskAsync("hello"));
        var second = host.Test.Module("hello").CurrentRun;
        Assert.NotEqual(first, second);

        await host.RefusesAsync("module upgrade hello", loadsOnce, "so nothing was changed");
        Assert.Equal(second, host.Test.Module("hello").CurrentRun);
    }

    [Fact]
    public async Task The_next_manager_finishes_the_watch_and_reports_to_the_client_that_resends()
    {
        var first = await PackageHost.StartAsync();
        await first.AskAsync("module install", first.Package("1.0.0"));
        var broken = first.Package("2.0.0", more: FailsOnFuse);
        var interrupted = first.SayAsync(LongWatch, broken);
        await UntilRepliesAsync(first, "2.0.0");
        await first.DisposeAsync();
        Assert.Equal(-Errno.TryAgain, (await interrupted).Code);

        await File.WriteAllTextAsync(Fuse, "", Token);
        await using var next = await PackageHost.StartAsync(first);

        await UntilRepliesAsync(next, "1.0.0");
        var runs = next.Test.Module("hello").Runs;
        await next.RefusesAsync(LongWatch, broken, "serve broke\nhello 1.0.0 was restored and runs");
        Assert.Equal((runs, 1), (next.Test.Module("hello").Runs, next.Pieces.Count));
    }

    [Fact]
    public async Task A_version_that_passes_stays_and_the_failures_of_the_old_one_do_not_count()
    {
        await using var host = await PackageHost.StartAsync();
        await host.AskAsync("module install", host.Package("0.9.0"));
        await host.SayAsync("module upgrade hello", host.Package("1.0.0", more: "def serve(self): raise ValueError('old')"));

        var passed = host.AskAsync("module upgrade hello --watch-seconds 1", host.Package("2.0.0"));

        Assert.Equal("hello 2.0.0 has replaced 1.0.0 and runs", await passed);
        var package = JsonNode.Parse(await host.AskAsync("module info hello"))!["package"]!;
        Assert.Equal(("1.0.0", false, 2), ((string?)package["previous_version"], (bool?)package["watched"], host.Pieces.Count));
    }

    [Fact]
    public async Task A_schedule_that_was_failing_before_does_not_undo_the_upgrade()
    {
        await using var host = await PackageHost.StartAsync();
        await host.AskAsync("module install", host.Package("1.0.0", more: Scheduled("1d")));
        await host.RefusesAsync("module schedule run hello work", null, "pools");
        await host.UntilHealthAsync("MGR_MODULE_SCHEDULE", "pools");
        var next = host.Package("2.0.0", more: $"{Scheduled("1d")}\n    {Scheduled("1d", "added")}");
        var upgrade = host.RefusesAsync(LongWatch, next, "the schedule 'added' failed");
        await UntilRepliesAsync(host, "2.0.0");

        await host.RefusesAsync("module schedule run hello work", null, "pools");

        var agent = host.Test.Host.FindAgent("hello")!;
        Assert.Equal("work", $"{JsonNode.Parse(RecordOf(host))!["watch"]!["failing_schedules"]}");
        Assert.Null(agent.Runs.Failures.WorkReasonFor(agent.Current!.Plugin.Folder, ["work"]));
        await host.RefusesAsync("module schedule run hello added", null, "pools");
        await upgrade;
    }

    [Fact]
    public async Task The_operator_can_roll_back_during_a_long_watch()
    {
        await using var host = await PackageHost.StartAsync();
        await host.AskAsync("module install", host.Package("1.0.0"));
        var upgrade = host.RefusesAsync(LongWatch, host.Package("2.0.0"), "was rolled back or removed while it was being watched");
        await UntilRepliesAsync(host, "2.0.0");
        await host.RefusesAsync("module upgrade hello --dry-run", host.Package("3.0.0"), "to 2.0.0 is still being watched");

        await host.AskAsync("module rollback hello --from 2.0.0");

        await upgrade;
        Assert.Equal(("1.0.0", 1), (await host.AskAsync("hello"), host.Pieces.Count));
    }

    [Fact]
    [Trait("matrix", "full")]
    public async Task A_second_upgrade_waits_for_the_watch_so_that_its_fallback_is_a_version_that_worked()
    {
        await using var host = await PackageHost.StartAsync();
        await host.AskAsync("module install", host.Package("1.0.0"));
        var first = host.RefusesAsync(LongWatch, host.Package("2.0.0", more: FailsOnFuse), "serve broke");
        await UntilRepliesAsync(host, "2.0.0");
        var second = host.AskAsync("module upgrade hello", host.Package("3.0.0"));

        await File.WriteAllTextAsync(Fuse, "", Token);

        await first;
        Assert.Equal("hello 3.0.0 has replaced 1.0.0 and runs", await second);
    }

    [Fact]
    [Trait("matrix", "full")]
    public async Task A_package_that_failed_once_is_evaluated_again_and_a_disabled_module_is_not_watched()
    {
        await using var host = await PackageHost.StartAsync();
        await host.AskAsync("module install", host.Package("1.0.0"));
        var flaky = host.Package("2.0.0", more: FailsOnFuse);
        await File.WriteAllTextAsync(Fuse, "", Token);
        await host.RefusesAsync(LongWatch, flaky, "serve broke");
        File.Delete(Fuse);

        Assert.Equal("hello 2.0.0 has replaced 1.0.0 and runs", await host.AskAsync("module upgrade hello --watch-seconds 1", flaky));

        host.Test.Backend.Disable("hello");
        Assert.EndsWith("starts it", await host.AskAsync(LongWatch, host.Package("3.0.0")), StringComparison.Ordinal);
    }

    private static string Scheduled(string interval, string name = "work") =>
        $"@__import__('mgrp').every('{interval}')\n    def {name}(self): raise KeyError('pools')";

    private static string RecordOf(PackageHost host) => host.Test.Backend.Store[PackageRecords.ModulePrefix + "hello"];

    private static async Task UntilRepliesAsync(PackageHost host, string version) => await Eventually.SeeAsync(
        () => host.SayAsync("hello"), result => result.OutputText == version, $"{version} answers", Token);
}
