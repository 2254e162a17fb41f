using System.Text;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Control.Lifecycle.Calls;
using MgrPlatform.Modules.Control.Lifecycle.Machine;
using MgrPlatform.TestKit;
using MgrPlatform.TestKit.Hosting;

namespace MgrPlatform.Modules.Tests.Host;

/// <summary>Real runners with the message sizes and the numbers of calls of a large cluster.</summary>
public sealed class BusyModuleTests
{
    private const string Python = """
        import json
        from mgr_module import CLIReadCommand, CommandResult, MgrModule

        class Module(MgrModule):
            @CLIReadCommand('relay')
            def relay(self):
                code, output, status = self.mon_command({'prefix': 'pg dump'})
                return code, self.remote('worker', 'echo', output), status

            @CLIReadCommand('plan')
            def plan(self, count: int):
                results = [CommandResult('') for _ in range(count)]
                for number, result in enumerate(results):
                    self.send_command(result, 'mon', '', json.dumps({'prefix': 'config-key get', 'key': str(number)}), '')
                return 0, str(sum(result.wait()[0] == 0 for result in results)), ''
        """;

    private const string JavaScript = """
        import { defineModule } from 'mgrp';
        const relay = async (args, mgr) => mgr.remote('worker', 'echo', [(await mgr.sendCommand('pg dump')).stdout]);
        async function plan({ count }, mgr) {
          const sent = Array.from({ length: count }, (_, key) => mgr.sendCommand({ prefix: 'config-key get', key: String(key) }));
          return String((await Promise.all(sent)).filter((reply) => reply.retval === 0).length);
        }
        export default defineModule({ commands: {
          relay: { desc: 'Relay', perm: 'r', handler: relay },
          'plan name=count,type=CephInt': { desc: 'Plan', perm: 'r', handler: plan },
        } });
        """;

    private const string CSharp = """
        using System.Linq;
        using System.Text.Json.Nodes;
        using System.Threading.Tasks;
        using MgrPlatform.PluginSdk;
        public sealed class Front : MgrModule
        {
            [ModuleCommand("relay", Permission = "r", Description = "Relay")]
            public async Task<string> Relay()
            {
                var reply = await Host.SendCommandAsync(CephTarget.Mon, new JsonObject { ["prefix"] = "pg dump" }, default);
                return (await Host.RemoteAsync("worker", "echo", new JsonArray(reply.Output), null, default)).GetString()!;
            }

            [ModuleCommand("plan", Permission = "r", Description = "Plan")]
            public async Task<string> Plan(int count)
            {
                var sent = Enumerable.Range(0, count).Select(key => Host.SendCommandAsync(
                    CephTarget.Mon, new JsonObject { ["prefix"] = "config-key get", ["key"] = $"{key}" }, default).AsTask());
                return $"{(await Task.WhenAll(sent)).Count(reply => reply.IsSuccess)}";
            }
        }
        """;

    // It has no manifest, like Ceph's modules.
    private const string Worker = """
        import threading
        from mgr_module import CLIReadCommand, MgrModule

        class Module(MgrModule):
            opened = threading.Event()
            entered = threading.Semaphore(0)

            def echo(self, text):
                return text

            def hold(self):
                self.entered.release()
                self.opened.wait()

            def open(self):
                self.opened.set()

            @CLIReadCommand('worker ping')
            def ping(self):
                return 0, 'pong', ''

            @CLIReadCommand('worker wait')
            def wait(self):
                self.opened.wait()
                return 0, 'done', ''

            @CLIReadCommand('worker overlap')
            def overlap(self, count: int):
                for _ in range(count):
                    threading.Thread(target=self.remote, args=('worker', 'hold')).start()
                for _ in range(count):
                    self.entered.acquire()
                self.remote('worker', 'open')
                return 0, 'done', ''

            def config_notify(self):
                self.opened.set()
        """;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [Trait("tier", "gate")]
    [InlineData("python", true)]
    [InlineData("python", false)]
    [InlineData("node", true)]
    [InlineData("jint", true)]
    [InlineData("dotnet", true)]
    public async Task A_value_longer_than_a_line_passes_as_a_reply_an_argument_a_result_and_an_output(string runtime, bool isSandboxed)
    {
        var dump = string.Concat(Enumerable.Repeat("{\"pgid\":\"1.2a\",\"name\":\"Zürich 🙂\"}\n", 480_000));
        await using var test = await StartAsync(runtime, isSandboxed);
        test.Backend.Monitors = (_, _) => new CommandResult(0, Encoding.UTF8.GetBytes(dump), "");

        var result = await test.CallAsync("relay");

        Assert.Equal((0, ""), (result.Code, result.Status));
        Assert.True(result.Output.Length > 16 << 20);
        Assert.True(dump == result.OutputText);
        Assert.Empty(Directory.GetFiles(test.Folder, "*.json", SearchOption.AllDirectories).Where(
            static path => path.Contains(".messages/", StringComparison.Ordinal)));
    }

