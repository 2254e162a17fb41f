using System.Diagnostics;
using System.Globalization;
using MgrPlatform.Benchmarks.Measuring;
using MgrPlatform.Modules.Data.Settings;
using MgrPlatform.TestKit.Hosting;

namespace MgrPlatform.Benchmarks.Lifecycle;

/// <summary>A hundred modules on one host, in each way to run them. With <c>MGRP</c>, on that installation's runners.</summary>
internal sealed class HundredModules : IBenchmark
{
    private const int Count = 100;

    public string Name => "hundred modules";

    public bool IsOnDemand => true;

    public async Task RunAsync(Report report, Pace pace)
    {
        await MeasureAsync(report, "python, a python3 each", "python", """ "isolation": "child" """, null, forks: false);
        await MeasureAsync(report, "python, forked", "python", """ "isolation": "child" """, 500);
        await MeasureAsync(report, "python, shared", "python", """ "isolation": "shared" """, 150);
        await MeasureAsync(report, "javascript, node", "javascript", """ "engine": "node" """, null);
        await MeasureAsync(report, "javascript, mgrp-js", "javascript", """ "engine": "jint" """, 500);
        await MeasureAsync(report, "javascript, shared", "javascript", """ "isolation": "shared" """, 150);
    }

    private static void Write(string plugins, string name, string language, string place)
    {
        TestModuleHost.WriteFile(plugins, name, "plugin.json", $$"""
            {"name": "{{name}}", "language": "{{language}}", {{place}}, "sandbox": false, "capabilities": {"documents": ["osd_map"]} }
            """);
        TestModuleHost.WriteFile(plugins, name, "module.py", $"""
            from mgr_module import CLIReadCommand, MgrModule
            class Module(MgrModule):
                @CLIReadCommand('{name}')
                def epoch(self):
                    return 0, str(self.get('osd_map')['epoch']), ''
            """);
        TestModuleHost.WriteFile(plugins, name, "index.mjs", $$"""
            import { defineModule } from 'mgrp';
            const handler = async (_, mgr) => String((await mgr.get('osd_map')).epoch);
            export default defineModule({ commands: { {{name}}: { desc: 'The epoch', perm: 'r', handler } } });
            """);
    }

    private static IEnumerable<int> Below(int process) => Directory.GetDirectories($"/proc/{process}/task")
        .SelectMany(static thread => File.ReadAllText($"{thread}/children").Split(' ', StringSplitOptions.RemoveEmptyEntries))
        .Select(static child => int.Parse(child, CultureInfo.InvariantCulture)).SelectMany(static child => Below(child).Append(child));

    private async Task MeasureAsync(Report report, string title, string language, string place, double? goal, bool forks = true)
    {
        var names = Enumerable.Range(0, Count).Select(static number => $"m{number}").ToList();
        var installed = Path.GetDirectoryName(Environment.GetEnvironmentVariable("MGRP")) ?? AppContext.BaseDirectory;
        await using var test = await TestModuleHost.StartAsync(
            (plugins, _) => names.ForEach(name => Write(plugins, name, language, place)),
            options => new ModuleHostOptions
            {
                PluginPaths = options.PluginPaths,
                StateDirectory = options.StateDirectory,
                SdkDirectory = Path.Combine(installed, "sdk"),
                ForksPython = forks,
            });
        test.Backend.Publish("osd_map", """{"epoch": 1}""");
        var watch = Stopwatch.StartNew();
        test.Backend.Enable([.. names]);
        await test.Host.WhenSettledAsync(CancellationToken.None);
        var start = watch.Elapsed;
        var cpu = Below(Environment.ProcessId).Sum(static id => Process.GetProcessById(id).TotalProcessorTime.TotalSeconds);
        report.AddFigure(Name, $"{title}: start of all", start.TotalSeconds, "s", note: $"{cpu:0.0} s of their processor time");

        var commands = new Samples();
        for (var call = 0; call < 110 * Count; call++)
        {
            var sent = Stopwatch.GetTimestamp();
            if (await test.CallAsync(names[call % Count]) is { IsSuccess: false } failed)
            {
                throw new InvalidOperationException(failed.Status);
            }

            (call < 10 * Count ? null : commands)?.AddMilliseconds(sent);
        }

        report.Add(Name, $"{title}: a command", commands);
        report.AddFigure(Name, $"{title}: memory of all, busy", Memory(), "MiB", goal);
        await Task.Delay(TimeSpan.FromSeconds(10));
        report.AddFigure(Name, $"{title}: memory of all, at rest", Memory(), "MiB", goal);

        static double Memory() => Below(Environment.ProcessId).Sum(static id => IdleMemory.Mebibytes(id, "Pss:"));
    }
}
