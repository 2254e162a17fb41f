using System.Collections.Concurrent;
using MgrPlatform.Linux;
using MgrPlatform.Modules.Data.Basics;
using MgrPlatform.Modules.Data.Catalog;
using MgrPlatform.Modules.Data.Settings;
using MgrPlatform.Modules.Runs.Processes;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Modules.Runs.Runtimes.DotNet;

/// <summary>
/// Gives each run of a .NET plugin a private copy, so that overwriting files never changes a running module's code. A source plugin is
/// built into the copy, and a built plugin is copied. Builds run one at a time.
/// </summary>
internal sealed class PluginBuilds(ModuleHostOptions options, BuildInputs inputs) : IDisposable
{
    private const int KeptCopies = 3;
    private readonly SemaphoreSlim _oneBuild = new(1);
    private readonly ConcurrentDictionary<(string Plugin, string Configuration), SourceBuild> _builds = new();

    /// <summary>Makes the run's copy and returns the path of the plugin's assembly in it.</summary>
    /// <param name="onCompiling">May get that path earlier. A process can then start, but must not load the module yet.</param>
    public async Task<string> PrepareAsync(RunnerStart start, Action<string>? onCompiling, CancellationToken cancellationToken)
    {
        var plugin = start.Plugin;
        var isPackage = plugin.Folder.StartsWith(options.PackageDirectory + "/", StringComparison.Ordinal);

        // A package's files never change.
        var assembly = isPackage ? Path.Combine(plugin.Folder, AssemblyOf(plugin)) : await CopyAsync(start, onCompiling, cancellationToken);
        start.Add(AssemblyReview.Of(assembly, plugin.Manifest));
        if (FrameworkUpgrades.FindConflict(plugin, assembly) is { } conflict)
        {
            start.Warnings.Add(conflict);
        }

        if (!RuntimeSettings.ApplyTo(plugin))
        {
            new RuntimeSettings(assembly).ReportIgnored(start);
        }

        return assembly;
    }

    /// <summary>The project file of a .NET plugin that is source code; null for any other plugin.</summary>
    public static string? FindUnbuiltProject(Plugin plugin) =>
        plugin.Language == PluginLanguage.DotNet && !File.Exists(Path.Combine(plugin.Folder, AssemblyOf(plugin)))
            ? ProjectBuild.FindProject(plugin)
            : null;

    public void Dispose() => _oneBuild.Dispose();

    public static string AssemblyOf(Plugin plugin) => plugin.Manifest?.Assembly ?? $"{plugin.Name}.dll";

    private static string Locate(Plugin plugin, string folder)
    {
        var assembly = AssemblyOf(plugin);
        var path = Path.Combine(folder, assembly);
        return File.Exists(path) ? path : throw new RunnerStartException(ExplainMissing(plugin, assembly), isPermanent: true);
    }

    private static string ExplainMissing(Plugin plugin, string assembly)
    {
        var project = FindUnbuiltProject(plugin);
        var projects = Directory.EnumerateFiles(plugin.Folder, "*.*proj");
        if (project is null && projects.FirstOrDefault(static path => Path.GetExtension(path) is ".fsproj" or ".vbproj") is { } other)
        {
            return $"mgrp builds only C# projects; run 'dotnet publish' for {other}, "
                + $"and use its output, with {PluginManifest.FileName}, as the plugin directory";
        }

        return $"there is no {assembly} in {(project is null ? plugin.Folder : $"the output of {project}")}; "
            + $"the assembly must be named like the plugin, or 'entry' must name it in {PluginManifest.FileName}"
            + (IsInOtherLanguage(plugin) ? "; for code in Python or JavaScript, correct 'language' there" : "");
    }

    private static bool IsInOtherLanguage(Plugin plugin) =>
        File.Exists(Path.Combine(plugin.Folder, "module.py")) || Directory.EnumerateFiles(plugin.Folder, "index.*s").Any();

    private static string CopyOf(string copies, int run) => Path.Combine(copies, $"{Environment.ProcessId}-{run}");

