using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using MgrPlatform.Commands;
using MgrPlatform.TestKit;

namespace MgrPlatform.Modules.Tests.Packages;

/// <summary>Options that arrive with a package, and <c>module wait</c>.</summary>
[Trait("tier", "slow")]
public sealed class UpgradeOptionTests
{
    private const string Days = "mgr/hello/days";
    private const string Hosts = "mgr/hello/hosts";
    private const string Record = "mgr/.packages/modules/hello";
    private const int MaxRecordLength = 64 * 1024; // The monitors' default limit for a key.

    private const string Declared = """
        MODULE_OPTIONS = [{'name': 'days', 'type': 'int', 'default': 30, 'max': 400}, {'name': 'token', 'secret': True}, {'name': 'hosts'}]
            def __init__(self, *a): super().__init__(*a); self.days = self.get_module_option('days'); 1 / self.days
            def migrate_store(self, old): self.set_store('migrated', str(self.get_module_option('days')))
            def serve(self): self.set_store('served', self.get_store('served', '') + '%d;' % self.days); 1 / (self.days - 13)
        """;

    [Fact]
    public async Task The_first_run_and_its_migration_see_the_options_and_a_rollback_restores_the_old_ones()
    {
        await using var host = await StartAsync();

        await host.AskAsync("module upgrade hello --option days=365 --reset-option log_level", Package(host, "2.0.0", storeVersion: 2));

        Assert.Equal("365", host.Test.Backend.Store["mgr/hello/migrated"]);
        await ServedAsync(host, "7;365;");
        Assert.Equal([$"{Days}=365"], Options(host));
        await host.AskAsync("module rollback hello --restore-data --from 2.0.0");
        await ServedAsync(host, "7;7;");
        Assert.Equal([$"{Days}=7", "mgr/hello/log_level=info"], Options(host));
    }

