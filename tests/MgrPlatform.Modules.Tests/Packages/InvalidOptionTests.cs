using System.Text.Json.Nodes;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Tests.Remedies;
using MgrPlatform.TestKit;

namespace MgrPlatform.Modules.Tests.Packages;

/// <summary>A stored value that the module's code does not allow never becomes the default.</summary>
[Trait("tier", "slow")]
public sealed class InvalidOptionTests
{
    private const string Key = "mgr/hello/keep";
    private const string Check = "MGR_MODULE_OPTION";
    private const string Text = "'default': '30d'";
    private const string Number = "'type': 'int', 'default': 30, 'max': 400";

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(Key, "365d", Number)]
    [InlineData(Key, "500", Number)]
    [InlineData("mgr/hello/y/keep", "365d", Number)]
    [InlineData(Key, "never", "'enum_allowed': ['day', 'week']")]
    public async Task An_upgrade_is_refused_until_the_suggested_line_has_run(string key, string value, string declaration)
    {
        await using var host = await StartAsync(Text, value, key);
        var package = Package(host, "2.0.0", declaration);

        var error = await host.ErrorOfAsync("module upgrade hello", package);

        Assert.Contains($"'ceph config set mgr {key} VALUE --force'", error, StringComparison.Ordinal);
        Assert.Contains($"'ceph config rm mgr {key}'", error, StringComparison.Ordinal);
        Assert.Equal(("1.0.0", value), (await host.AskAsync("hello"), host.Test.Backend.Options[key]));
        await host.Test.Backend.SetOptionAsync(key, null, Token);
        await host.AskAsync("module upgrade hello", package);
    }

    [Theory]
    [InlineData("--option keep=365", "365")]
    [InlineData("--reset-option keep", "30")]
    public async Task A_command_that_replaces_the_value_proceeds_and_so_does_its_rollback(string flag, string expected)
    {
        await using var host = await StartAsync(Text, "365d");

        await host.AskAsync($"module upgrade hello {flag}", Package(host, "2.0.0", Number));

        Assert.Equal(expected, await host.AskAsync("keep"));
        await host.AskAsync("module rollback hello --from 2.0.0");
        Assert.Equal("365d", await host.AskAsync("keep"));
    }

    [Theory]
    [InlineData("yes", "'type': 'bool'", "True")]
    [InlineData("5m", "'type': 'secs'", "300")]
    [InlineData("0", "'type': 'int', 'default': 0, 'min': 1", "0")]
    public async Task A_value_that_the_new_code_can_read_is_kept(string value, string declaration, string expected)
    {
        await using var host = await StartAsync(Text, value);
        await host.Test.Backend.SetOptionAsync("mgr/hello/undeclared", "x", Token);

        await host.AskAsync("module upgrade hello", Package(host, "2.0.0", declaration));

        Assert.Equal(expected, await host.AskAsync("keep"));
    }

    [Fact]
    public async Task A_rollback_is_refused_for_a_value_that_was_set_after_the_upgrade()
    {
        await using var host = await StartAsync(Number, "365");
        await host.AskAsync("module upgrade hello", Package(host, "2.0.0", Text));
        await host.Test.Backend.SetOptionAsync(Key, "365d", Token);

        await host.RefusesAsync("module rollback hello --from 2.0.0", null, $"'ceph config set mgr {Key} VALUE --force'");

        Assert.Equal("2.0.0", await host.AskAsync("hello"));
    }

    [Theory]
    [InlineData("73O")]
    [InlineData("500")]
    public async Task A_forced_value_cannot_be_read_and_is_reported_until_it_is_corrected(string value)
    {
        await using var host = await StartAsync(Number, "365");

        await host.Test.Backend.SetOptionAsync(Key, value, Token);

        await host.UntilHealthAsync(Check, $"'ceph config set mgr {Key} VALUE'"); // With --force, it would accept another invalid value.
        await host.RefusesAsync("keep", null, Key);
        await host.AskAsync("module reload hello");
        await host.RefusesAsync("keep", null, Key);
        Assert.Equal("1.0.0", await host.AskAsync("hello"));
        Assert.Equal(-Errno.Invalid, (await host.SayAsync("module wait hello --seconds 0")).Code);
        Assert.False((bool)JsonNode.Parse(await host.AskAsync("module info hello"))!["works"]!);

        await host.Test.Backend.SetOptionAsync(Key, "40", Token);
        await host.UntilHealthAsync(Check, "none");
        await host.AskAsync("module wait hello --seconds 0");
        Assert.Equal("40", await host.AskAsync("keep"));
    }

    [Fact]
    public async Task No_message_has_the_value_of_a_secret()
    {
        await using var host = await StartAsync("'secret': True", value: null);
        await host.AskAsync("module secret set hello keep", [.. "hunter2"u8]);

        var error = await host.ErrorOfAsync("module upgrade hello", Package(host, "2.0.0", Number));

        Assert.Contains("'ceph module secret rm hello keep'", error, StringComparison.Ordinal);
        Assert.DoesNotContain("hunter2", error, StringComparison.Ordinal);
        await host.AskAsync("module secret rm hello keep");
        await host.AskAsync("module upgrade hello", Package(host, "2.0.0", Number));
    }

    [Fact]
    public async Task A_module_for_ceph_mgr_still_gets_the_default()
    {
        await using var host = await PackageHost.StartAsync();
        await host.AskAsync("module install", Package(host, "1.0.0", Number, """ "compatibility": "ceph-mgr" """));
        await host.Test.Backend.SetOptionAsync(Key, "365", Token);
        await UntilReadsAsync("365");

        await host.Test.Backend.SetOptionAsync(Key, "73O", Token);

        await UntilReadsAsync("30");
        await host.AskAsync("module wait hello --seconds 0");

        Task UntilReadsAsync(string value) => Eventually.SeeAsync(() => host.AskAsync("keep"), read => read == value, value, Token);
    }

    [Theory]
    [InlineData("memory_mib", "2G", "")]
    [InlineData("processes", "-1", "")]
    [InlineData("data_mib", "much", "")]
    [InlineData("command_deadline_s", "5 min", """ "compatibility": "ceph-mgr" """)]
    [InlineData("sandbox", "enabled", """ "sandbox": false """)]
    public async Task A_module_does_not_start_with_an_invalid_limit_or_sandbox(string option, string value, string fields)
    {
        var key = $"mgr/hello/{option}";
        await using var first = await PackageHost.StartAsync();
        await first.AskAsync("module install", first.Package("1.0.0", fields: fields));

        await first.Test.Backend.SetOptionAsync(key, value, Token);

        await first.UntilHealthAsync(Check, $"but cannot start again: the option {key} has an invalid value");
        await first.RefusesAsync("module reload hello", null, key);
        await first.RefusesAsync("module upgrade hello", first.Package("2.0.0", fields: fields), "nothing was changed");
        Assert.Equal("1.0.0", await first.AskAsync("hello"));

        await using var second = await PackageHost.StartAsync(first);
        await second.RefusesAsync("module wait hello --seconds 0", null, $"'ceph config rm mgr {key}'");
        await second.Test.Backend.SetOptionAsync(key, null, Token);
        await second.AskAsync("module wait hello --seconds 0");
    }

    [Theory]
    [InlineData("sandbox", "enabled", """ "sandbox": false """, "still runs, with its previous limits and without a sandbox")]
    [InlineData("memory_mib", "2G", """ "sandbox": {} """, "still runs with its previous limits and sandbox")]
    [InlineData("data_mib", "2G", "", "a whole number of MiB such as 2048")]
    public async Task A_refused_reload_is_repeated_when_its_value_is_corrected(string option, string value, string fields, string warning)
    {
        var key = $"mgr/hello/{option}";
        await using var host = await PackageHost.StartAsync();
        await host.AskAsync("module install", host.Package("1.0.0", fields: fields));
        await host.Test.Backend.SetOptionAsync(key, value, Token);
        await host.UntilHealthAsync(Check, warning);
        await host.RefusesAsync("module reload hello", null, key);

        await host.Test.Backend.SetOptionAsync(key, null, Token);

        await Eventually.SeeAsync(
            () => host.AskAsync("module info hello"), static info => $"{JsonNode.Parse(info)!["reload_problem"]}" == "", "it has reloaded",
            Token);
    }

    [Fact]
    public async Task A_running_module_keeps_its_last_valid_limit()
    {
        await using var host = await StartAsync(Text, value: null);
        foreach (var value in (string[])["4K", "8 GiB"])
        {
            await host.Test.Backend.SetOptionAsync("mgr/hello/memory_mib", value, Token);

            Assert.Equal(4000, (int)JsonNode.Parse(await host.AskAsync("module info hello"))!["limits"]!["memory_mib"]!);
        }
    }

    [Fact]
    public async Task A_module_may_have_its_own_option_with_the_name_of_one_of_the_host()
    {
        await using var host = await PackageHost.StartAsync();
        await host.Test.Backend.SetOptionAsync("mgr/hello/sandbox", "staging", Token);

        await host.AskAsync("module install", host.Package("1.0.0", more: "MODULE_OPTIONS = [{'name': 'sandbox'}]"));

        await host.AskAsync("module wait hello --seconds 0");
    }

    [Theory]
    [InlineData("log_level", "verbose")]
    [InlineData("log_to_cluster", "yes")]
    public async Task An_invalid_log_option_is_reported_and_the_module_works(string option, string value)
    {
        await using var host = await StartAsync(Text, value, $"mgr/hello/{option}");

        await host.UntilHealthAsync(Check, $"does not log as configured: the option mgr/hello/{option} has an invalid value");
        await host.AskAsync("module wait hello --seconds 0");
    }

    private static async Task<PackageHost> StartAsync(string declaration, string? value, string key = Key)
    {
        var host = await PackageHost.StartAsync();
        await host.Test.Backend.SetOptionAsync(key, value, Token);
        await host.AskAsync("module install", Package(host, "1.0.0", declaration));
        return host;
    }

    private static byte[] Package(PackageHost host, string version, string declaration, string fields = "")
    {
        var code = $$"""
            MODULE_OPTIONS = [{'name': 'keep', {{declaration}}}]
                @CLIReadCommand('keep')
                def keep(self): return 0, str(self.get_module_option('keep')), ''
            """;
        return host.Package(version, more: code, fields: fields);
    }
}
