using System.Text.RegularExpressions;
using MgrPlatform.Cli.Plugins;
using MgrPlatform.DevHost;
using MgrPlatform.Modules.Control.Lifecycle.Agents;
using MgrPlatform.Modules.Data.Catalog;
using MgrPlatform.Modules.Runs.Packages;

namespace MgrPlatform.Cli.Packages;

/// <summary>Loads a new package on a temporary cluster, as <c>ceph module install</c> will. The module is not started.</summary>
internal static partial class PackageLoadCheck
{
    /// <exception cref="CommandLineException">The package does not load.</exception>
    public static async Task RunAsync(string package, DevOptions options, GivenOption[] given, CancellationToken cancellationToken)
    {
        using var unpacked = new UnpackedPackage(package, cancellationToken);
        var plugin = unpacked.Plugin;
        var inspected = LoadResult.Inspect(plugin);
        LoadReport.Require(plugin.Name, inspected);
        options = options with
        {
            PluginPaths = [plugin.Folder],
            AdjustManager = static manager => manager with { AdjustHost = static host => host with { DescribesDisabled = false } },
        };
        await SinglePlugin.WithClusterAsync(plugin, options, static (_, _) => { }, LoadAsync, cancellationToken);

        async Task LoadAsync(LocalCluster cluster)
        {
            var host = SinglePlugin.HostOf(cluster);
            await GivenOption.ApplyAllAsync(given, host, plugin.Name, cancellationToken);
            var result = await host.DescribeAsync(plugin.Name, cancellationToken);

            // The manifest's notes were printed before the build.
            RefuseErrors(plugin, result with { Notes = result.Notes.RemoveRange(inspected.Notes) });
            await ReportProblemAsync(plugin, result);
        }
    }

    /// <summary>Prints the notes and the errors.</summary>
    /// <exception cref="CommandLineException">There are errors.</exception>
    public static void RefuseErrors(Plugin plugin, LoadResult result)
    {
        LoadReport.Print(plugin.Name, result);
        if (!result.Errors.IsEmpty)
        {
            throw new CommandLineException($"cannot pack {plugin.Name}; fix its errors, or pass --no-check", ExitCode.Failure);
        }
    }

    private static async Task ReportProblemAsync(Plugin plugin, LoadResult result)
    {
        var problem = result.Problem?.Replace(plugin.Folder, plugin.Name, StringComparison.Ordinal);
        if (problem is null)
        {
            return;
        }

        if (!result.IsHostAtFault)
        {
            var advice = problem.Contains("SyntaxError", StringComparison.Ordinal)
                ? "If the syntax needs the managers' newer interpreter, pass --no-check."
                : MissingFile().IsMatch(problem) ? $"{DescribeContents(plugin)}\nIf only the managers have what it needs, pass --no-check."
                : "Fix the error, or pass --no-check if the module can load only on the managers.";
            throw new CommandLineException(
                $"the package of {plugin.Name} does not load, so it was not written: {problem}\n{advice}", ExitCode.Failure);
        }

        Console.Error.WriteLine($"mgrp: {plugin.Name}: warning: the module cannot run on this machine: {problem}");
    }

    private static string DescribeContents(Plugin plugin) => plugin.Language switch
    {
        PluginLanguage.Python => "A package has the libraries in requirements.txt, or else those in pyproject.toml. ",
        PluginLanguage.JavaScript => "A package has the \"dependencies\" of package.json, but not its \"devDependencies\". ",
        _ => "",
    } + $"Hidden files and those in {IgnoreFile.Name} are left out.";

    /// <summary>How the runners and their languages report a library or a file that is missing.</summary>
    [GeneratedRegex(
        "ImportError|ModuleNotFoundError|not installed for|(?:File|Directory|Dll)NotFound|No such file|ENOENT|has none of"
            + "|the entry .* is not in|Cannot find (?:module|package)|Could not (?:load file|find file|find a part)|Unable to load shared")]
    private static partial Regex MissingFile();
}
