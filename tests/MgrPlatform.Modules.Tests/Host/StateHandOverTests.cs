using System.Globalization;
using MgrPlatform.Modules.Control.Lifecycle.Machine;
using MgrPlatform.TestKit;
using MgrPlatform.TestKit.Hosting;

namespace MgrPlatform.Modules.Tests.Host;

/// <summary>The shutdown reason and the state hand-over, in a real host. The conformance transcripts cover each SDK's side.</summary>
public sealed class StateHandOverTests
{
    private const string Counter = """
        from mgr_module import CLIWriteCommand, MgrModule
        class Module(MgrModule):
            count = 0
            @CLIWriteCommand('count')
            def add(self):
                self.count += 1
                return 0, str(self.count), ''
            def shutdown(self, reason='exit'):
                self.set_store('reason', reason)

        """;

    private const string HandsOver = """
            def export_state(self): return {'count': self.count}
            def import_state(self, state): self.count = state['count']
        """;

    private const string Script = """
        import { defineModule } from 'mgrp';
        let count = 0;
        export default defineModule({
          commands: { count: { desc: 'Count', perm: 'rw', handler: () => String(++count) } },
          exportState: () => ({ count }),
          importState(state) { count = state.count; },
        });
        """;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public static IEnumerable<TheoryDataRow<string, string>> Runtimes =>
    [
        new("module.py", """ "language": "python" """),
        Full("module.py", """ "language": "python", "isolation": "shared" """),
        Full("index.mjs", """ "language": "javascript", "engine": "node" """),
        Full("index.mjs", """ "language": "javascript", "engine": "jint" """),
        Full("index.mjs", """ "language": "javascript", "isolation": "host" """),
    ];

    [Theory]
    [MemberData(nameof(Runtimes))]
    public async Task No_update_is_lost_or_repeated_in_reloads_under_load(string file, string fields)
    {
        if (fields.Contains("node", StringComparison.Ordinal))
        {
            Require.Runtime("node");
        }

        await using var test = await StartAsync(file, file == "module.py" ? Counter + HandsOver : Script, fields);
        var reloads = Task.Run(
            async () =>
            {
                for (var i = 0; i < 3; i++)
                {
                    Assert.Null(await test.Host.ReloadAsync("counter", Token));
                }
            },
            Token);

        var counts = (await Task.WhenAll(Enumerable.Range(0, 4).Select(_ => CountUntilAsync(test, reloads)))).SelectMany(static own => own);

        await reloads;
        Assert.Equal(Enumerable.Range(1, counts.Count()), counts.Order());
        Assert.InRange(test.Module("counter").CurrentRun ?? 0, 4, 5); // The first shutdown changes the store.
        Assert.Equal(0, test.Module("counter").Restarts);
    }

    [Theory]
    [Trait("matrix", "full")]
    [MemberData(nameof(Runtimes))]
    public async Task A_large_state_arrives_although_its_sender_exits_at_once(string file, string fields)
    {
        var code = file == "module.py"
            ? Counter + HandsOver.Replace("{'count'", "{'ballast': 'x' * (7 << 20), 'count'", StringComparison.Ordinal)
            : Script.Replace("{ count }", "{ ballast: 'x'.repeat(7 << 20), count }", StringComparison.Ordinal);
        await using var test = await StartAsync(file, code, fields);
        await test.CallAsync("count");

        await test.Host.ReloadAsync("counter", Token);

        Assert.True((await test.CallAsync("count")).OutputText == "2", test.Logs("counter"));
    }

    [Fact]
    public async Task Shutdown_gets_its_reason()
    {
        var test = await StartAsync("module.py", Counter);
        await using (test)
        {
            await test.Host.ReloadAsync("counter", Token);
            await test.UntilAsync("counter", _ => ReasonOf(test) == "reload", "shut down for a reload");

            // That write has outdated the run that was loaded next to it, which therefore could not store its own reason.
            await Eventually.SeeAsync(
                () => test.Host.FindAgent("counter")!.Current, static run => run is { Number: > 1, IsOpen: true }, "open", Token);
            test.Backend.Disable("counter");
            await test.UntilAsync("counter", static status => status.State == ModuleState.Disabled, "disabled");
            Assert.Equal("disable", ReasonOf(test));

            test.Backend.Enable("counter");
            await test.UntilRunningAsync("counter");
            test.Host.IsFailingOver = true;
        }

        Assert.Equal("failover", ReasonOf(test));
    }

    [Fact]
    public async Task A_warm_module_on_a_standby_cannot_write_in_its_shutdown()
    {
        var test = await TestModuleHost.StandByAsync(static (plugins, backend) =>
        {
            Write(plugins, "module.py", Counter, """ "language": "python", "standby": "warm" """);
            backend.Enable("counter");
        });
        await using (test)
        {
            Assert.Equal(1, await test.Host.WhenWarmAsync(Token));
        }

        Assert.Null(ReasonOf(test));
    }

    [Theory]
    [Trait("matrix", "full")]
    [InlineData("def export_state(self): raise ValueError('export broke')", "export broke", 0)]
    [InlineData("def export_state(self): return {1, 2}", "not JSON serializable", 0)]
    [InlineData("def export_state(self): return 'x' * (129 << 20)", "larger than 128 MiB", 0)]
    [InlineData("def export_state(self): __import__('os')._exit(1)", "starts without state", 0)]
    [InlineData("def import_state(self, state): raise ValueError('import broke')", "importing the previous state failed", 1)]
    public async Task A_failed_hand_over_is_logged_and_the_module_continues_without_state(string code, string logged, int restarts)
    {
        await using var test = await StartAsync("module.py", $"{Counter}{HandsOver}\n    {code}");
        await test.CallAsync("count");

        await test.Host.ReloadAsync("counter", Token);

        await test.UntilAsync("counter", status => status.State == ModuleState.Running && status.Restarts == restarts, "running again");
        Assert.Equal("1", (await test.CallAsync("count")).OutputText);
        Assert.Contains(logged, test.Logs("counter"), StringComparison.Ordinal);
    }

    private static TheoryDataRow<string, string> Full(string file, string fields) =>
        new TheoryDataRow<string, string>(file, fields).WithTrait("matrix", "full");

    private static string? ReasonOf(TestModuleHost test) => test.Backend.Store.GetValueOrDefault("mgr/counter/reason");

    private static async Task<List<int>> CountUntilAsync(TestModuleHost test, Task end)
    {
        List<int> counts = [];
        for (var isLast = false; !isLast;)
        {
            isLast = end.IsCompleted;
            var result = await test.CallAsync("count");
            Assert.True(result.IsSuccess, result.Status);
            counts.Add(int.Parse(result.OutputText, CultureInfo.InvariantCulture));
        }

        return counts;
    }

    private static void Write(string plugins, string file, string code, string fields)
    {
        TestModuleHost.WriteFile(plugins, "counter", "plugin.json", $$"""{"name": "counter", "capabilities": {"store": ["*"]}, {{fields}} }""");
        TestModuleHost.WriteFile(plugins, "counter", file, code);
    }

    private static async Task<TestModuleHost> StartAsync(string file, string code, string fields = """ "language": "python" """)
    {
        var test = await TestModuleHost.StartAsync((plugins, backend) =>
        {
            Write(plugins, file, code, fields);
            backend.Enable("counter");
        });
        await test.UntilRunningAsync("counter");
        return test;
    }
}
