using MgrPlatform.Cli.Plugins;
using MgrPlatform.DevHost;
using MgrPlatform.Modules.Catalog;
using MgrPlatform.Modules.Packages;
using MgrPlatform.Modules.Runtimes.DotNet;

namespace MgrPlatform.Cli.Packages;

/// <summary>Loads a new package on a temporary cluster, as <c>ceph module install</c> will. The module is not started.</summary>
internal static class PackageLoadCheck
{
    /// <exception cref="CommandLineException">The package does not load.</exception>
    public static async Task RunAsync(string package, DevOptions options, CancellationToken cancellationToken)
    {
        var scratch = TemporaryDirectory.Create("mgrp-trial-");
        try
        {
            using var reader = PackageReader.Open(package);
            var folder = Path.Combine(scratch.FullName, reader.Contents.Name);
            reader.Unpack(folder, cancellationToken);
            var plugin = PluginCatalog.Read(folder);
            if (FrameworkUpgrades.FindConflict(plugin) is { } conflict)
            {
                throw new CommandLineException($"cannot pack {plugin.Name}: {conflict}", ExitCode.Failure);
            }

            var result = new LoadResult(plugin.Problem, IsHostAtFault: false);
            if (plugin.Problem is null)
            {
                await SinglePlugin.WithClusterAsync(
                    plugin,
                    options with { PluginPaths = [] },
                    static (_, _) => { },
                    async cluster => result = await cluster.Managers.Active!.TryLoadAsync(plugin, cancellationToken),
                    cancellationToken);
            }

            await ReportAsync(plugin, result);
        }
        finally
        {
            scratch.Delete(recursive: true);
        }
    }

    private static async Task ReportAsync(Plugin plugin, LoadResult result)
    {
        if (result.Misspellings.Count > 0)
        {
            throw new CommandLineException(
                $"{plugin.Name} has misspelled properties, so its package was not written:\n{string.Join('\n', result.Misspellings)}",
                ExitCode.Failure);
        }

        var problem = result.Problem?.Replace(plugin.Folder, plugin.Name, StringComparison.Ordinal);
        if (problem is null)
        {
            return;
        }

        if (!result.IsHostAtFault)
        {
            throw new CommandLineException(
                $"the package of {plugin.Name} does not load, so it was not written: {problem}\n{Advice(plugin)}\n"
                    + "If only the managers have what it needs, pass --no-check.",
                ExitCode.Failure);
        }

        await Console.Error.WriteLineAsync($"mgrp: {plugin.Name}: warning: the module cannot run on this machine: {problem}");
    }

    private static string Advice(Plugin plugin) => plugin.Language switch
    {
        PluginLanguage.Python => "A package has the libraries in requirements.txt, or else those in pyproject.toml. ",
        PluginLanguage.JavaScript => "A package has the \"dependencies\" of package.json, but not its \"devDependencies\". ",
        _ => "",
    } + $"Hidden files and those in {IgnoreFile.Name} are left out.";
}
