using System.Text.Json;
using MgrPlatform.TestKit;
using MgrPlatform.TestKit.Hosting;

namespace MgrPlatform.Modules.Tests.Host;

/// <summary>TypeScript in a real host. The SDK's own tests cover the compiler and its cache.</summary>
public sealed class TypeScriptModuleTests
{
    private const string Entry = """
        import { defineModule, Mgr } from 'mgrp';
        import { Word } from './word.js';
        import { fail } from './lib';
        export default defineModule({ commands: { word: (args: object, mgr: Mgr) => Word.Current, fail } });
        """;

    private const string Failing = "interface Unused {\n  a: 1;\n}\nexport function fail(): never { throw new Error('boom'); }\n";

    public static IEnumerable<TheoryDataRow<string>> Runtimes =>
    [
        new(""" "engine": "jint" """),
        new TheoryDataRow<string>(""" "engine": "node", "sandbox": {} """).WithTrait("matrix", "full"),
        new TheoryDataRow<string>(""" "isolation": "shared" """).WithTrait("matrix", "full"),
        new TheoryDataRow<string>(""" "isolation": "host" """).WithTrait("matrix", "full"),
    ];

    [Theory]
    [MemberData(nameof(Runtimes))]
    public async Task Sources_run_without_a_build_and_a_stack_trace_has_their_lines(string runtime)
    {
        await using var test = await StartAsync(runtime);

        Assert.Equal("one", (await test.CallAsync("word")).OutputText);
        Assert.Matches(@"Error: boom\n.*lib/index\.ts:4:", (await test.CallAsync("fail")).Status);
        Assert.False(File.Exists(Path.Combine(test.Plugins, "typed", "built")), "the manager has run the build script");
    }

    [Theory]
    [Trait("matrix", "full")]
    [MemberData(nameof(Runtimes))]
    public async Task A_saved_file_reloads_the_module_and_a_syntax_error_keeps_the_old_code(string runtime)
    {
        await using var test = await StartAsync(runtime);

        test.WriteFile("typed", "word.ts", "export enum Word { Current = 'two' }");
        await test.UntilAsync("typed", static status => status.CurrentRun > 1, "reloaded");
        Assert.Equal("two", (await test.CallAsync("word")).OutputText);

        test.WriteFile("typed", "word.ts", "type A = 1;\n\nexport const Word: A = = 1;\n");
        var refused = await test.UntilAsync("typed", static status => status.ReloadProblem.Length > 0, "refusing the new code");
        Assert.Matches(@"word\.ts\D{1,10}3\b", refused.ReloadProblem);
        Assert.Equal("two", (await test.CallAsync("word")).OutputText);
    }

    [Fact]
    public async Task A_worker_imports_what_the_main_thread_does()
    {
        Require.Runtime("node");
        const string WithWorkers = """
            import { once } from 'node:events';
            import { Worker } from 'node:worker_threads';
            import { defineModule } from 'mgrp';
            const result = async (worker: Worker) => (await once(worker, 'message'))[0];
            export default defineModule({ commands: {
              file: () => result(new Worker(new URL('./task.ts', import.meta.url))),
              text: () => result(new Worker("require('node:worker_threads').parentPort.postMessage(typeof module)", { eval: true })),
            } });
            """;
        const string Work = """
            import { parentPort } from 'node:worker_threads';
            import { CommandError, Mgr } from 'mgrp';
            import { Word } from './word.js';
            parentPort!.postMessage(`${Word.Current} ${CommandError.name}`);
            """;
        await using var test = await StartAsync(""" "engine": "node" """, ("index.ts", WithWorkers), ("task.ts", Work));

        Assert.Equal("one CommandError", (await test.CallAsync("file")).OutputText);
        Assert.Equal("object", (await test.CallAsync("text")).OutputText);
    }

    /// <summary>The SDK's own tests run the same programs on Node.js.</summary>
    [Fact]
    [Trait("tier", "slow")]
    public async Task The_corpus_prints_on_jint_what_it_prints_after_tsc()
    {
        var corpus = Directory.GetFiles(RepositoryFolder.File("plugin-sdk/javascript/test/corpus"))
            .ToDictionary(static file => Path.GetFileName(file), File.ReadAllText);
        await using var test = await StartAsync(""" "engine": "jint" """, [.. corpus.Select(static file => (file.Key, file.Value))]);

        Dictionary<string, string> outputs = [];
        foreach (var program in (await test.CallAsync("corpus write")).OutputText.Split(','))
        {
            var result = await test.CallAsync("corpus run", ("program", program));
            outputs[program] = result.OutputText + result.Status;
        }

        Assert.Equal(JsonSerializer.Deserialize<Dictionary<string, string>>(corpus["expected.json"]), outputs);
    }

    private static async Task<TestModuleHost> StartAsync(string runtime, params (string Name, string Text)[] files)
    {
        Require.TypeScript();
        var test = await TestModuleHost.StartAsync((plugins, backend) =>
        {
            void Write(string file, string text) => TestModuleHost.WriteFile(plugins, "typed", file, text);
            Write("plugin.json", $$"""{"name": "typed", "language": "javascript", {{runtime}} }""");
            Write("package.json", """{"scripts": {"build": "touch built"}}""");
            Write("index.ts", Entry);
            Write("word.ts", "\uFEFFexport enum Word {\r\n  Current = 'one',\r\n}\r\n");
            Write("word.js", "throw new Error('this is a stale build');");
            Write("lib/index.ts", Failing);
            Array.ForEach(files, file => Write(file.Name, file.Text));
            backend.Enable("typed");
        });
        await test.UntilRunningAsync("typed");
        return test;
    }
}
