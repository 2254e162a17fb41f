using System.Collections.Concurrent;
using System.Diagnostics;
using MgrPlatform.Linux;
using MgrPlatform.Modules.Basics;
using MgrPlatform.Modules.Catalog;
using MgrPlatform.Modules.Processes;
using MgrPlatform.Modules.Sandbox;
using MgrPlatform.Modules.Settings;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Modules.Runtimes.DotNet;

/// <summary>
/// Gives each run of a .NET plugin a private copy, so that overwriting files never changes a running module's code. A source plugin is
/// built into the copy, and a built plugin is copied. Builds run one at a time.
/// </summary>
internal sealed class PluginBuilds(ModuleHostOptions options) : IDisposable
{
    private const long MaxPluginSize = 512L * 1024 * 1024;
    private const int KeptCopies = 3;
    private static readonly TimeSpan BuildTimeout = TimeSpan.FromMinutes(3);
    private readonly SemaphoreSlim _oneBuild = new(1);
    private readonly ConcurrentDictionary<string, (ulong Stamp, string Copy)> _built = new(StringComparer.Ordinal);

    /// <summary>Makes the run's copy and returns the path of the plugin's assembly in it.</summary>
    public async Task<string> PrepareAsync(RunnerStart start, CancellationToken cancellationToken)
    {
        var plugin = start.Plugin;
        var assembly = AssemblyOf(plugin);
        if (plugin.Folder.StartsWith(options.PackageDirectory + "/", StringComparison.Ordinal))
        {
            return Path.Combine(plugin.Folder, assembly); // A package's files never change.
        }

        var project = FindUnbuiltProject(plugin);
        if (project is null && start.Run == RunnerStart.DescribingRun)
        {
            return Locate(plugin, plugin.Folder); // This run is brief, and is repeated if the files change.
        }

        var copies = PrivateFolder.Ensure(Path.Combine(options.StateDirectory, StateFolder.Plugins, plugin.Name));
        RemoveOld(copies);
        var target = Path.Combine(copies, $"{Environment.ProcessId}-{start.Run}");
        if (project is not null)
        {
            if (!options.BuildSources)
            {
                throw new RunnerStartException(
                    $"{plugin.Folder} contains source code, but this manager loads only built plugins; "
                        + "build it with 'dotnet publish' and use the output folder",
                    isPermanent: true);
            }

            if (ProgramPath.Resolve(options.DotNet) is null)
            {
                throw new RunnerStartException(
                    $"{plugin.Folder} contains source code; install the .NET 10 SDK to build it", isPermanent: true);
            }

            if (start.IsRestart && _built.TryGetValue(plugin.Folder, out var last) && last.Stamp == plugin.Stamp
                && Directory.Exists(last.Copy))
            {
                Copy(last.Copy, target);
            }
            else
            {
                await BuildAsync(start, project, target, cancellationToken);
            }

            _built[plugin.Folder] = (plugin.Stamp, target);
        }
        else
        {
            Copy(plugin.Folder, target, start.Confinement);
        }

        return Locate(plugin, target);
    }

    /// <summary>The project file of a .NET plugin that is source code; null for any other plugin.</summary>
    public static string? FindUnbuiltProject(Plugin plugin) =>
        plugin.Language == PluginLanguage.DotNet && !File.Exists(Path.Combine(plugin.Folder, AssemblyOf(plugin)))
            ? FindProject(plugin.Folder)
            : null;

    public void Dispose() => _oneBuild.Dispose();

    private static string AssemblyOf(Plugin plugin) =>
        plugin.Manifest?.Entry is { } entry && entry.EndsWith(".dll", StringComparison.Ordinal) ? entry : $"{plugin.Name}.dll";

    private static string Locate(Plugin plugin, string folder)
    {
        var assembly = AssemblyOf(plugin);
        var path = Path.Combine(folder, assembly);
        return File.Exists(path)
            ? path
            : throw new RunnerStartException(
                $"there is no {assembly} in {plugin.Folder}; the assembly must be named like the plugin, or 'entry' must name it",
                isPermanent: true);
    }

