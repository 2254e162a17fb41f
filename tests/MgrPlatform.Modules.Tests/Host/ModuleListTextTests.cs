using MgrPlatform.TestKit.Hosting;

namespace MgrPlatform.Modules.Tests.Host;

public sealed class ModuleListTextTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task The_summary_of_a_module_names_its_data_directory()
    {
        await using var host = await PlannerHost.StartAsync();

        var lines = (await host.SayAsync("module info planner --format plain")).OutputText.Split('\n');

        var path = lines.Single(static line => line.StartsWith("Data dir:", StringComparison.Ordinal))["Data dir:".Length..].Trim();
        Assert.EndsWith("/data/planner", path, StringComparison.Ordinal);
        Assert.True(Directory.Exists(path), path);
    }

    [Fact]
    public async Task A_disabled_module_that_would_not_load_is_listed_with_the_reason()
    {
        await using var test = await TestModuleHost.StartAsync(
            static (plugins, _) =>
            {
                TestModuleHost.WriteFile(plugins, "broken", "module.py", "raise ValueError('no good')");
                TestModuleHost.WriteFile(plugins, "typo", "plugin.json", """{"name": "typo", "language": "pyhton"}""");
            },
            static options => options with { DescribesDisabled = true });

        await test.UntilAsync("broken", static status => status.Reason.Length > 0, "described");
        await test.Host.WhenSettledAsync(Token);

        var list = (await test.CallAsync("module ls")).OutputText;
        Assert.Matches("broken .* disabled .* would not run: .*no good", list);
        Assert.Matches("typo .* disabled .* would not run: .*'pyhton'", list);
    }

    [Fact]
    public async Task Every_output_but_compact_json_ends_with_one_newline()
    {
        await using var host = await PlannerHost.StartAsync();
        string[] readers = ["ls", "info planner", "options planner", "schedule ls", "secret ls"];
        string[] commands =
        [
            .. readers, .. readers.Select(static words => $"{words} --format json-pretty"), "info planner --format plain",
            "ls --format yaml", "actions planner --format json-pretty", "mode planner observe", "mode planner act", "detach planner",
            "attach planner", "detach planner", "logs planner",
        ];

        foreach (var words in commands)
        {
            var result = await host.SayAsync($"module {words}");
            Assert.True(result.OutputText is [.., not '\n', '\n'], $"module {words}: {result.Status}\n{result.OutputText}");
        }

        Assert.EndsWith("]", (await host.SayAsync("module ls --format json")).OutputText, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_successful_reload_clears_the_error_of_a_failed_one()
    {
        await using var host = await PlannerHost.StartAsync();
        host.Test.WriteFile("planner", "broken.py", "def (");
        host.Test.WriteFile("planner", "plugin.json", """{"name": "planner", "language": "python", "entry": "broken.py"}""");
        Assert.NotNull(await host.Test.Host.ReloadAsync("planner", Token));
        Assert.StartsWith("not reloaded: ", host.Test.Module("planner").LastError, StringComparison.Ordinal);

        host.Test.WriteFile("planner", "plugin.json", """{"name": "planner", "language": "python"}""");
        Assert.Null(await host.Test.Host.ReloadAsync("planner", Token));

        Assert.Equal("", host.Test.Module("planner").LastError);
    }

    [Fact]
    public async Task A_new_version_is_logged_and_inherits_neither_the_last_error_nor_the_need_for_a_reload()
    {
        await using var host = await PlannerHost.StartAsync();
        await host.SetAsync("behavior", "fail");
        await host.SetAsync("port", "2");
        await host.SayAsync("module schedule run planner job");
        var before = host.Test.Module("planner");
        Assert.NotEmpty(before.LastError);
        Assert.Contains("old value of port, ", (await host.SayAsync("module options planner")).Status, StringComparison.Ordinal);

        host.Test.WriteFile("planner", "plugin.json", """{"name": "planner", "language": "python", "version": "2.0.0"}""");
        Assert.Null(await host.Test.Host.ReloadAsync("planner", Token));

        var after = host.Test.Module("planner");
        Assert.Equal(("", true), (after.LastError, after.Since > before.Since));
        Assert.Contains("has version '2.0.0', which replaces '0.0.0'", host.Test.Logs("planner"), StringComparison.Ordinal);
        Assert.Equal("", (await host.SayAsync("module options planner")).Status);
    }
}