    [Fact]
    public async Task A_rollback_keeps_a_value_that_was_changed_after_the_upgrade()
    {
        await using var host = await StartAsync();
        await host.AskAsync("module upgrade hello --option days=30 --option hosts=a", Package(host, "1.1.0"));
        await host.Test.Backend.SetOptionAsync(Days, "365", TestContext.Current.CancellationToken);

        var result = await host.SayAsync("module rollback hello --from 1.1.0");

        await ServedAsync(host, "7;30;365;");
        Assert.Equal([$"{Days}=365", "mgr/hello/log_level=info"], Options(host));
        Assert.Matches("previous values again: hosts\n.*keep their values: days$", result.Status);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_long_value_can_replace_another_one_and_is_rolled_back_unless_it_was_changed(bool isChanged)
    {
        const int Length = 40_000;
        var (old, next, changed) = (new string('a', Length), new string('b', Length), new string('b', Length - 1) + "c");
        await using var host = await StartAsync();
        await host.Test.Backend.SetOptionAsync(Hosts, old, TestContext.Current.CancellationToken);

        await host.AskAsync($"module upgrade hello --option hosts={next}", Package(host, "1.1.0"));

        Assert.InRange(host.Test.Backend.Store[Record].Length, Length, MaxRecordLength);
        await StoredAsync(host, next, Hosts);
        await host.Test.Backend.SetOptionAsync(Hosts, isChanged ? changed : next, TestContext.Current.CancellationToken);
        var result = await host.SayAsync("module rollback hello --from 1.1.0");
        Assert.Contains(isChanged ? "keep their values: hosts" : "previous values again: hosts", result.Status, StringComparison.Ordinal);
        await StoredAsync(host, isChanged ? changed : old, Hosts);
    }

    [Fact]
    public async Task A_record_without_space_for_the_new_values_is_stored_and_rolled_back_without_them()
    {
        var names = Enumerable.Range(0, 500).Select(static number => $"o{number}").ToList();
        var declared = $"MODULE_OPTIONS = [{string.Join(", ", names.Select(static name => $"{{'name': '{name}'}}"))}]";
        string Arguments(char letter) => string.Join(' ', names.Select(name => $"--option {name}={new string(letter, 100)}"));
        await using var host = await PackageHost.StartAsync();
        await host.AskAsync($"module install {Arguments('a')}", host.Package("1.0.0", more: declared));

        await host.AskAsync($"module upgrade hello {Arguments('b')}", host.Package("1.1.0", more: declared));

        Assert.InRange(host.Test.Backend.Store[Record].Length, 50_000, MaxRecordLength);
        string[] keys = [.. names.Select(static name => $"mgr/hello/{name}")];
        await StoredAsync(host, new string('b', 100), keys);
        await host.AskAsync("module rollback hello --from 1.1.0");
        await StoredAsync(host, new string('a', 100), keys);
    }

    [Theory]
    [InlineData("--option days=999", "cannot be '999'")]
    [InlineData("--option day=1", "did you mean 'days'")]
    [InlineData("--option days", "NAME=VALUE")]
    [InlineData("--option mgr/hello/days=1", "omit the prefix")]
    [InlineData("--option days=1 --reset-option days", "given twice")]
    [InlineData("--option token=abc", "module secret set hello token")]
    [InlineData("--option days=0", "ZeroDivisionError")]
    public async Task An_invalid_option_fails_the_upgrade_while_the_old_code_still_runs(string arguments, string reason)
    {
        await using var host = await StartAsync();
        var options = Options(host);

        await host.RefusesAsync($"module upgrade hello {arguments}", Package(host, "1.1.0"), reason);

        await host.AskAsync("module wait hello --seconds 0");
        Assert.Equal("1.0.0", await host.AskAsync("hello"));
        Assert.Equal(options, Options(host));
        Assert.Equal(0, host.Test.Module("hello").Restarts);
    }

    [Fact]
    public async Task A_value_keeps_its_commas()
    {
        await using var host = await PackageHost.StartAsync();

        await host.AskAsync("module install --no-enable --option hosts=a,b,/c?d=e --option days=7", Package(host, "1.0.0"));

        Assert.Equal([$"{Days}=7", "mgr/hello/hosts=a,b,/c?d=e"], Options(host));
    }

    [Fact]
    public async Task An_automatic_rollback_restores_the_options_before_the_old_code_starts()
    {
        await using var host = await StartAsync();

        await host.RefusesAsync("module upgrade hello --watch-seconds 600 --option days=13", Package(host, "1.1.0"), "1.0.0 was restored");

        await ServedAsync(host, "7;(13;)+7;");
        Assert.Equal("7", host.Test.Backend.Options[Days]);
    }

    [Fact]
    public async Task A_disabled_module_gets_its_options_at_once_and_a_repeated_command_changes_nothing()
    {
        await using var host = await PackageHost.StartAsync();
        var package = Package(host, "1.0.0");

        await host.AskAsync("module install --no-enable --option days=7", package);

        Assert.Equal([$"{Days}=7"], Options(host));
        Assert.Matches("was installed already", await host.AskAsync("module install --no-enable --option days=7", package));
        await host.RefusesAsync("module install --no-enable --option days=8", package, "config set mgr mgr/hello/days");
    }

    [Fact]
    public async Task Wait_fails_for_a_module_that_is_running_but_has_not_taken_its_options()
    {
        await using var host = await StartAsync();
        Assert.Equal("module 'hello' works", await host.AskAsync("module wait hello --seconds 0"));
        Assert.Equal(-Errno.TimedOut, (await host.SayAsync("module wait hello --seconds 600 --timeout 0")).Code);
        await host.Test.Backend.SetOptionAsync(Days, "0", TestContext.Current.CancellationToken);
        await host.RefusesAsync("module reload hello", null, "the old code still runs");

        await host.RefusesAsync("module wait hello", null, "still runs its old code");

        var info = JsonNode.Parse(await host.AskAsync("module info hello"))!;
        Assert.Equal(("running", false), ((string)info["state"]!, (bool)info["works"]!));
    }

    private static async Task<PackageHost> StartAsync()
    {
        var host = await PackageHost.StartAsync();
        await host.AskAsync("module install --option days=7 --option log_level=info", Package(host, "1.0.0"));
        await ServedAsync(host, "7;");
        return host;
    }

    private static byte[] Package(PackageHost host, string version, int storeVersion = 1) => host.Package(
        version, more: Declared, fields: $$""" "store_version": {{storeVersion}}, "capabilities": {"store": ["*"]} """);

    private static string[] Options(PackageHost host) => [.. host.Test.Backend.Options.Select(static pair => $"{pair.Key}={pair.Value}")];

    /// <summary>A command can return before the manager has written the options that arrived with it.</summary>
    private static Task<int> StoredAsync(PackageHost host, string value, params string[] keys) => Eventually.SeeAsync(
        () => keys.Count(key => host.Test.Backend.Options.GetValueOrDefault(key) == value),
        count => count == keys.Length,
        "the options to be stored",
        TestContext.Current.CancellationToken);

    /// <param name="pattern">The values of the option with which each <c>serve</c> has begun.</param>
    private static Task<string> ServedAsync(PackageHost host, string pattern) => Eventually.SeeAsync(
        () => host.Test.Backend.Store.GetValueOrDefault("mgr/hello/served", ""),
        served => Regex.IsMatch(served, $"^{pattern}$"),
        pattern,
        TestContext.Current.CancellationToken);
}
