using System.Collections;
using System.Collections.Immutable;
using System.Globalization;
using MgrPlatform.Modules.Processes;
using MgrPlatform.Modules.Runtimes.Child;
using MgrPlatform.Modules.Settings;

namespace MgrPlatform.Modules.Runtimes.DotNet;

/// <summary>Starts .NET modules in a child: the SDK's runner under <c>dotnet</c>, with a private copy of the built plugin.</summary>
internal sealed class DotNetPlanner(ModuleHostOptions options, PluginBuilds builds) : ILaunchPlanner
{
    private static readonly Version Oldest = new(10, 0);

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
        var assembly = await builds.PrepareAsync(start, cancellationToken);
        var upgrades = FrameworkUpgrades.Of(assembly);
        var plan = Plan(start) with
        {
            Entry = assembly,
            Engine = "dotnet",
            Files = upgrades.IsEmpty ? [] : [upgrades.ToLaunchFile(Path.GetDirectoryName(Runner)!, Path.GetDirectoryName(assembly)!)],
        };
        if (start.HasHostIsolation)
        {
            return plan with { Environment = ManagerEnvironment() };
        }

        var limit = (long)start.Plugin.Limits.MemoryMib * 1024 * 1024 * 9 / 10;
        var environment = ImmutableDictionary<string, string>.Empty
            .Add("DOTNET_GCHeapHardLimit", limit.ToString("X", CultureInfo.InvariantCulture))
            .Add("DOTNET_gcServer", "0")
            .Add("DOTNET_TieredPGO", "0")
            .Add("DOTNET_NOLOGO", "1");
        return plan with { Environment = environment };
    }

    private static ImmutableDictionary<string, string> ManagerEnvironment() => Environment.GetEnvironmentVariables().Cast<DictionaryEntry>()
        .ToImmutableDictionary(static variable => (string)variable.Key, static variable => (string)variable.Value!);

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
