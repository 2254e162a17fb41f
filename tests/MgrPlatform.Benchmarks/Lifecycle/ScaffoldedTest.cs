using System.Diagnostics;
using MgrPlatform.Benchmarks.Commands;
using MgrPlatform.Benchmarks.Measuring;
using MgrPlatform.TestKit.Processes;

namespace MgrPlatform.Benchmarks.Lifecycle;

/// <summary>The time of the tests that <c>mgrp module new</c> generates, as a multiple of <c>mgrp module check</c>.</summary>
internal sealed class ScaffoldedTest : IBenchmark
{
    public string Name => "scaffolded test";

    private static string Mgrp => Path.GetFullPath(Environment.GetEnvironmentVariable("MGRP") ?? WholeProcess.FindTool());

    public async Task RunAsync(Report report, Pace pace)
    {
        var folder = Directory.CreateTempSubdirectory("mgrp-bench-").FullName;
        try
        {
            await MeasureAsync("python", ["python3", "-m", "unittest"]);
            await MeasureAsync("javascript", ["node", "--test"]);
            await MeasureAsync("dotnet", ["dotnet", "test", "tests", "--no-build"], build: ["dotnet", "build", "tests"]);
        }
        finally
        {
            Directory.Delete(folder, recursive: true);
        }

        async Task MeasureAsync(string language, string[] test, string[]? build = null)
        {
            var plugin = Path.Combine(folder, $"in_{language}");
            await TimeAsync(folder, [Mgrp, "module", "new", $"in_{language}", "--lang", language]);
            await TimeAsync(plugin, build ?? test); // Fills the caches for both.
            var (checks, tests) = (new Samples(), new Samples());
            for (var round = 0; round < pace.StartUps; round++)
            {
                checks.Add(await TimeAsync(plugin, [Mgrp, "module", "check", plugin]));
                tests.Add(await TimeAsync(plugin, test));
            }

            report.Add(Name, $"{language}, module check", checks, "s");
            report.Add(Name, $"{language}, tests", tests, "s");
            report.AddFigure(Name, $"{language}, tests : module check", tests.P50 / checks.P50, "x", goal: 2);
        }
    }

    private static async Task<double> TimeAsync(string folder, string[] command)
    {
        var info = new ProcessStartInfo(command[0], command[1..]) { WorkingDirectory = folder, Environment = { ["MGRP"] = Mgrp } };
        var started = Stopwatch.GetTimestamp();
        var run = await ToolRun.RunAsync(info, CancellationToken.None);
        return run.ExitCode == 0
            ? Stopwatch.GetElapsedTime(started).TotalSeconds
            : throw new InvalidOperationException($"{string.Join(' ', command)} failed: {run.Everything}");
    }
}
