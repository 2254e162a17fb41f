using System.Text.Json.Nodes;
using MgrPlatform.Cli.Scaffold;
using MgrPlatform.PluginSdk.Testing;
using MgrPlatform.TestKit;
using MgrPlatform.TestKit.Hosting;
using ApiKeyKind = MgrPlatform.PluginSdk.ApiKeyKind;

namespace MgrPlatform.Cli.Tests.Plugins;

/// <summary>Nothing here polls, because each call of the fixture must return only when its effect is visible.</summary>
[Trait("tier", "slow")]
[Trait("matrix", "full")]
public sealed class TestClusterTests
{
    private const string Code = """
        from mgr_module import CLIReadCommand, MgrModule
        from mgrp import Counter, every, now, route
        class Module(MgrModule):
            runs = Counter("runs_total", "Runs", labels=["kind"])
            @every("10m")
            def tick(self):
                self.runs.labels(kind="tick").inc()
                self.set_store("times", self.get_store("times", "") + now().strftime("%H:%M "))
                self.set_health_checks({"PROBE": {"severity": self.get_store("severity", "warning"), "summary": "probe"}})
            @route("POST", "/echo")
            def echo(self, request):
                return request.json()
            @CLIReadCommand("peek")
            def peek(self):
                return 0, open("OUTSIDE").read(), ""
        """;

    private readonly string _folder = Path.Combine(Directory.CreateTempSubdirectory("mgrp-").FullName, "probe");

    // The fixture starts the first mgrp in the PATH, unless MGRP names one.
    static TestClusterTests() =>
        Environment.SetEnvironmentVariable("PATH", $"{AppContext.BaseDirectory}:{Environment.GetEnvironmentVariable("PATH")}");

    public TestClusterTests()
    {
        PluginScaffold.Write(_folder, "python", SdkDirectory.Of("python"));
        var outside = Path.Combine(Path.GetDirectoryName(_folder)!, "outside");
        File.WriteAllText(outside, "");
        File.WriteAllText(Path.Combine(_folder, "module.py"), Code.Replace("OUTSIDE", outside, StringComparison.Ordinal));
        WriteManifest("""{"name": "probe", "language": "python", "capabilities": {"store": ["*"], "health": true}, "sandbox": {}}""");
    }

