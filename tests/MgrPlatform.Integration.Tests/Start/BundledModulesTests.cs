using MgrPlatform.Integration.Tests.Kit;
using MgrPlatform.Modules.Control.Lifecycle.Machine;
using MgrPlatform.TestKit;
using MgrPlatform.TestKit.Hosting;

namespace MgrPlatform.Integration.Tests.Start;

/// <summary>A newcomer's first minute: the three bundled modules, and what is left of them without an interpreter.</summary>
public sealed class BundledModulesTests
{
    [Fact]
    public async Task The_bundled_modules_run_and_handle_commands()
    {
        await using var cluster = await InProcessCluster.StartAsync();

        Assert.Equal(
            [
                "checkup python Disabled", "diagnose dotnet Disabled", "fsstatus python Running", "preview dotnet Disabled",
                "prometheus dotnet Disabled", "rebalance dotnet Disabled", "rest dotnet Running", "volume_usage python Disabled",
                "webhook javascript Running",
            ],
            cluster.Dev.Managers.Modules.Select(module => $"{module.Name} {module.Kind} {module.State}"));
        await AssertRepliesAsync(cluster, "fs status", "webhook ls", "auth_key_list", "status", "osd tree");

        // The options of a .NET module are known although it has never been enabled.
        await cluster.SetOptionAsync("prometheus", "server_port", 9284);
        Assert.Equal(0, cluster.Module("prometheus").Runs);

        var log = await Eventually.SeeAsync(
            () => File.ReadAllLines(Path.Combine(cluster.Dev.Directory.FullPath, "mgr.x.log")),
            static lines => lines.Any(static line => line.EndsWith(" info rest: host: Running", StringComparison.Ordinal)),
            "the state change is in the manager's log",
            TestContext.Current.CancellationToken);
        Assert.Single(log, static line => line.Contains(" rest: ", StringComparison.Ordinal)
            && line.Contains("Running", StringComparison.Ordinal));
    }

    [Fact]
    [Trait("matrix", "full")]
    public async Task Without_node_only_a_module_that_asks_for_it_is_unsupported()
    {
        await using var cluster = await InProcessCluster.StartAsync(options => options with { Node = "/nowhere/node" }, static plugins =>
        {
            TestModules.Copy("greeter_js", plugins);
            TestModules.Place("greeter_js", plugins, "child", static manifest => manifest["engine"] = "node");
        });

        Assert.Equal("jint", cluster.Module("webhook").Engine);
        await cluster.AskAsync("mgr module enable greeter_js --force");
        await cluster.UntilAsync("greeter_js", static status => status.State == ModuleState.Unsupported, "refused");
        await AssertUnsupportedAsync(cluster, "greeter_js", "/nowhere/node", "Node");
        await AssertRepliesAsync(cluster, "fs status", "auth_key_list", "status");
    }

    [Fact]
    [Trait("matrix", "full")]
    public async Task Without_python_the_Python_module_reports_the_reason_and_the_rest_works()
    {
        await using var cluster = await InProcessCluster.StartAsync(options => options with { Python = "/nowhere/python3" });

        await AssertUnsupportedAsync(cluster, "fsstatus", "/nowhere/python3", "Python");
        await AssertRepliesAsync(cluster, "webhook ls", "auth_key_list", "status");
    }

    private static async Task AssertRepliesAsync(InProcessCluster cluster, params string[] commands)
    {
        foreach (var words in commands)
        {
            await cluster.AskAsync(words);
        }
    }

    private static async Task AssertUnsupportedAsync(InProcessCluster cluster, string module, string path, string language)
    {
        var status = cluster.Module(module);
        Assert.Equal(ModuleState.Unsupported, status.State);
        Assert.Contains($"{path} is not installed; install {language}", status.Reason, StringComparison.Ordinal);
        var row = await cluster.RowAsync(module);
        Assert.Contains("unsupported", row, StringComparison.Ordinal);
        Assert.Contains(path, row, StringComparison.Ordinal);
        Assert.DoesNotContain(module, await cluster.AskAsync("health detail"), StringComparison.Ordinal); // No fault of the cluster.
    }
}