    private async Task<string> CopyAsync(RunnerStart start, Action<string>? onCompiling, CancellationToken cancellationToken)
    {
        var plugin = start.Plugin;
        var project = FindUnbuiltProject(plugin);
        if (project is null && start.Run == RunnerStart.DescribingRun)
        {
            return Locate(plugin, plugin.Folder); // This run is brief, and is repeated if the files change.
        }

        try
        {
            return await MakeCopyAsync(start, project, onCompiling, cancellationToken);
        }
        catch (IOException error) when (project is null && Posix.IsDiskUnwritable(error))
        {
            // Overwriting the files can now crash this run, but no other: a process that is shared loads assemblies into memory.
            start.Log.Write(LogLevel.Warning, "host", $"running directly from {plugin.Folder}, which cannot be copied: {error.Message}");
            return Locate(plugin, plugin.Folder);
        }
    }

    private async Task<string> MakeCopyAsync(
        RunnerStart start, string? project, Action<string>? onCompiling, CancellationToken cancellationToken)
    {
        var plugin = start.Plugin;
        var copies = PrivateFolder.Ensure(Path.GetFullPath(Path.Combine(options.StateDirectory, StateFolder.Plugins, plugin.Name)));
        var target = CopyOf(copies, start.Run);
        RemoveOld(copies, start);
        try
        {
            if (project is null)
            {
                PluginCopy.Make(plugin.Folder, target, start.Confinement);
            }
            else
            {
                start.ReportBuild?.Invoke(true);
                try
                {
                    await BuildAsync(start, project, target, onCompiling, cancellationToken);
                }
                finally
                {
                    start.ReportBuild?.Invoke(false);
                }
            }
        }
        catch (Exception error) when (Directory.Exists(target) && (project is null || error is IOException))
        {
            StateFolder.RemoveLeftover(target); // On a full disk, a partial copy would hold the last free space.
            throw;
        }

        return Locate(plugin, target);
    }

    private void RemoveOld(string copies, RunnerStart start)
    {
        // A run loads its dependencies when it first needs them, which can be after many failed reloads.
        var needed = start.OtherRuns.Select(run => CopyOf(copies, run)).Concat(_builds.Values.Select(static each => each.Build.Workspace));
        var old = Directory.GetDirectories(copies).OrderByDescending(Directory.GetCreationTimeUtc).Skip(KeptCopies - 1).Except(needed);

        // The numbers of runs start again in each term.
        foreach (var folder in old.Append(CopyOf(copies, start.Run)).Where(Directory.Exists))
        {
            StateFolder.RemoveLeftover(folder);
        }
    }

    private async Task BuildAsync(
        RunnerStart start, string project, string target, Action<string>? onCompiling, CancellationToken cancellationToken)
    {
        if (!options.BuildSources)
        {
            throw new RunnerStartException(
                $"{start.Plugin.Folder} contains source code, but this manager loads only built plugins; "
                    + "build it with 'dotnet publish' and use the output folder",
                isPermanent: true);
        }

        if (ProgramPath.Resolve(options.DotNet) is null)
        {
            throw new RunnerStartException(
                $"{start.Plugin.Folder} contains source code; install the .NET 11 SDK to build it", isPermanent: true);
        }

        await _oneBuild.WaitAsync(cancellationToken);
        try
        {
            var configuration = start.UsesDebugger ? "Debug" : "Release";
            var workspace = Path.Combine(Path.GetDirectoryName(target)!, $"{Environment.ProcessId}-{configuration}");
            var wanted = new ProjectBuild(project, workspace) { Configuration = configuration };
            var key = (start.Plugin.Name, configuration);
            start.Folder = target;

            // A host that has built the project itself knows all its inputs, including those outside the plugin's directory.
            if (options.BuildCache is { } cache && !start.UsesDebugger && !_builds.ContainsKey(key))
            {
                await new BuildCache(cache).CopyOrBuildAsync(start.Plugin, target, RunBuildAsync, cancellationToken);
            }
            else
            {
                await RunBuildAsync();
            }

            Task RunBuildAsync()
            {
                if (_builds.GetValueOrDefault(key)?.Build != wanted)
                {
                    _builds[key] = new SourceBuild(options, inputs, wanted);
                }

                var assembly = Path.Combine(target, AssemblyOf(start.Plugin));
                return _builds[key].BuildAsync(start, target, () => onCompiling?.Invoke(assembly), cancellationToken);
            }
        }
        finally
        {
            _oneBuild.Release();
        }
    }
}
