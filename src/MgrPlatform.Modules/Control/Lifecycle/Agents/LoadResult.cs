using System.Collections.Immutable;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Control.Lifecycle.Calls;
using MgrPlatform.Modules.Control.Lifecycle.Machine;
using MgrPlatform.Modules.Data.Catalog;
using MgrPlatform.Modules.Runs.Declarations;

namespace MgrPlatform.Modules.Control.Lifecycle.Agents;

/// <summary>The verdict on a plugin, which all tools that load one share.</summary>
/// <param name="Problem">Why the module does not run; null if it does.</param>
public sealed record LoadResult(string? Problem)
{
    /// <summary>The interpreter is missing, or the module loaded and reported that it cannot run on this host.</summary>
    public bool IsHostAtFault { get; init; }

    /// <summary>Mistakes that keep a part of the module from working. A manager still runs the rest.</summary>
    public ImmutableArray<string> Errors { get; init; } = [];

    /// <summary>Advice, which fails nothing.</summary>
    public ImmutableArray<string> Notes { get; init; } = [];

    /// <summary>Some of the errors are commands that cannot be called.</summary>
    public bool HasRefusedCommands { get; init; }

    public ModuleDeclarations Declarations { get; init; } = ModuleDeclarations.None;

    /// <summary>What can be found without running any of the plugin's code.</summary>
    public static LoadResult Inspect(Plugin plugin)
    {
        if (FindProblem(plugin) is { } problem)
        {
            return new LoadResult(problem);
        }

        // An unknown name grants nothing. If the module requires other modules, a command may belong to one of them.
        var commands = plugin.Capabilities.Commands.Select(CommandNames.FindUnknown).OfType<UnknownCommand>().ToLookup(
            unknown => unknown.IsMisspelled && plugin.Manifest?.Requires.Modules is not [_, ..], static unknown => unknown.Message);
        ImmutableArray<string> notes = [.. commands[false].Concat(StorePrefixes.FindPatterns(plugin.Capabilities)).Select(InManifest)];
        if (plugin.Origin == PluginOrigin.WorkingCopy && FolderTrust.FindProblem(plugin.Folder) is { } distrust)
        {
            notes = notes.Add($"a real cluster would refuse this directory: {distrust}");
        }

        return new LoadResult(Problem: null)
        {
            Errors = [.. DocumentNames.FindUnknown(plugin.Capabilities).Concat(commands[true]).Select(InManifest)],
            Notes = notes,
        };
    }

    /// <summary>Loads the agent's plugin without starting it.</summary>
    internal static async Task<LoadResult> LoadAsync(ModuleAgent agent, ModuleCommandTable commands, CancellationToken cancellationToken)
    {
        if (agent.Plugin is not { Problem: null } plugin)
        {
            return new LoadResult(agent.Plugin?.Problem ?? "its folder no longer exists");
        }

        var problem = await agent.Describer.DescribeAsync(isUrgent: true, cancellationToken);
        var declarations = agent.Declarations;
        var hasDeclined = declarations is { CanRun: false, Json.IsEmpty: false };
        return Combine(plugin, declarations, problem, commands) with
        {
            IsHostAtFault = problem is not null && (hasDeclined || agent.Describer.FindObstacle(plugin) is not null),
        };
    }

    /// <summary>The result of an enabled module's start.</summary>
    internal static LoadResult OfStart(ModuleAgent agent, ModuleCommandTable commands)
    {
        var status = agent.Status();
        if (status.State != ModuleState.Running || agent.Current is not { } run)
        {
            string[] reasons = [status.Reason, status.RestartReason, "it is not running"];
            return new LoadResult(reasons.First(static reason => reason.Length > 0));
        }

        // A ceph-mgr module that was enabled by force runs although it has reported that it cannot.
        return Combine(run.Plugin, run.Declarations, run.Declarations.CanRun ? null : run.Declarations.Reason, commands);
    }

    private static LoadResult Combine(Plugin plugin, ModuleDeclarations declarations, string? problem, ModuleCommandTable commands)
    {
        var inspected = Inspect(plugin);

        // Ceph's dashboard and influx declare some commands twice, which must not keep a copy of them from being packed.
        var refusals = commands.FindRefusals(
            plugin.Name, plugin.HasCephLifeCycle ? [.. declarations.Commands.DistinctBy(PrefixOf)] : declarations.Commands);

        // ceph-mgr tolerates inconsistent options, and Ceph's own modules have some.
        var errors = plugin.IsCephPlugin ? declarations.Misspellings : declarations.Warnings;
        var metrics = declarations.Items.Where(static entry => entry.Section == "metrics").Select(static entry => entry.Item.Name);
        var unknownMetrics = problem is null ? PageRules.FindUnknownMetrics(plugin.Manifest?.Pages ?? [], metrics) : [];

        // Only a note, because a module that is older than the step may have an unrelated method of that name.
        string[] unusedStep = declarations.MigratesStore && plugin.Manifest is null or { StoreVersion: 1 }
            ? [$"the migration step never runs, because {PluginManifest.FileName} has no store_version above 1"]
            : [];
        return new LoadResult(problem is "" ? "it reports that it cannot run, and gives no reason" : problem)
        {
            Errors = [.. inspected.Errors, .. errors, .. refusals, .. unknownMetrics],
            Notes =
            [
                .. inspected.Notes, .. declarations.Warnings.Except(errors), .. declarations.Notes, .. declarations.CompilerWarnings,
                .. unusedStep,
            ],
            HasRefusedCommands = refusals.Length > 0,
            Declarations = declarations,
        };
    }

    private static string PrefixOf(CommandDeclaration command) =>
        CommandSignature.TryParse(command.Signature, out var signature, out _) ? signature!.Prefix : command.Signature;

    private static string? FindProblem(Plugin plugin)
    {
        if ((plugin.Problem ?? OutdatedCode.FindRefusal(plugin)) is { } problem)
        {
            return problem;
        }

        if (!PluginCatalog.HasPluginFiles(plugin.Folder))
        {
            return $"{plugin.Folder} is not a plugin, because it has no {PluginManifest.FileName} and no module.py";
        }

        return PluginCatalog.IsValidName(plugin.Name)
            ? null
            : $"'{plugin.Name}' is not a valid module name; rename the directory with lowercase letters, digits and underscores, "
                + $"or name the module in a {PluginManifest.FileName}";
    }

    private static string InManifest(string problem) => $"{PluginManifest.FileName}: {problem}";
}