    [Theory]
    [Trait("tier", "gate")]
    [InlineData("python", 10_000)]
    [InlineData("node", 10_000)]
    [InlineData("jint", 2500)]
    [InlineData("dotnet", 10_000)]
    public async Task Thousands_of_commands_that_are_started_at_once_all_run_in_order(string runtime, int count)
    {
        await using var test = await StartAsync(runtime, isSandboxed: false);
        test.Backend.Monitors = static (_, _) => new CommandResult(0, default, "");

        var result = await test.CallAsync("plan", ("count", count));

        Assert.Equal(($"{count}", ""), (result.OutputText, result.Status));
        Assert.Equal(
            Enumerable.Range(0, count).Select(static key => $"{key}"),
            test.Backend.Sent.Where(static sent => $"{sent.Command["prefix"]}" == "config-key get")
                .Select(static sent => $"{sent.Command["key"]}"));
    }

    [Fact]
    public async Task A_thousand_callers_wait_for_a_busy_module_of_Ceph()
    {
        await using var test = await StartAsync("python", isSandboxed: false);

        // A module is 'running' just before its run takes calls. Earlier calls are held outside the run's queue.
        Assert.Equal("pong\n", (await test.CallAsync("worker ping")).OutputText);

        var calls = Enumerable.Range(0, 1000).Select(_ => test.CallAsync("worker wait")).ToList();
        Assert.Equal(999, test.Module("worker").QueueLength);
        await test.Backend.SetOptionAsync("mgr/worker/log_level", "info", Token);

        Assert.All(await Task.WhenAll(calls), static result => Assert.Equal("done\n", result.OutputText));
    }

    [Fact]
    public async Task Slow_remote_calls_do_not_block_a_quick_one()
    {
        await using var test = await StartAsync("python", isSandboxed: false);

        var result = await test.CallAsync("worker overlap", ("count", 300)).WaitAsync(TimeSpan.FromSeconds(60), Token);

        Assert.Equal("done\n", result.OutputText);
    }

    private static async Task<TestModuleHost> StartAsync(string runtime, bool isSandboxed)
    {
        Require.Runtime(runtime);
        var (file, source, language) = runtime switch
        {
            "python" => ("module.py", Python, """ "language": "python" """),
            "dotnet" => ("Front.cs", CSharp, """ "language": "dotnet" """),
            _ => ("index.mjs", JavaScript, $$""" "language": "javascript", "engine": "{{runtime}}" """),
        };
        var manifest = $$"""
            {"name": "front", {{language}}, {{(isSandboxed ? """ "sandbox": {}, """ : "")}}
             "capabilities": {"commands": ["pg dump", "config-key get"], "remote": ["worker.echo"]}, "limits": {"command_deadline_s": 120} }
            """;
        var test = await TestModuleHost.StartAsync(
            (plugins, backend) =>
            {
                TestModuleHost.WriteFile(plugins, "front", "plugin.json", manifest);
                TestModuleHost.WriteFile(plugins, "front", file, source);
                TestModuleHost.WriteFile(plugins, "worker", "module.py", Worker);
                if (runtime == "dotnet")
                {
                    File.Copy(RepositoryFolder.File("tests/assets/modules/probe_net/probe_net.csproj"), $"{plugins}/front/front.csproj");
                }

                backend.Enable("front", "worker");
            },
            static options => options with { ScanInterval = TimeSpan.Zero });
        await test.UntilRunningAsync("worker");
        await test.UntilAsync("front", static status => status.State == ModuleState.Running, "running", TimeSpan.FromMinutes(3));
        return test;
    }
}
