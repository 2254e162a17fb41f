using MgrPlatform.TestKit;
using MgrPlatform.TestKit.Hosting;

namespace MgrPlatform.Modules.Tests.Host;

/// <summary>TypeScript in a real host. The SDK's own tests cover the compiler and source maps.</summary>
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

    private static async Task<TestModuleHost> StartAsync(string runtime)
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
            backend.Enable("typed");
        });
        await test.UntilRunningAsync("typed");
        return test;
    }
}
