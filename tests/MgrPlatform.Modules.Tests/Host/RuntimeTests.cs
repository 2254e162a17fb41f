using System.Diagnostics;
using System.Globalization;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using MgrPlatform.Modules.Data.Catalog;
using MgrPlatform.Modules.Data.Settings;
using MgrPlatform.Modules.Runs.Processes;
using MgrPlatform.Modules.Runs.Runtimes.JavaScript;
using MgrPlatform.TestKit;
using MgrPlatform.TestKit.Hosting;
using MgrPlatform.TestKit.Processes;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;

namespace MgrPlatform.Modules.Tests.Host;

/// <summary>Jint, the forking parent and the shared process, with modules that mean no harm.</summary>
public sealed class RuntimeTests
{
    private const string Twin = """
        import ceph_state, logging, table, threading
        from mgr_module import CLIReadCommand, MgrModule
        class Module(MgrModule):
            @CLIReadCommand(table.WORD)
            def word(self):
                thread = threading.Thread(target=lambda: (print('printed', table.WORD), logging.warning('logged %s', table.WORD)))
                thread.start()
                thread.join()
                document = ceph_state.get(self.module_name, 'osd_map')
                return 0, '%s %d' % (type(document).__name__, id(document)), ''
        """;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Without_node_a_module_runs_on_Jint_with_the_same_platform_APIs()
    {
        Require.Runtime("node");
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore().UseUrls("http://127.0.0.1:0");
        await using var server = builder.Build();
        server.Run(static http =>
        {
            var request = http.Request;
            http.Response.Headers["X-Seen"] =
                $"{request.Method} {request.QueryString} {request.ContentType} {request.Headers.Authorization}.";
            return request.Body.CopyToAsync(http.Response.Body);
        });
        await server.StartAsync(Token);

        Assert.Equal(await ProbeAsync("node", "node"), await ProbeAsync("/no/node", "jint"));

        async Task<string> ProbeAsync(string node, string engine)
        {
            await using var test = await StartAsync(options => options with { Node = node }, "platform_js");
            Assert.Equal(engine, (string?)JsonNode.Parse(await AskAsync(test, "module info", ("module", "platform_js")))!["engine"]);
            return await AskAsync(test, "platform", ("url", server.Urls.Single()));
        }
    }

    [Fact]
    public async Task A_forked_module_survives_the_fork_server_and_its_next_run_starts_without_one()
    {
        await using var test = await StartAsync(null, "greeter_py");
        var first = test.Module("greeter_py").ProcessId!.Value;
        using var parent = Process.GetProcessById(ParentOf(first));
        Assert.Contains("mgrp_parent.py", await File.ReadAllTextAsync($"/proc/{parent.Id}/cmdline", Token), StringComparison.Ordinal);

        parent.Kill();

        Assert.Equal("v1 hello world", await AskAsync(test, "greet py"));
        Assert.Null(await test.Host.ReloadAsync("greeter_py", Token));
        Assert.Equal(
            (Environment.ProcessId, 0), (ParentOf(test.Module("greeter_py").ProcessId!.Value), test.Module("greeter_py").Restarts));
        await Eventually.SeeAsync(() => ChildFamily.IsInSession(first, first), static lives => !lives, "the orphan ends", Token);
    }

    [Fact]
    public async Task Python_modules_in_a_shared_process_are_separate_but_share_one_copy_of_a_document()
    {
        string[] names = ["one", "two", "blind"];
        await using var test = await TestModuleHost.StartAsync((plugins, backend) =>
        {
            foreach (var name in names)
            {
                TestModuleHost.WriteFile(plugins, name, "module.py", Twin);
                TestModuleHost.WriteFile(plugins, name, name == "two" ? "site-packages/table.py" : "table.py", $"WORD = '{name}'");
                TestModuleHost.WriteFile(plugins, name, "plugin.json", $$"""
                    {"name": "{{name}}", "language": "python", "isolation": "shared",
                     "capabilities": {"documents": ["{{(name == "blind" ? "df" : "osd_map")}}"] } }
                    """);
            }

            backend.Publish("osd_map", """{"epoch": 1}""");
            backend.Enable(names);
        });
        await Task.WhenAll(names.Select(test.UntilRunningAsync));
        Assert.SkipUnless(test.Module("two").IsShared, "the shared process needs libpython");

        var process = Assert.Single(names.Select(name => test.Module(name).ProcessId).Distinct());
        Assert.Equal("mgrp-shared\n", await File.ReadAllTextAsync($"/proc/{process}/comm", Token));
        Assert.Matches(@"one +python \(shared\) +running", await AskAsync(test, "module ls"));
        Assert.All(names, name => Assert.Equal(name, Assert.Single(test.Module(name).Commands).Signature.Trim()));
        Assert.StartsWith("ReadOnlyDict ", await AskAsync(test, "one"), StringComparison.Ordinal);
        Assert.Equal(await AskAsync(test, "one"), await AskAsync(test, "two"));
        Assert.Contains("may not read", (await test.CallAsync("blind")).Status, StringComparison.Ordinal);
        await test.UntilAsync("two", _ => Regex.Count(test.Logs("two"), "(printed|logged) two") == 2, "logging");
        Assert.DoesNotMatch("(printed|logged) one", test.Logs("two"));

        test.WriteFile("one", "table.py", "WORD = 'uno'");
        Assert.Null(await test.Host.ReloadAsync("one", Token));
        Assert.Equal(await AskAsync(test, "uno"), await AskAsync(test, "two"));
    }

