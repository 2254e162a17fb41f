using System.Diagnostics;
using System.Text;
using MgrPlatform.TestKit;
using MgrPlatform.TestKit.Hosting;

namespace MgrPlatform.Modules.Tests.Runtimes;

/// <summary>The judge is a clean build of a copy of the sources, run as a console program.</summary>
[Trait("matrix", "full")]
public sealed class GeneratedEditTests
{
    private const int EditsPerSeed = 25;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    [InlineData(4)]
    public async Task After_each_edit_the_module_replies_like_a_clean_build(int seed)
    {
        EditedProject project = null!;
        await using var test = await TestModuleHost.StartAsync(
            (plugins, backend) =>
            {
                project = new EditedProject(plugins);
                project.Create();
                backend.Enable("probe");
            },
            static options => options with { ReloadsOnSave = true });
        await test.Host.WhenSettledAsync(Token);
        await test.UntilRunningAsync("probe");

        var random = new Random(seed);
        var kinds = project.Edits.Keys.ToArray();
        string[] edits = [.. kinds, .. random.GetItems(kinds, EditsPerSeed - kinds.Length)];
        random.Shuffle(edits);
        foreach (var edit in edits)
        {
            var before = await CallAsync();
            project.Edits[edit]();
            if (random.Next(3) == 0)
            {
                project.Edits["own source"](); // This alone would need only the compiler.
            }

            var expected = await RunCleanBuildAsync(project);
            Assert.NotEqual(before, expected);
            await Eventually.SeeAsync(CallAsync, reply => reply == expected, $"'{edit}' gives '{expected}'", Token);
        }

        Assert.Contains("compiled in", test.Logs("probe", lines: 500), StringComparison.Ordinal);

        async Task<string> CallAsync() => Encoding.UTF8.GetString((await test.CallAsync("probe")).Output.Span).Trim();
    }

    private static async Task<string> RunCleanBuildAsync(EditedProject project)
    {
        var script = $"""
            rm -rf clean
            mkdir clean
            tar -c --exclude obj {string.Join(' ', EditedProject.Directories)} | tar -x -C clean
            dotnet build clean/plugins/probe -c Release -p:AsProgram=true -p:RunAnalyzers=false -o clean/out > clean/log || cat clean/log
            dotnet clean/out/probe.dll
            """;
        var info = new ProcessStartInfo("sh", ["-ec", script])
        {
            WorkingDirectory = project.Root,
            RedirectStandardOutput = true,
            Environment = { ["MGRP_SDK"] = Path.Combine(AppContext.BaseDirectory, "sdk/dotnet") },
        };
        using var process = Process.Start(info)!;
        var output = await process.StandardOutput.ReadToEndAsync(Token);
        await process.WaitForExitAsync(Token);
        Assert.True(process.ExitCode == 0, output);
        return output;
    }
}
