using System.Collections.Immutable;
using MgrPlatform.Modules.Data.Basics;
using MgrPlatform.Modules.Data.Catalog;
using MgrPlatform.Modules.Runs.Processes;

namespace MgrPlatform.Modules.Runs.Runtimes.Child;

/// <summary>Starts the program that a manifest names as its <c>command</c>.</summary>
internal sealed class ExecutablePlanner : ILaunchPlanner
{
    // A missing system program is an obstacle, like a missing interpreter. A program missing from the plugin's directory is the plugin's
    // fault.
    public string? FindObstacle(RunnerStart start)
    {
        var program = start.Plugin.Manifest!.Command[0];
        return IsInFolder(program) || ProgramPath.Resolve(program) is not null ? null
            : File.Exists(Path.Combine(start.Plugin.Folder, program))
                ? $"{program} is not in PATH; for the file in the plugin's folder, write \"./{program}\""
            : $"{program} is not installed; install it, or change \"command\" in {PluginManifest.FileName}";
    }

    public Task<LaunchPlan> PlanAsync(RunnerStart start, CancellationToken cancellationToken)
    {
        var command = start.Plugin.Manifest!.Command;
        var path = (IsInFolder(command[0]) ? null : ProgramPath.Resolve(command[0])) ?? Path.GetFullPath(command[0], start.Plugin.Folder);
        if (!ProgramPath.IsExecutable(path))
        {
            throw new RunnerStartException(
                File.Exists(path) ? $"{path} is not executable; run 'chmod +x' on it" : $"there is no program {path}; build it first",
                isPermanent: true);
        }

        return Task.FromResult(new LaunchPlan(path, command[1..], ImmutableDictionary<string, string>.Empty, null, CanDumpStacks: false));
    }

    private static bool IsInFolder(string program) => program.Contains('/', StringComparison.Ordinal) && !Path.IsPathRooted(program);
}
