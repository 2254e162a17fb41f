using System.Collections.Concurrent;
using MgrPlatform.Modules.Control.Lifecycle.Machine;
using MgrPlatform.Modules.Tests.Sandbox;
using MgrPlatform.TestKit;
using MgrPlatform.TestKit.Backend;
using MgrPlatform.TestKit.Hosting;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Modules.Tests.Storage;

/// <summary>How stored keys and options reach a module's process. The command <c>size</c> returns the length of all values.</summary>
public sealed class RunningStoreTests
{
    private const int KeyCount = 300;
    private const int ValueLength = 60_000;

    private const string Python = """
        from mgr_module import CLIReadCommand, MgrModule, Option

        class Module(MgrModule):
            MODULE_OPTIONS = [Option(name, default='', runtime=True) for name in ('file', 'label')]

            @CLIReadCommand('size')
            def size(self):
                return 0, str(sum(map(len, self.get_store_prefix('').values()))), ''

            @CLIReadCommand('read')
            def read(self):
                with open(self.get_localized_module_option('file')) as file:
                    return 0, self.get_module_option('label') + file.read(), ''
        """;

    private const string JavaScript = """
        import { defineModule } from 'mgrp';
        const handler = (args, mgr) => String(mgr.store.entries().reduce((sum, [, value]) => sum + value.length, 0));
        export default defineModule({ commands: { size: { desc: 'Size', perm: 'r', handler } } });
        """;

    private const string CSharp = """
        using System.Linq;
        using MgrPlatform.PluginSdk;
        public sealed class Keeper : MgrModule
        {
            [ModuleCommand("size", Permission = "r", Description = "Size")]
            public string Size() => $"{Host.Store.All.Values.Sum(value => value.Length)}";
        }
        """;

    // It takes no large messages, and reports what it had at 'start'.
    private const string WithoutSdk = """
        import json, os, socket
        host = socket.socket(socket.AF_UNIX)
        host.connect(os.environ['MGRP_SOCKET'])
        def send(**message):
            host.sendall(json.dumps(message).encode() + b'\n')
        send(id=1, method='hello', params={'token': os.environ['MGRP_TOKEN'], 'protocol': {'min': 1, 'max': 1}, 'module': 'keeper'})
        for message in map(json.loads, host.makefile()):
            method, result = message.get('method'), {}
            if method == 'initialize':
                store, result = message['params']['store'], {'commands': [{'cmd': 'size', 'desc': 'Size', 'perm': 'r'}]}
            elif method == 'store':
                store.update(message['params']['set'])
            elif method == 'start':
                size = sum(map(len, store.values()))
            elif method == 'command':
                result = {'retval': 0, 'stdout': str(size), 'stderr': ''}
            if method and 'id' in message:
                send(id=message['id'], result=result)
            if method == 'shutdown':
                break
        """;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_key_or_option_without_a_name_affects_neither_the_module_nor_the_other_keys_of_its_commit()
    {
        ConcurrentQueue<string> errors = [];
        using var logger = new CallbackLogger { Lowest = LogLevel.Error, Logged = (_, line) => errors.Enqueue(line) };
        await using var test = await StartAsync("python", loggers: logger);
        var process = (await test.UntilRunningAsync("keeper")).ProcessId;
        string[] keys = ["mgr/", "mgr//", "mgr/keeper", "mgr/.secrets", "mgr/.secrets/", "mgr/.secrets/keeper", "mgr/.schedules/pause"];

        foreach (var value in (string?[])["x", null])
        {
            test.Backend.SetStore([.. keys, "mgr/keeper/named"], value);
            foreach (var key in keys.Append("mgr/keeper/"))
            {
                await test.Backend.SetOptionAsync(key, value, Token);
            }

            Assert.Equal(value is null ? "0" : "1", (await test.CallAsync("size")).OutputText);
        }

        Assert.Equal(process, test.Module("keeper").ProcessId);
        Assert.Empty(errors);
    }