    private static string? FindProject(string folder)
    {
        var projects = Directory.GetFiles(folder, "*.csproj");
        return projects.Length switch
        {
            0 => null,
            1 => projects[0],
            _ => projects.FirstOrDefault(path => Path.GetFileNameWithoutExtension(path) == Path.GetFileName(folder)) ?? projects[0],
        };
    }

    private static void RemoveOld(string copies)
    {
        foreach (var folder in Directory.GetDirectories(copies).OrderByDescending(Directory.GetCreationTimeUtc).Skip(KeptCopies - 1))
        {
            Directory.Delete(folder, recursive: true);
        }
    }

    /// <summary>Leaves no partial copy behind: on a full disk it would hold the last free space.</summary>
    private static void Copy(string from, string to, Confinement? confinement = null)
    {
        try
        {
            CopyFiles(from, to, confinement);
        }
        catch (IOException) when (Directory.Exists(to))
        {
            Directory.Delete(to, recursive: true);
            throw;
        }
    }

    private static void CopyFiles(string from, string to, Confinement? confinement)
    {
        long copied = 0;

        // The module can read the copy, so the copy must not have what a link takes from outside its sandbox.
        foreach (var entry in FolderFiles.Sources(from).Where(entry => confinement?.Denies(entry) != true))
        {
            var target = Path.Combine(to, Path.GetRelativePath(from, entry.Path));
            if (entry.RealPath is { } real && Posix.TryStat(real) is { IsFile: true })
            {
                var file = new FileInfo(real);
                copied += file.Length;
                if (copied > MaxPluginSize)
                {
                    throw new RunnerStartException(
                        $"{from} is larger than {MaxPluginSize >> 20} MiB, the limit for a .NET plugin", isPermanent: true);
                }

                Directory.CreateDirectory(Path.GetDirectoryName(target)!);
                file.CopyTo(target, overwrite: true);
            }
        }
    }

    private async Task BuildAsync(RunnerStart start, string project, string target, CancellationToken cancellationToken)
    {
        await _oneBuild.WaitAsync(cancellationToken);
        try
        {
            var watch = Stopwatch.StartNew();
            start.Log.Write(LogLevel.Information, "build", $"building {project}");
            var (code, errors) = await RunAsync(start, project, target, cancellationToken);
            if (code != 0)
            {
                throw new RunnerStartException(
                    $"the build failed: {(errors.Count == 0
                        ? $"dotnet build exited with {code}; see 'module logs {start.Plugin.Name}'"
                        : string.Join(" | ", errors.Take(3)))}",
                    isPermanent: true);
            }

            start.Log.Write(LogLevel.Information, "build", $"built in {watch.Elapsed.TotalSeconds:0.0} s");
        }
        finally
        {
            _oneBuild.Release();
        }
    }

    private async Task<(int Code, List<string> Errors)> RunAsync(
        RunnerStart start, string project, string target, CancellationToken cancellationToken)
    {
        var configuration = start.UsesDebugger ? "Debug" : "Release";
        var info = new ProcessStartInfo(options.DotNet, ["build", project, "--nologo", "-v", "q", "-c", configuration, "-o", target])
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            WorkingDirectory = start.Plugin.Folder,
        };
        info.Environment["MGRP_SDK"] = Path.Combine(options.SdkDirectory, "dotnet");
        using var process = Process.Start(info) ?? throw new RunnerStartException($"{options.DotNet} was not started");
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        deadline.CancelAfter(BuildTimeout);
        HashSet<string> errors = [];
        try
        {
            var noise = process.StandardError.ReadToEndAsync(deadline.Token);
            while (await process.StandardOutput.ReadLineAsync(deadline.Token) is { } line)
            {
                // MSBuild repeats them all in its summary.
                if (line.Contains(": error ", StringComparison.Ordinal) && errors.Add(line.Split(" [")[0].Trim()))
                {
                    start.Log.Write(LogLevel.Error, "build", line);
                }
            }

            await noise;
            await process.WaitForExitAsync(deadline.Token);
        }
        catch (OperationCanceledException)
        {
            process.Kill(entireProcessTree: true);
            cancellationToken.ThrowIfCancellationRequested();
            throw new RunnerStartException($"its build took longer than {BuildTimeout.TotalMinutes:0} minutes");
        }

        return (process.ExitCode, [.. errors]);
    }
}
