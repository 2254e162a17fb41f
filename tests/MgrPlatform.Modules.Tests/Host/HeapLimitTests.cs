using System.Globalization;
using System.Text.Json.Nodes;
using MgrPlatform.Modules.Control.Lifecycle.Machine;
using MgrPlatform.TestKit;
using MgrPlatform.TestKit.Backend;
using MgrPlatform.TestKit.Hosting;

namespace MgrPlatform.Modules.Tests.Host;

/// <summary>The operator's <c>memory_mib</c> reaches the runtimes that have a limit of their own.</summary>
public sealed class HeapLimitTests
{
    private const string Option = "mgr/m/memory_mib";
    private const string ReloadNote = "to apply it to the module's heap, run 'ceph module reload m'";
    private const string Advice = "run 'ceph config set mgr mgr/m/memory_mib N' and then 'ceph module reload m'";

    private const string Script = """
        const command = (handler) => ({ desc: 'Test', perm: 'r', handler });
        module.exports = require('mgrp').defineModule({ options: OPTIONS, commands: {
          heap: command(() => process.execArgv[0].split('=')[1]),
          young: command(() => process.execArgv.filter((option) => option.includes('semi-space')).join()),
          fill: command(() => { for (const kept = [];;) kept.push(new Array(1e5).fill(1.5)); }),
          hoard: command(() => String(Array.from({ length: 20 }, () => 'x'.repeat(1 << 20)).length)),
        } });
        """;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("2000", 1800)]
    [InlineData("0", 1 << 20)]
    public async Task A_changed_limit_is_reported_and_reaches_node_with_a_reload(string value, int heapMib)
    {
        await using var test = await StartAsync("node");

        await test.Backend.SetOptionAsync(Option, value, Token);

        await test.UntilAsync("m", _ => test.Logs("m").Contains(ReloadNote, StringComparison.Ordinal), "logged");
        var info = await test.CallAsync("module info", ("module", "m"), ("format", "plain"));
        Assert.Contains(ReloadNote, info.OutputText, StringComparison.Ordinal);
        Assert.True(await NeedsReloadAsync(test));
        Assert.Equal(180, await HeapMibAsync(test));

        Assert.True((await test.CallAsync("module reload", ("module", "m"))).IsSuccess);

        Assert.Equal(heapMib, await HeapMibAsync(test));
        Assert.False(await NeedsReloadAsync(test));
    }

    [Theory]
    [InlineData("200", "--max-semi-space-size=16")]
    [InlineData("1500", "--max-semi-space-size=32")]
    [InlineData("0", "")]
    public async Task The_young_generation_of_node_follows_the_limit(string limit, string expected)
    {
        Require.Runtime("node");
        await using var test = await TestModuleHost.StartAsync((plugins, backend) =>
        {
            Install(plugins, backend, """ "engine": "node" """, "{}");
            backend.SetOptionAsync(Option, limit, Token).GetAwaiter().GetResult();
        });
        await test.UntilRunningAsync("m");

        Assert.Equal(expected, (await test.CallAsync("young")).OutputText);
    }

    [Fact]
    public async Task A_module_s_own_option_of_that_name_does_not_limit_its_heap()
    {
        await using var test = await StartAsync("node", "{ memory_mib: { type: 'int', default: 1 } }", stored: "150");

        await test.UntilAsync("m", static status => status.CurrentRun == 2, "reloaded");

        Assert.Equal(180, await HeapMibAsync(test));
    }

    [Fact]
    public async Task A_standby_reloads_a_warm_module_for_the_new_limit()
    {
        Require.Runtime("node");
        await using var test = await TestModuleHost.StandByAsync(static (plugins, backend) =>
            Install(plugins, backend, """ "engine": "node", "standby": "warm" """, "{}"));
        var first = await test.UntilAsync("m", static status => status.State == ModuleState.Warm, "warm");

        await test.Backend.SetOptionAsync(Option, "2000", Token);

        var next = await test.UntilAsync(
            "m", status => status is { State: ModuleState.Warm, ProcessId: { } id } && id != first.ProcessId, "reloaded");
        var commandLine = await File.ReadAllTextAsync($"/proc/{next.ProcessId}/cmdline", Token);
        Assert.Contains("--max-old-space-size=1800", commandLine, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_full_heap_in_node_is_reported_with_the_limit_and_the_advice()
    {
        // The whole process is larger than such a small limit, and the host would kill it first.
        await using var test = await StartAsync("node", stored: "40", measures: false);

        var result = await test.CallAsync("fill");

        Assert.Contains("it ran out of heap memory; its limit is 40 MiB", result.Status, StringComparison.Ordinal);
        Assert.Contains(Advice, result.Status, StringComparison.Ordinal);
        Assert.Contains("select only the fields that it needs, with mgr.pgStats(", result.Status, StringComparison.Ordinal);
    }

    [Fact]
    [Trait("tier", "slow")]
    public async Task The_advice_for_a_script_with_host_isolation_works()
    {
        await using var test = await StartAsync("jint", stored: "30");
        Assert.Contains(Advice, (await test.CallAsync("hoard")).Status, StringComparison.Ordinal);

        await test.Backend.SetOptionAsync(Option, "0", Token);
        Assert.True((await test.CallAsync("module reload", ("module", "m"))).IsSuccess);

        Assert.Equal("20", (await test.CallAsync("hoard")).OutputText);
    }

    [Fact]
    [Trait("tier", "slow")]
    public async Task The_advice_for_a_full_heap_in_dotnet_works()
    {
        var built = await BuiltGreeter.BuildAsync("evil_net", "v1");
        await using var test = await TestModuleHost.StartAsync((plugins, backend) =>
        {
            BuiltGreeter.Install(built, "evil_net", plugins);
            TestModules.Place(
                "evil_net", plugins, "child", static manifest => manifest["limits"] = new JsonObject { ["memory_mib"] = 256 });
            backend.Enable("evil_net");
        });
        await test.UntilRunningAsync("evil_net");
        var failed = await test.CallAsync("evil net reserve");
        Assert.Contains("it ran out of heap memory; its limit is 256 MiB", failed.Status, StringComparison.Ordinal);

        await test.Backend.SetOptionAsync("mgr/evil_net/memory_mib", "1024", Token);
        Assert.True((await test.CallAsync("module reload", ("module", "evil_net"))).IsSuccess);

        Assert.True((await test.CallAsync("evil net reserve")).IsSuccess);
    }

    /// <summary>A quarter of the PGs and of the memory for which the manual makes this promise.</summary>
    [Fact]
    [Trait("tier", "slow")]
    public async Task A_dotnet_module_reads_a_pg_dump_of_almost_a_third_of_its_memory_limit()
    {
        const int Pgs = 131_072 / 4;
        var pg = $"{{{string.Join(',', Enumerable.Range(0, 98).Select(static field => $"\"num_objects_{field:000}\":12345"))}}}";
        var built = await BuiltGreeter.BuildAsync("evil_net", "v1");
        await using var test = await TestModuleHost.StartAsync((plugins, backend) =>
        {
            BuiltGreeter.Install(built, "evil_net", plugins);
            TestModules.Place("evil_net", plugins, "child", static manifest =>
            {
                manifest["limits"] = new JsonObject { ["memory_mib"] = 1024 / 4 };
                manifest["capabilities"] = new JsonObject { ["documents"] = new JsonArray("pg_dump") };
            });
            backend.Publish("pg_dump", $$"""{"pg_stats":[{{string.Join(',', Enumerable.Repeat(pg, Pgs))}}]}""");
            backend.Enable("evil_net");
        });
        await test.UntilRunningAsync("evil_net");

        var result = await test.CallAsync("evil net pgs");

        Assert.Equal(("", $"{Pgs}"), (result.Status, result.OutputText.Trim()));
    }

    private static async Task<int> HeapMibAsync(TestModuleHost test) =>
        int.Parse((await test.CallAsync("heap")).OutputText, CultureInfo.InvariantCulture);

    private static async Task<bool> NeedsReloadAsync(TestModuleHost test)
    {
        var options = JsonNode.Parse((await test.CallAsync("module options", ("module", "m"), ("format", "json"))).OutputText)!;
        return (bool)options.AsArray().Single(static option => (string?)option!["name"] == "memory_mib")!["needs_reload"]!;
    }

    private static async Task<TestModuleHost> StartAsync(string engine, string options = "{}", string? stored = null, bool measures = true)
    {
        Require.Runtime(engine);
        var fields = engine == "node" ? """ "engine": "node" """ : """ "isolation": "host" """;
        var test = await TestModuleHost.StartAsync(
            (plugins, backend) =>
            {
                Install(plugins, backend, fields, options);
                backend.SetOptionAsync(Option, stored, Token).GetAwaiter().GetResult();
            },
            settings => settings with { AccountInterval = measures ? settings.AccountInterval : TimeSpan.FromHours(1) });
        await test.UntilRunningAsync("m");
        return test;
    }

    private static void Install(string plugins, MemoryBackend backend, string fields, string options)
    {
        var manifest = $$"""
            {"name": "m", "language": "javascript", "sandbox": false, "limits": {"memory_mib": 200},
             "capabilities": {"documents": ["pg_dump"]}, {{fields}} }
            """;
        TestModuleHost.WriteFile(plugins, "m", "plugin.json", manifest);
        TestModuleHost.WriteFile(plugins, "m", "index.js", Script.Replace("OPTIONS", options, StringComparison.Ordinal));
        backend.Enable("m");
    }
}