    [Theory]
    [InlineData("python")]
    [InlineData("node")]
    [InlineData("jint")]
    [InlineData("dotnet", Traits = ["matrix", "full"])]
    [InlineData("executable")]
    public async Task A_store_that_is_larger_than_a_message_loads(string runtime)
    {
        await using var test = await StartAsync(runtime, static backend => SetAll(backend, new string('x', ValueLength)));

        var status = await test.UntilRunningAsync("keeper");

        Assert.Equal($"{KeyCount * ValueLength}", (await test.CallAsync("size")).OutputText);
        Assert.Equal(0, status.Restarts);
    }

    [Theory]
    [InlineData('x', ValueLength)]
    [InlineData('\u0001', ValueLength / 6)] // JSON needs six bytes for it.
    public async Task A_change_that_is_larger_than_a_message_reaches_the_running_module(char character, int length)
    {
        await using var test = await StartAsync("python");
        var process = (await test.UntilRunningAsync("keeper")).ProcessId;

        SetAll(test.Backend, new string(character, length));
        Assert.Equal($"{KeyCount * length}", (await test.CallAsync("size")).OutputText);
        SetAll(test.Backend, null);
        Assert.Equal("0", (await test.CallAsync("size")).OutputText);

        Assert.Equal(process, test.Module("keeper").ProcessId);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_run_keeps_the_option_value_that_its_sandbox_grants_until_it_is_replaced(bool isLocalized)
    {
        ProbeHost.RequireAbi(1);
        await using var test = await StartAsync("python");
        var first = (await test.UntilRunningAsync("keeper")).ProcessId;
        await GrantAsync("file", "old");
        await test.UntilAsync("keeper", status => status.State == ModuleState.Running && status.ProcessId != first, "reloaded");

        test.WriteFile("keeper", "module.py", "raise ValueError('so that the old run stays')");
        await GrantAsync(isLocalized ? $"{test.Backend.Identity.ManagerId}/file" : "file", "new");
        await test.Backend.SetOptionAsync("mgr/keeper/label", "text: ", Token);
        Assert.NotNull(await test.Host.ReloadAsync("keeper", Token));
        Assert.Equal("text: old", (await test.CallAsync("read")).OutputText);

        test.WriteFile("keeper", "module.py", Python);
        Assert.Null(await test.Host.ReloadAsync("keeper", Token));
        Assert.Equal("text: new", (await test.CallAsync("read")).OutputText);

        async Task GrantAsync(string option, string text)
        {
            var path = Path.Combine(test.Folder, text);
            await File.WriteAllTextAsync(path, text, Token);
            await test.Backend.SetOptionAsync($"mgr/keeper/{option}", path, Token);
        }
    }

    private static void SetAll(MemoryBackend backend, string? value) =>
        backend.SetStore([.. Enumerable.Range(0, KeyCount).Select(static number => $"mgr/keeper/{number}")], value);

    private static Task<TestModuleHost> StartAsync(string runtime, Action<MemoryBackend>? prepare = null, ILoggerFactory? loggers = null)
    {
        Require.Runtime(runtime);
        var (file, source, fields) = runtime switch
        {
            "python" => ("module.py", Python, """ "language": "python", "sandbox": {"files": {"read": ["option:file"]}} """),
            "dotnet" => ("Keeper.cs", CSharp, """ "language": "dotnet", "sandbox": {} """),
            "executable" => ("runner.py", WithoutSdk, """ "command": ["python3", "runner.py"], "sandbox": false """),
            _ => ("index.mjs", JavaScript, $$""" "language": "javascript", "engine": "{{runtime}}", "sandbox": {} """),
        };
        return TestModuleHost.StartAsync(
            (plugins, backend) =>
            {
                TestModuleHost.WriteFile(plugins, "keeper", "plugin.json", $$"""{"name": "keeper", {{fields}} }""");
                TestModuleHost.WriteFile(plugins, "keeper", file, source);
                if (runtime == "dotnet")
                {
                    File.Copy(RepositoryFolder.File("tests/assets/modules/probe_net/probe_net.csproj"), $"{plugins}/keeper/keeper.csproj");
                }

                prepare?.Invoke(backend);
                backend.Enable("keeper");
            },
            static options => options with { ScanInterval = TimeSpan.Zero },
            loggers);
    }
}
