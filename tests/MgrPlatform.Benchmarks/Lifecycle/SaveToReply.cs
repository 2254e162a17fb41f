using System.Diagnostics;
using MgrPlatform.Benchmarks.Commands;
using MgrPlatform.Benchmarks.Measuring;
using MgrPlatform.TestKit.Processes;
using MgrPlatform.Threading;

namespace MgrPlatform.Benchmarks.Lifecycle;

/// <summary>From saving a file in <c>mgrp module dev</c> until a command gets the new reply, compared with <c>dotnet watch</c>.</summary>
internal sealed class SaveToReply : IBenchmark
{
    /// <summary>A part of the reply of each generated module.</summary>
    private const string Marker = "OSDs are up";

    private const string ConsoleProgram = """
        static class Program
        {
            static string Reply() => "OSDs are up";

            static void Main()
            {
                System.Console.WriteLine("READY");
                while (true)
                {
                    System.Console.WriteLine(Reply());
                    System.Threading.Thread.Sleep(10);
                }
            }
        }
        """;

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(10);
    private static readonly TimeSpan TypingTime = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(3);

    public string Name => "save to reply";

    public bool IsOnDemand => true;

    private static string Mgrp => Path.GetFullPath(Environment.GetEnvironmentVariable("MGRP") ?? WholeProcess.FindTool());

    public async Task RunAsync(Report report, Pace pace)
    {
        var root = Directory.CreateTempSubdirectory("mgrp-bench-").FullName;
        try
        {
            var restart = await MeasureWatchAsync(Path.Combine(root, "restart"), pace, "--no-hot-reload");
            report.Add(Name, "dotnet watch, restart", restart, "s");
            Add("dotnet watch, hot reload", await MeasureWatchAsync(Path.Combine(root, "hot"), pace), goal: null);
            Add("C#", await MeasureModuleAsync(root, "csharp", "ProbeModule.cs", pace), goal: 0.33);
            Add("C#, 100 more files", await MeasureModuleAsync(root, "csharp", "ProbeModule.cs", pace, moreFiles: 100), goal: null);
            Add("Python", await MeasureModuleAsync(root, "python", "module.py", pace), goal: 0.10);
            Add("TypeScript", await MeasureModuleAsync(root, "typescript", "index.ts", pace), goal: null);

            void Add(string title, Samples samples, double? goal)
            {
                report.Add(Name, title, samples, "s");
                report.AddFigure(Name, $"{title} : restart", samples.P50 / restart.P50, "x", goal);
            }
        }
        finally
        {
            Directory.Delete(root, recursive: true);
        }
    }

    private static Task<Samples> MeasureWatchAsync(string folder, Pace pace, params string[] flags)
    {
        Directory.CreateDirectory(folder);
        File.WriteAllText(Path.Combine(folder, "Program.cs"), ConsoleProgram);
        File.WriteAllText(Path.Combine(folder, "app.csproj"), """
            <Project Sdk="Microsoft.NET.Sdk">
              <PropertyGroup><OutputType>Exe</OutputType><TargetFramework>net11.0</TargetFramework></PropertyGroup>
            </Project>
            """);
        var watch = new ProcessStartInfo("dotnet", ["watch", "--non-interactive", .. flags]) { WorkingDirectory = folder };
        return MeasureAsync(watch, Path.Combine(folder, "Program.cs"), request: "", pace);
    }

    private static async Task<Samples> MeasureModuleAsync(string root, string language, string file, Pace pace, int moreFiles = 0)
    {
        var folder = Directory.CreateDirectory(Path.Combine(root, $"{language}{moreFiles}")).FullName;
        var create = new ProcessStartInfo(Mgrp, ["module", "new", "probe", "--lang", language]) { WorkingDirectory = folder };
        await ToolRun.RunAsync(create, CancellationToken.None);
        var methods = Enumerable.Range(0, 20).Select(static n => $"public static int Sum{n}(int[] all) => all.Where(x => x > {n}).Sum();");
        for (var number = 0; number < moreFiles; number++)
        {
            await File.WriteAllLinesAsync(Path.Combine(folder, $"probe/Part{number}.cs"), [$"class Part{number} {{", .. methods, "}"]);
        }

        var dev = new ProcessStartInfo(Mgrp, ["module", "dev", "probe"]) { WorkingDirectory = folder };
        return await MeasureAsync(dev, Path.Combine(folder, "probe", file), "probe\n", pace);
    }

    private static async Task<Samples> MeasureAsync(ProcessStartInfo info, string source, string request, Pace pace)
    {
        var code = await File.ReadAllTextAsync(source);
        info.RedirectStandardInput = info.RedirectStandardOutput = info.RedirectStandardError = true;
        using var process = Process.Start(info)!;
        process.BeginErrorReadLine();
        try
        {
            await ReadUntilAsync(process, "READY");
            var samples = new Samples();
            for (var save = 0; save < (pace.IsQuick ? 2 : 7); save++)
            {
                var replied = ReadUntilAsync(process, $"{Marker}{save}");
                await Task.Delay(TypingTime);
                await File.WriteAllTextAsync(source, code.Replace(Marker, $"{Marker}{save}", StringComparison.Ordinal));
                var started = Stopwatch.GetTimestamp();
                while (!await replied.CompletesWithinAsync(PollInterval))
                {
                    await process.StandardInput.WriteAsync(request);
                }

                await replied;
                samples.Add(Stopwatch.GetElapsedTime(started).TotalSeconds);
            }

            return samples;
        }
        finally
        {
            await ToolRun.RunAsync(new ProcessStartInfo("kill", ["-TERM", $"{process.Id}"]), CancellationToken.None);
            await process.WaitForExitAsync().WaitAsync(TimeSpan.FromSeconds(15)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            process.Kill(entireProcessTree: true);
        }
    }

    private static async Task ReadUntilAsync(Process process, string text)
    {
        using var limit = new CancellationTokenSource(Timeout);
        while (await process.StandardOutput.ReadLineAsync(limit.Token) is { } line)
        {
            if (line.Contains(text, StringComparison.Ordinal))
            {
                return;
            }
        }

        throw new InvalidOperationException($"{process.StartInfo.FileName} exited before it printed '{text}'");
    }
}
