using System.Collections.Concurrent;
using System.Text.Json;
using MgrPlatform.Modules.Control.Lifecycle.Agents;
using MgrPlatform.Modules.Control.Lifecycle.Machine;
using MgrPlatform.Modules.Data.Backend;
using MgrPlatform.Modules.Features.Documents;
using MgrPlatform.TestKit;
using MgrPlatform.TestKit.Hosting;

namespace MgrPlatform.Modules.Tests.Host;

public sealed class StandbyAndQueryTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("deputy_py")]
    [InlineData("deputy_js")]
    [InlineData("deputy_net", Traits = ["tier", "slow"])]
    public async Task The_active_run_replaces_the_standby_run_and_its_OSD_query_is_removed_when_it_stops(string module)
    {
        var queries = new OneQuery();
        await using var test = await TestModuleHost.StandByAsync((plugins, backend) =>
        {
            foreach (var file in Directory.GetFiles(RepositoryFolder.File($"tests/assets/modules/{module}")))
            {
                TestModuleHost.WriteFile(plugins, module, Path.GetFileName(file), File.ReadAllText(file));
            }

            backend.Publish("mgr_map", $$"""{"standbys": [], "services": {"{{module}}": "http://active/"} }""");
            backend.PerfQueries = queries;
            backend.Enable(module);
        });
        Task UntilLoggedAsync(string text) =>
            Eventually.SeeAsync(() => test.Logs(module), log => log.Contains(text, StringComparison.Ordinal), text, Token);
        await UntilLoggedAsync("go to http://active/");
        Assert.Null(queries.Asked);

        await test.Host.StartAsync(Token);

        await UntilLoggedAsync("pool 7: 42");
        Assert.Equal((2, 0), (test.Module(module).CurrentRun, test.Module(module).Restarts));
        Assert.Equal(("osd", (2, "(.*)"), 2), (queries.Asked!.Service, queries.Asked.Keys.Single(), queries.Asked.Counters.Single()));
        test.Backend.Disable(module);
        await Eventually.SeeAsync(() => test.Logs(module), _ => queries.Asked is null, "the query is removed", Token);
    }

    [Fact]
    public async Task A_module_keeps_its_options_between_the_standbys_run_and_the_active_one()
    {
        await using var test = await TestModuleHost.StandByAsync(static (plugins, backend) =>
        {
            var manifest = File.ReadAllText(RepositoryFolder.File("tests/assets/modules/deputy_py/plugin.json"));
            TestModuleHost.WriteFile(plugins, "deputy_py", "plugin.json", manifest);
            TestModuleHost.WriteFile(plugins, "deputy_py", "module.py", """
                from mgr_module import MgrModule, MgrStandbyModule

                class Module(MgrModule):
                    MODULE_OPTIONS = [{'name': 'port', 'type': 'int'}]

                class StandbyModule(MgrStandbyModule):
                    def serve(self):
                        pass
                """);
            backend.Enable("deputy_py");
        });
        await Eventually.SeeAsync(() => test.Module("deputy_py").State, static state => state == ModuleState.Warm, "it is held", Token);
        ConcurrentQueue<ModuleStatus> seen = new();
        test.Host.ModuleChanged += seen.Enqueue;

        await test.Host.StartAsync(Token);

        await Eventually.SeeAsync(seen.ToArray, static all => all.Any(static one => one.State == ModuleState.Running), "it runs", Token);
        Assert.Contains(seen, static status => status.State == ModuleState.Starting);
        Assert.All(seen, static status => Assert.Contains(status.Options, static option => option.Name == "port"));
    }

    [Theory]
    [InlineData("pool", "(.*)", "null", "not one of client_id")]
    [InlineData("pool_id", ".*", "null", "needs a group")]
    [InlineData("pool_id", "(?<a>.)", "null", "needs a group")]
    [InlineData("pool_id", "(a{)", "null", "needs a group")]
    [InlineData("pool_id", "((.)", "null", "Not enough")]
    [InlineData("pool_id", "(.)", """{"order_by": "bytes", "max_count": 1}""", "one of the query's counters")]
    [InlineData("pool_id", "(.)", """{"order_by": "ops", "max_count": 0}""", "1 or more")]
    [InlineData("pool_id", "(.)", "7", "expected an object")]
    public void A_query_that_could_crash_a_daemon_is_refused(string type, string regex, string limit, string reason)
    {
        var query = JsonElement.Parse($$"""
            {"key_descriptor": [{"type": "{{type}}", "regex": "{{regex}}"}], "performance_counter_descriptors": ["ops"],
             "limit": {{limit}} }
            """);

        var refusal = Assert.Throws<PluginSdk.ModuleCallException>(() => PerfQueryReader.Read("osd", query));

        Assert.Contains(reason, refusal.Message, StringComparison.Ordinal);
    }

    private sealed class OneQuery : IPerfQueries
    {
        public PerfQuery? Asked { get; private set; }

        public long Add(PerfQuery query)
        {
            Asked = query;
            return 1;
        }

        public void Remove(long id) => Asked = null;

        public PerfQueryResult Take(long id) => new([new([["7"]], [42, 0])], 0, [], 0);
    }
}
