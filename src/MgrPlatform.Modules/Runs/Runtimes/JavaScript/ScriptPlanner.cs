using System.Collections.Immutable;
using System.Globalization;
using MgrPlatform.Modules.Data.Catalog;
using MgrPlatform.Modules.Data.Settings;
using MgrPlatform.Modules.Runs.Processes;
using MgrPlatform.Modules.Runs.Runtimes.Child;
using MgrPlatform.Script;

namespace MgrPlatform.Modules.Runs.Runtimes.JavaScript;

/// <summary>Chooses a JavaScript module's engine: node, or <c>mgrp-js</c>.</summary>
internal sealed class ScriptPlanner(ModuleHostOptions options) : ILaunchPlanner
{
    private readonly NodePlanner _node = new(options);

    public string? FindObstacle(RunnerStart start) => IsJint(start) ? null : _node.FindObstacle(start);

    public Task<LaunchPlan> PlanAsync(RunnerStart start, CancellationToken cancellationToken) =>
        IsJint(start) ? Task.FromResult(PlanJint(start)) : _node.PlanAsync(start, cancellationToken);

    private LaunchPlan PlanJint(RunnerStart start)
    {
        // With host isolation, memory_mib limits what a module allocates without yielding.
        var heap = start.HasHostIsolation ? start.CurrentHeapLimit() : null;
        ImmutableDictionary<string, string> turnLimit = heap is { IsUnlimited: false }
            ? [new(ScriptOptions.TurnMibVariable, heap.MemoryMib.ToString(CultureInfo.InvariantCulture))]
            : [];
        var obstacle = start.Plugin.Manifest is { Engine: ScriptEngine.Auto } ? _node.FindObstacle(start) : null;
        if (obstacle is not null && ProgramPath.Resolve(options.Node) is not null)
        {
            // An operator who has installed Node.js expects the module to run on it.
            start.Notes.Add($"the module runs on the slower built-in engine (Jint), because {obstacle}");
        }

        return LaunchPlan.OfOwn(options, "jint/mgrp-js", Path.Combine(options.SdkDirectory, "javascript")) with
        {
            Entry = start.Plugin.Manifest?.Entry,
            Engine = "jint",
            Heap = heap,
            Environment = turnLimit
                .AddRange(obstacle is null ? [] : [new(ScriptOptions.ReasonVariable, $" (Node.js is not used: {obstacle})")])
                .Add("DOTNET_GCgen0size", "100000") // 1 MiB. The default is the size of the CPU cache.
                .Add("DOTNET_SYSTEM_NET_SOCKETS_INLINE_COMPLETIONS", "1")
                .Add("DOTNET_SYSTEM_NET_SOCKETS_THREAD_COUNT", "1"),
        };
    }

    private bool IsJint(RunnerStart start) => start.Plugin.Manifest is { Engine: ScriptEngine.Jint }
        || (start.Plugin.Manifest is { Engine: ScriptEngine.Auto, Interpreter: null } && _node.FindObstacle(start) is not null);
}
