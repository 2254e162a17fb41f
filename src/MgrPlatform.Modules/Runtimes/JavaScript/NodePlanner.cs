using System.Collections.Immutable;
using System.Globalization;
using MgrPlatform.Modules.Processes;
using MgrPlatform.Modules.Runtimes.Child;
using MgrPlatform.Modules.Settings;

namespace MgrPlatform.Modules.Runtimes.JavaScript;

/// <summary>Starts JavaScript modules: the plugin's own node or the host's, with the SDK's runner.</summary>
internal sealed class NodePlanner(ModuleHostOptions options) : ILaunchPlanner
{
    private static readonly Version Oldest = new(20, 0);
    public static readonly ImmutableArray<string> Question = ["-p", "process.execPath + '\\n' + process.versions.node"];

    private string Runner => Path.Combine(options.SdkDirectory, "javascript", "runner.mjs");

    public string? FindObstacle(RunnerStart start) =>
        Interpreter.FindObstacle(start, Program(start), Question, Oldest, "Node.js")
        ?? (File.Exists(Runner) ? null : $"the JavaScript SDK is not at {Runner}");

    public Task<LaunchPlan> PlanAsync(RunnerStart start, CancellationToken cancellationToken)
    {
        // A module without a limit needs the option too, because V8's default is at most 4 GiB.
        var heap = start.CurrentHeapLimit();
        return Task.FromResult(new LaunchPlan(
            Interpreter.Untrusted(start) ?? Interpreter.Find(Program(start), Question)?.Path ?? Program(start),
            [string.Create(CultureInfo.InvariantCulture, $"--max-old-space-size={heap.Bytes >> 20}"), Runner],
            ImmutableDictionary<string, string>.Empty,
            start.Plugin.Manifest?.Entry,
            CanDumpStacks: false) { Engine = "node", Heap = heap });
    }

    private string Program(RunnerStart start) => start.Plugin.Manifest?.Interpreter ?? options.Node;
}
