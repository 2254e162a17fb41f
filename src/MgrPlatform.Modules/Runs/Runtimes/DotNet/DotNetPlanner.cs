using System.Collections;
using System.Collections.Immutable;
using System.Globalization;
using MgrPlatform.Linux;
using MgrPlatform.Modules.Data.Catalog;
using MgrPlatform.Modules.Data.Settings;
using MgrPlatform.Modules.Runs.Processes;
using MgrPlatform.Modules.Runs.Runtimes.Child;

namespace MgrPlatform.Modules.Runs.Runtimes.DotNet;

/// <summary>Starts .NET modules in a child: the SDK's runner under <c>dotnet</c>, with a private copy of the built plugin.</summary>
internal sealed class DotNetPlanner(ModuleHostOptions options, PluginBuilds builds) : ILaunchPlanner
{
    /// <summary>The text that the SDK adds when it reports an <see cref="OutOfMemoryException"/>.</summary>
    private const string ExhaustedVariable = "MGRP_HEAP_EXHAUSTED";

    private const string ProjectHeapExhausted =
        "it ran out of heap memory; its project sets the limit with System.GC.HeapHardLimit, which overrides memory_mib";

    private static readonly Version Oldest = new(11, 0);

    /// <summary>What the runner adds to a module's dependencies. Its SDK must win over any copy that the module has.</summary>
    private static readonly Dictionary<string, Version> RunnerDependencies = new()
    {
        ["MgrPlatform.PluginSdk"] = new(ushort.MaxValue, 0),
        ["McMaster.NETCore.Plugins"] = new(2, 0),
    };

    private string Runner => Path.Combine(options.SdkDirectory, "dotnet", "MgrPlatform.PluginSdk.Runner.dll");

    public string? FindObstacle(RunnerStart start)
    {
        if (!File.Exists(Runner))
        {
            return $"the .NET SDK's runner is not at {Runner}; reinstall mgrp";
        }

        var program = Plan(start).Program;
        return ProgramPath.Resolve(program) is null ? $"{program} is not installed; install the .NET {Oldest} runtime" : null;
    }

    public async Task<LaunchPlan> PlanAsync(RunnerStart start, CancellationToken cancellationToken)
    {
        // A new process starts while the compiler runs. An author who starts it by hand needs the finished build.
        TaskCompletionSource<string> compiling = new(TaskCreationOptions.RunContinuationsAsynchronously);
        var startsEarly = !start.Attach && !start.UsesDebugger && start.Plugin.Manifest is not { IsShared: true };
        var prepared = builds.PrepareAsync(start, startsEarly ? path => compiling.TrySetResult(path) : null, cancellationToken);
        var assembly = await Task.WhenAny(prepared, compiling.Task).Unwrap();

        var plan = AddDependencies(Plan(start), start.Plugin, assembly) with { Entry = assembly, Engine = "dotnet", Build = prepared };
        plan = AddSettings(plan, start, assembly);
        return prepared.IsCompleted ? plan : plan with { Arguments = plan.Arguments.Add("--warm-up") };
    }

    private static ImmutableDictionary<string, string> ManagerEnvironment() => Environment.GetEnvironmentVariables().Cast<DictionaryEntry>()
        .ToImmutableDictionary(static variable => (string)variable.Key, static variable => (string)variable.Value!);

    /// <returns>The real path of the module's <c>.deps.json</c>; null if .NET cannot start an application with it.</returns>
    private static string? FindDepsFile(string assembly)
    {
        var file = Posix.RealPath(Path.ChangeExtension(assembly, ".deps.json"));
        var isNextToAssembly = Path.GetDirectoryName(file) == Path.GetDirectoryName(Posix.RealPath(assembly));

        // .NET keeps lists of paths with these separators, and cannot escape them.
        return isNextToAssembly && !file.AsSpan().ContainsAny(':', ';') ? file : null;
    }

    private static LaunchPlan WithHeap(LaunchPlan plan, HeapLimit heap) =>
        plan with { Heap = heap, Environment = plan.Environment.SetItem(ExhaustedVariable, heap.Exhausted) };

    private LaunchPlan AddDependencies(LaunchPlan plan, Plugin plugin, string assembly)
    {
        var sdk = Path.GetDirectoryName(Runner)!;
        if (RuntimeSettings.ApplyTo(plugin) && FindDepsFile(assembly) is { } deps)
        {
            var runner = AdditionalDeps.Of(Path.GetDirectoryName(deps)!, sdk, RunnerDependencies);
            return plan.WithDotNetOption("--depsfile", deps) with { Files = [runner] };
        }

        var upgrades = FrameworkUpgrades.Of(assembly);
        return upgrades.IsEmpty ? plan : plan with { Files = [upgrades.ToLaunchFile(sdk, Path.GetDirectoryName(assembly)!)] };
    }

    private LaunchPlan AddSettings(LaunchPlan plan, RunnerStart start, string assembly)
    {
        if (start.HasHostIsolation)
        {
            return plan with { Environment = ManagerEnvironment() };
        }

        var heap = start.CurrentHeapLimit();
        long? limit = heap.IsUnlimited ? null : heap.Bytes;
        if (RuntimeSettings.ApplyTo(start.Plugin))
        {
            var settings = new RuntimeSettings(assembly);
            plan = settings.Apply(plan, Runner, start.Attach ? null : limit);
            return settings.HasHeapLimit
                ? plan with { Environment = plan.Environment.SetItem(ExhaustedVariable, ProjectHeapExhausted) }
                : WithHeap(plan, heap);
        }

        var environment = ImmutableDictionary<string, string>.Empty
            .Add("DOTNET_gcServer", "0")
            .Add("DOTNET_TieredPGO", "0")
            .Add("DOTNET_NOLOGO", "1");
        if (limit is { } bytes)
        {
            environment = environment.Add("DOTNET_GCHeapHardLimit", bytes.ToString("X", CultureInfo.InvariantCulture));
        }

        return WithHeap(plan with { Environment = environment }, heap);
    }

    private LaunchPlan Plan(RunnerStart start)
    {
        // The runner's executable finds the runtime as mgrp-host does, so host isolation needs no dotnet in PATH.
        var executable = Path.ChangeExtension(Runner, null);
        if (start.HasHostIsolation && ProgramPath.IsExecutable(executable))
        {
            return new LaunchPlan(executable, [], [], null, CanDumpStacks: false);
        }

        return start.Plugin.Manifest?.Interpreter is { } dotnet
            ? new LaunchPlan(dotnet, ["exec", Runner], [], null, CanDumpStacks: false)
            : LaunchPlan.OfOwn(options, "dotnet/MgrPlatform.PluginSdk.Runner");
    }
}