    [Fact]
    public async Task A_signal_for_the_forked_child_of_a_shared_module_ends_only_that_child()
    {
        await using var test = await TestModuleHost.StartAsync(static (plugins, backend) =>
        {
            TestModuleHost.WriteFile(plugins, "forks", "plugin.json", """{"name": "forks", "language": "python", "isolation": "shared"}""");
            TestModuleHost.WriteFile(plugins, "forks", "module.py", """
                import gc, multiprocessing, signal
                from mgr_module import CLIReadCommand, MgrModule
                def work(ready):
                    print('collected', gc.collect())
                    ready.set()
                    signal.pause()
                def terminate(waits):
                    context = multiprocessing.get_context('fork')
                    ready = context.Event()
                    child = context.Process(target=work, args=(ready,))
                    child.start()
                    assert not waits or ready.wait(20)
                    child.terminate()
                    child.join()
                    return child.exitcode
                class Module(MgrModule):
                    @CLIReadCommand('forks')
                    def forks(self):
                        return 0, str({terminate(waits) for waits in [True, False] * 5}), ''
                """);
            backend.Enable("forks");
        });
        await test.UntilRunningAsync("forks");
        Assert.SkipUnless(test.Module("forks").IsShared, "the shared process needs libpython");
        var process = test.Module("forks").ProcessId;

        Assert.Equal("{-15}", await AskAsync(test, "forks"));
        Assert.Equal("mgrp-shared\n", await File.ReadAllTextAsync($"/proc/{process}/comm", Token));
    }

    [Fact]
    [Trait("matrix", "full")]
    public async Task A_dotnet_module_with_a_native_library_unloads_in_host_and_shared_isolation()
    {
        Require.Program("cc");
        var built = await BuiltGreeter.BuildAsync("native_net", "v1");
        var compiled = await ToolRun.RunAsync(
            new ProcessStartInfo("sh", ["-c", $"echo 'int seven(void) {{ return 7; }}' | cc -shared -xc - -o {built}/libseven.so"]), Token);
        Assert.True(compiled.ExitCode == 0, compiled.Everything);
        foreach (var isolation in (string[])["host", "shared"])
        {
            await using var test = await TestModuleHost.StartAsync((plugins, backend) =>
            {
                TestModules.Copy("greeter_py", plugins); // Python.NET must not hold it either.
                TestModules.Place("greeter_py", plugins, "shared");
                BuiltGreeter.Install(built, "native_net", plugins);
                TestModules.Place("native_net", plugins, isolation);
                backend.Enable(isolation == "host" ? ["native_net"] : ["native_net", "greeter_py"]);
            });
            await test.Host.WhenSettledAsync(Token);
            for (var run = 0; run < 3; run++)
            {
                Assert.Equal("""{"Number":7}""", await AskAsync(test, "native"));
                Assert.Null(await test.Host.ReloadAsync("native_net", Token));
            }

            await Eventually.SeeAsync(() => AskAsync(test, "native copies"), static count => count == "1", $"{isolation}: one copy", Token);
            Assert.DoesNotContain("MGR_MODULE_LEAK", test.Backend.Checks.Keys);
        }
    }

