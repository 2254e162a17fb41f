using System.Text.Json.Nodes;
using MgrPlatform.Modules.Data.Catalog;
using MgrPlatform.Modules.Runs.Declarations;
using MgrPlatform.TestKit.Hosting;

namespace MgrPlatform.Modules.Tests.Host;

/// <summary>What the host reports about a module.</summary>
public sealed class HostCommandTests
{
    private const string Module = "greeter_js";

    [Fact]
    public async Task Every_module_has_the_log_options_whatever_its_language()
    {
        await using var test = await StartAsync();

        var listed = (await test.CallAsync("module options", ("module", Module))).OutputText;

        var reported = HostOptions.ListedFor(test.Backend.Reported.Single()).Select(static option => option.Name);
        foreach (var option in (string[])["log_level", "log_to_file", "log_to_cluster", "log_to_cluster_level"])
        {
            Assert.Contains(option, reported);
            Assert.Contains($"\n{option} ", listed, StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task Module_info_is_a_summary_for_the_format_plain_and_json_otherwise()
    {
        await using var test = await StartAsync();

        var summary = (await test.CallAsync("module info", ("module", Module), ("format", "plain"))).OutputText;
        var json = JsonNode.Parse((await test.CallAsync("module info", ("module", Module))).OutputText)!;

        Assert.Equal("running", (string?)json["state"]);
        Assert.Matches(@"(?m)^State: +running since ", summary);
        Assert.Matches(@"(?m)^  documents: +osd_map$", summary);
        Assert.Matches(@"(?m)^  greet js epoch +The epoch of the osd map$", summary);
    }

    private static async Task<TestModuleHost> StartAsync()
    {
        var test = await TestModuleHost.StartAsync(static (plugins, backend) =>
        {
            TestModules.Copy(Module, plugins);
            backend.Enable(Module);
        });
        await test.UntilRunningAsync(Module);
        await test.Host.WhenSettledAsync(TestContext.Current.CancellationToken);
        return test;
    }
}