    [Fact]
    public async Task The_error_for_a_value_above_the_monitors_limit_names_its_key_and_its_size()
    {
        const string Command = "\n    @CLIReadCommand('grow')\n    def grow(self): self.set_store('samples', 'ü' * 40000)";
        File.AppendAllText(Path.Combine(_folder, "module.py"), Command);
        await using var cluster = await Cluster.StartAsync(_folder);

        var error = await Assert.ThrowsAsync<ClusterException>(() => cluster.CephAsync("grow"));

        Assert.Contains("the value of 'samples' is too long: it has 80000 bytes", error.Message, StringComparison.Ordinal);
        Assert.Contains("split it over several keys", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_test_names_the_caller_and_its_kind_of_key()
    {
        const string Routes = """

                @route("POST", "/who")
                def who(self, request): return f"{request.caller} {request.key_kind}"
                @route("GET", "/admin", perm="admin")
                def admin(self): return "granted"
            """;
        File.AppendAllText(Path.Combine(_folder, "module.py"), Routes);
        await using var cluster = await Cluster.StartAsync(_folder);

        Assert.Equal((200, "test full"), await cluster.RequestAsync("POST", "/who"));
        Assert.Equal((200, "red module"), await cluster.RequestAsAsync("red", ApiKeyKind.Module, "POST", "/who"));
        Assert.Equal(403, (await cluster.RequestAsAsync("guest", ApiKeyKind.ReadOnly, "POST", "/who")).Status);
        Assert.Equal(403, (await cluster.RequestAsAsync("red", ApiKeyKind.Module, "GET", "/admin")).Status);
        Assert.Equal((200, "granted"), await cluster.RequestAsync("GET", "/admin"));

        var python = $"""
            from mgrp_cluster import Cluster
            with Cluster("{_folder}") as cluster:
                print(cluster.request("POST", "/who", caller="red", key_kind="module").text)
            """;
        var run = await ToolRun.RunAsync(SdkDirectory.Of("python"), "python3", "-B", "-c", python);
        Assert.Contains("red module", run.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_JavaScript_test_names_the_caller_and_its_kind_of_key()
    {
        Require.Runtime("node");
        WriteManifest("""{"name": "probe", "language": "javascript", "sandbox": {}}""");
        File.WriteAllText(Path.Combine(_folder, "index.mjs"), """
            import { defineModule } from 'mgrp';
            export default defineModule({ routes: {
              'GET /who': { handler: ({ caller, keyKind }) => `${caller} ${keyKind}` },
              'GET /admin': { perm: 'admin', handler: () => 'granted' },
            } });
            """);
        var script = $$"""
            import { Cluster } from '{{SdkDirectory.Of("javascript")}}/lib/testing/cluster.js';
            const cluster = await Cluster.start('.');
            const asRed = (path) => cluster.request('GET', path, undefined, { caller: 'red', keyKind: 'module' });
            console.log((await asRed('/who')).text, `${(await asRed('/admin')).status}`, (await cluster.request('GET', '/admin')).text);
            await cluster.close();
            """;

        var run = await ToolRun.RunAsync(_folder, "node", "--input-type=module", "-e", script);

        Assert.Contains("red module 403 granted", run.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_test_runs_the_migration_step_by_removing_the_version_and_reloading()
    {
        const string Step = "\n    def migrate_store(self, old): self.set_store('new', self.get_store('old'))";
        File.AppendAllText(Path.Combine(_folder, "module.py"), Step);
        WriteManifest("""{"name": "probe", "language": "python", "store_version": 2, "capabilities": {"store": ["*"]}}""");
        await using var cluster = await Cluster.StartAsync(_folder);

        await cluster.CephAsync("config-key set mgr/probe/old value");
        await cluster.CephAsync("config-key rm mgr/.store-versions/probe");
        await cluster.CephAsync("module reload probe");

        Assert.Equal("value", await cluster.CephAsync("config-key get mgr/probe/new"));
    }

    [Fact]
    public async Task Schedules_follow_the_clock_across_a_failover_and_their_failure_fails_the_call()
    {
        await using var cluster = await Cluster.StartAsync(_folder);
        Assert.Null(await cluster.MetricAsync("runs_total", ("kind", "tick")));

        await cluster.AdvanceAsync("25m");
        Assert.Equal(2, await cluster.MetricAsync("runs_total", ("kind", "tick")));
        Assert.NotNull((await cluster.JsonAsync("health"))["checks"]!["PROBE"]);
        Assert.Contains("PROBE", $"{await cluster.GetAsync("health")}", StringComparison.Ordinal);

        await cluster.SetDocumentAsync("df", new JsonObject { ["made"] = "up" });
        await cluster.FailoverAsync();
        await cluster.AdvanceAsync("5m");
        Assert.Equal("y", $"{(await cluster.JsonAsync("mgr stat"))["active_name"]}");
        Assert.Equal("up", $"{(await cluster.GetAsync("df"))["made"]}");
        await cluster.FailoverAsync();
        await cluster.CephAsync("module reload probe");
        await cluster.AdvanceAsync("10m");
        Assert.Equal("00:10 00:20 00:30 00:40 ", await cluster.CephAsync("config-key get mgr/probe/times"));

        await FailsAsync(cluster.CephAsync("peek"), "the sandbox does not allow");
        await FailsAsync(cluster.CephAsync("osd nonsense"), "invalid command");
        await FailsAsync(cluster.AdvanceAsync("soon"), "is not a duration");
        await FailsAsync(cluster.FailOsdAsync(9), "osd.9 does not exist");
        await FailsAsync(cluster.RequestAsync("GET", "/nothing"), "has no route");
        Assert.Equal((200, "[7]"), await cluster.RequestAsync("POST", "/echo", new JsonArray(7)));
        await cluster.CephAsync("config-key set mgr/probe/severity", input: "HEALTH_WARN");
        await FailsAsync(cluster.AdvanceAsync("1h"), "is not one of warning, error");
    }

    [Fact]
    public async Task Data_moves_only_when_the_test_finishes_the_backfill()
    {
        await using var cluster = await Cluster.StartAsync(_folder, new() { Osds = 24, Pgs = 256 });
        async Task<string> StatesAsync() =>
            string.Join(' ', (await cluster.GetAsync("pg_summary"))["all"]!.AsObject().Select(static state => state.Key));

        await cluster.FailOsdAsync(3);
        Assert.Contains("degraded", await StatesAsync(), StringComparison.Ordinal);
        await cluster.StartOsdAsync(3);
        await cluster.CephAsync("osd out 5");
        Assert.NotEmpty((await cluster.GetAsync("osd_map"))["pg_temp"]!.AsArray());
        await cluster.CephAsync("osd set nobackfill");
        await cluster.FinishBackfillAsync();
        Assert.Contains("backfill_wait", await StatesAsync(), StringComparison.Ordinal);

        await cluster.CephAsync("osd unset nobackfill");
        await cluster.FinishBackfillAsync();
        Assert.Equal("active+clean", await StatesAsync());
        Assert.Empty((await cluster.GetAsync("osd_map"))["pg_temp"]!.AsArray());
    }

    [Theory]
    [InlineData(null)]
    [InlineData(8)]
    public async Task Scrub_stamps_and_their_health_check_follow_the_clock(int? osds)
    {
        await using var cluster = await Cluster.StartAsync(_folder, new() { Osds = osds });
        await cluster.CephAsync("config set global osd_deep_scrub_interval 60");
        async Task<JsonNode> FirstPgAsync() => (await cluster.GetAsync("pg_stats"))["pg_stats"]![0]!;
        Assert.StartsWith("2026-01-01T00:00:00", $"{(await FirstPgAsync())["last_deep_scrub_stamp"]}", StringComparison.Ordinal);
        Assert.DoesNotContain("SCRUBBED", await cluster.CephAsync("health detail"), StringComparison.Ordinal);

        await cluster.AdvanceAsync("5m");
        Assert.Contains("PG_NOT_DEEP_SCRUBBED", await cluster.CephAsync("health detail"), StringComparison.Ordinal);
        await cluster.CephAsync("osd deep-scrub all");

        Assert.StartsWith("2026-01-01T00:05:00", $"{(await FirstPgAsync())["last_deep_scrub_stamp"]}", StringComparison.Ordinal);
        Assert.DoesNotContain("SCRUBBED", await cluster.CephAsync("health detail"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_test_uses_the_commands_of_the_prompt()
    {
        await using var cluster = await Cluster.StartAsync(_folder, new() { Osds = 16, Pgs = 128, DbSize = "300G" });
        Assert.Equal("1", $"{(await cluster.JsonAsync("osd metadata 0"))["bluefs_dedicated_db"]}");

        await cluster.PromptAsync("latency osd.2 250");
        Assert.Contains("250", await cluster.CephAsync("osd perf"), StringComparison.Ordinal);
        await cluster.PromptAsync("stop host node-001");
        Assert.Equal(14, (int)(await cluster.JsonAsync("osd stat"))["num_up_osds"]!);
        await cluster.PromptAsync("start host node-001");
        Assert.Equal(16, (int)(await cluster.JsonAsync("osd stat"))["num_up_osds"]!);
        await cluster.PromptAsync("fill rbd 100%");
        Assert.Contains("OSD_FULL", await cluster.CephAsync("health detail"), StringComparison.Ordinal);
        await FailsAsync(cluster.PromptAsync("osd stat"), "is not a command of the prompt");

        await cluster.PromptAsync("stop mgr.x");
        Assert.Equal("y", $"{(await cluster.JsonAsync("mgr stat"))["active_name"]}");
        await cluster.PromptAsync("stop mon.a");
        await FailsAsync(cluster.AdvanceAsync("10m"), "needs a monitor");
        await cluster.PromptAsync("start mon.a");
        await cluster.AdvanceAsync("10m");
        Assert.Equal(1, await cluster.MetricAsync("runs_total", ("kind", "tick")));
    }

    [Fact]
    public async Task The_PG_limit_follows_the_configuration_and_moved_PGs_await_deletion()
    {
        await using var cluster = await Cluster.StartAsync(_folder, new() { Osds = 16, Pgs = 128 });
        async Task<int> PgsOfFirstOsdAsync() => (int)(await cluster.GetAsync("osd_stats"))["osd_stats"]!.AsArray()
            .Single(static osd => (int)osd!["osd"]! == 0)!["num_pgs"]!;
        await cluster.PromptAsync("deletion 0");
        await cluster.CephAsync("config set osd mon_max_pg_per_osd 1");

        await cluster.CephAsync("osd crush reweight osd.0 0");
        await cluster.FinishBackfillAsync();
        Assert.Contains("activating+remapped", await cluster.CephAsync("pg stat"), StringComparison.Ordinal);

        await cluster.CephAsync("config set osd osd_max_pg_per_osd_hard_ratio 100");
        Assert.DoesNotContain("activating", await cluster.CephAsync("pg stat"), StringComparison.Ordinal);
        await cluster.FinishBackfillAsync();
        Assert.NotEqual(0, await PgsOfFirstOsdAsync());

        await cluster.PromptAsync("deletion auto");
        await cluster.FinishBackfillAsync();
        Assert.Equal(0, await PgsOfFirstOsdAsync());
    }

    [Fact]
    public async Task A_cluster_starts_from_a_snapshot()
    {
        var snapshot = RepositoryFolder.File("tests/assets/snapshots/format-1.snapshot");
        await using var cluster = await Cluster.StartAsync(_folder, new() { Snapshot = snapshot });

        await cluster.AdvanceAsync("10m");

        Assert.Equal(1, await cluster.MetricAsync("runs_total", ("kind", "tick")));
        var pools = MgrPlatform.Snapshots.SnapshotReader.Read(snapshot).OsdMap.Client.Pools;
        Assert.Equal(pools.Count, (await cluster.JsonAsync("osd pool ls")).AsArray().Count);
    }

    [Fact]
    public async Task A_module_that_does_not_load_fails_the_start()
    {
        await File.WriteAllTextAsync(Path.Combine(_folder, "module.py"), "def broken(:", TestContext.Current.CancellationToken);

        await FailsAsync(Cluster.StartAsync(_folder), "SyntaxError");
    }

    private static async Task FailsAsync(Task call, string message) =>
        Assert.Contains(message, (await Assert.ThrowsAsync<ClusterException>(() => call)).Message, StringComparison.Ordinal);

    private void WriteManifest(string text) => File.WriteAllText(Path.Combine(_folder, "plugin.json"), text);
}
