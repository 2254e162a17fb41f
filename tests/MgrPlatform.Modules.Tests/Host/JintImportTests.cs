using MgrPlatform.TestKit.Hosting;

namespace MgrPlatform.Modules.Tests.Host;

/// <summary>Imports that fail on Jint.</summary>
public sealed class JintImportTests
{
    private const string Entry = """
        import { defineModule } from 'mgrp';
        const pause = () => new Promise((resolve) => setTimeout(resolve, 0));
        export default defineModule({ commands: {
          'attempt name=file,type=CephString': async ({ file }) => {
            const outcome = await import(file).then(() => 'imported', (error) => error.message);
            await pause();
            return `${outcome}, ${globalThis.skipped ?? 'nothing else'} ran`;
          },
          'ignore': () => { import('./throws.mjs'); return 'started'; },
        } });
        """;

    private static readonly (string Name, string Text)[] Files =
    [
        ("plugin.json", """{"name": "importer", "language": "javascript", "engine": "jint"}"""),
        ("index.mjs", Entry),
        ("throws.mjs", "throw new Error('boom');"),
        ("throws.cjs", "throw new Error('boom');"),
        ("late.mjs", "await 0; throw new Error('boom');"),
        ("indirect.mjs", "import './throws.mjs'; import './skipped.mjs'; export * from './skipped.mjs';"),
        ("skipped.mjs", "globalThis.skipped = 'a later import';"),
        ("unlinked.mjs", "import { absent } from './skipped.mjs';"),
        ("unloaded.mjs", "import './skipped.mjs'; import './absent.mjs';"),
    ];

    [Fact]
    public async Task A_failed_import_that_is_caught_does_not_restart_the_module()
    {
        await using var test = await StartAsync();

        foreach (var file in (string[])["indirect.mjs", "throws.mjs", "throws.mjs", "throws.cjs", "late.mjs"])
        {
            Assert.Equal("boom, nothing else ran", await AttemptAsync(file));
        }

        foreach (var file in (string[])["unlinked.mjs", "unloaded.mjs", "absent.mjs"])
        {
            Assert.Matches("absent.*, nothing else ran$", await AttemptAsync(file));
        }

        Assert.Equal(0, test.Module("importer").Restarts);

        async Task<string> AttemptAsync(string file)
        {
            var result = await test.CallAsync("attempt", ("file", $"./{file}"));
            return result.OutputText + result.Status;
        }
    }

    [Fact]
    public async Task A_failed_import_that_is_not_caught_ends_the_run()
    {
        await using var test = await StartAsync();
        var process = test.Module("importer").ProcessId;

        await test.CallAsync("ignore");

        await test.UntilAsync("importer", status => status.ProcessId != process, "ended");
    }

    [Fact]
    public async Task A_missing_export_is_reported_as_missing()
    {
        await using var test = await StartAsync();

        test.WriteFile("importer", "index.mjs", $"import {{ absent }} from 'node:fs';\n{Entry}");

        var refused = await test.UntilAsync("importer", static status => status.ReloadProblem.Length > 0, "refusing the new code");
        Assert.Contains("has no export named 'absent'", refused.ReloadProblem, StringComparison.Ordinal);
        Assert.DoesNotContain("Ambiguous", refused.ReloadProblem, StringComparison.Ordinal);
    }

    private static async Task<TestModuleHost> StartAsync()
    {
        var test = await TestModuleHost.StartAsync(static (plugins, backend) =>
        {
            Array.ForEach(Files, file => TestModuleHost.WriteFile(plugins, "importer", file.Name, file.Text));
            backend.Enable("importer");
        });
        await test.UntilRunningAsync("importer");
        return test;
    }
}