    [Fact]
    [Trait("matrix", "full")]
    public async Task A_dotnet_module_maps_a_private_copy_of_its_assembly_so_that_precompiled_code_is_used()
    {
        const string Name = "trusted_net";
        var built = await BuiltGreeter.BuildAsync(Name, "v1");
        var installed = "";
        await using var test = await TestModuleHost.StartAsync((plugins, backend) =>
        {
            BuiltGreeter.Install(built, Name, plugins);
            TestModules.Place(Name, plugins, "child");
            installed = Path.Combine(plugins, Name, $"{Name}.dll");
            backend.Enable(Name);
        });
        await test.UntilRunningAsync(Name);

        var mapped = await File.ReadAllTextAsync($"/proc/{test.Module(Name).ProcessId}/maps", Token);

        Assert.Contains($"/{Name}.dll", mapped, StringComparison.Ordinal);
        Assert.DoesNotContain(installed, mapped, StringComparison.Ordinal);
    }

    [Fact]
    public void A_feature_that_Jint_lacks_is_reported_with_its_line_unless_the_manifest_requires_node()
    {
        var plugins = Directory.CreateTempSubdirectory("mgrp-").FullName;
        TestModules.Copy("greeter_js", plugins);
        TestModuleHost.WriteFile(plugins, "greeter_js", "a.mjs", "import 'node:fs';\nimport w from 'worker_threads';\nh.createServer();");
        TestModuleHost.WriteFile(plugins, "greeter_js", "test/a.mjs", "import test from 'node:test';");
        TestModuleHost.WriteFile(plugins, "greeter_js", "node_modules/b/b.node", "");

        Assert.Matches(
            "^a.mjs:2 needs worker_threads.*\na.mjs:3 needs createServer.*\nb.node is a native.*\nit uses a lot of CPU.*$", Advice());
        TestModules.Place("greeter_js", plugins, "child", static manifest => manifest["engine"] = "node");
        Assert.Empty(Advice());
        Directory.Delete(plugins, recursive: true);

        string Advice() => string.Join('\n', JintAdvice.For(PluginCatalog.Read($"{plugins}/greeter_js"), computes: true));
    }

    [Theory]
    [InlineData("return fs.createReadStream(path);", "createReadStream")]
    [InlineData("return Readable.from(rows);", "Readable.from")]
    [InlineData("return new Blob([text]);", "Blob")]
    [InlineData("return fs.promises.open(path);", "promises.open")]
    [InlineData("import { open, rm } from 'node:fs/promises';", "open")]
    [InlineData("const { pipeline } = require('stream');", "pipeline")]
    [InlineData("request.stream.pipe(file);", "request.stream.pipe")]
    [InlineData("export default defineModule({ mounts: { '/app': { listener } } });", "mounts")]
    [InlineData("  static mounts = {\n    '/app': { listener },", "mounts")]
    [InlineData("const usage = { mounts: { cephfs: 2 } }, mounts = [];", null)]
    [InlineData("for await (const chunk of request.stream) { breaker.open(new EventStream(chunk)); }", null)]
    [InlineData("import { open } from './door.js'; import { rm } from 'node:fs/promises';", null)]
    public void A_stream_or_mount_that_Jint_lacks_is_reported(string code, string? name)
    {
        var plugins = Directory.CreateTempSubdirectory("mgrp-").FullName;
        TestModules.Copy("greeter_js", plugins);
        TestModuleHost.WriteFile(plugins, "greeter_js", "a.mjs", code);

        var advice = JintAdvice.For(PluginCatalog.Read($"{plugins}/greeter_js"), computes: false).ToList();
        Directory.Delete(plugins, recursive: true);

        Assert.Equal(name is null ? [] : [$"a.mjs:1 needs {name}"], advice.Select(static line => line.Split(',')[0]));
    }

    private static int ParentOf(int id) => int.Parse(File.ReadAllText($"/proc/{id}/stat").Split(' ')[3], CultureInfo.InvariantCulture);

    private static async Task<string> AskAsync(TestModuleHost test, string prefix, params (string, JsonNode)[] arguments)
    {
        var result = await test.CallAsync(prefix, arguments);
        Assert.True(result.IsSuccess, result.Status);
        return result.OutputText;
    }

    private static async Task<TestModuleHost> StartAsync(Func<ModuleHostOptions, ModuleHostOptions>? adjust, string module)
    {
        var test = await TestModuleHost.StartAsync((plugins, _) => TestModules.Copy(module, plugins), adjust);
        test.Backend.Enable(module);
        await test.UntilRunningAsync(module);
        return test;
    }
}
