using System.Text.RegularExpressions;
using MgrPlatform.Cli.PackageFiles;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Data.Catalog;
using MgrPlatform.Modules.Runs.Packages;

namespace MgrPlatform.Cli.Packages;

/// <summary>
/// Finds the files of a package that are probably private: those that git ignores, and a cluster's data. They are not simply left out,
/// because the module may need them, as it does generated code.
/// </summary>
internal sealed partial class PrivateFiles(Plugin plugin, IgnoreFile ignored)
{
    private const int MaxListed = 50;

    /// <param name="sources">Maps each path in the package to the file on disk.</param>
    /// <exception cref="CommandLineException">The package has such a file, and the ignore file does not confirm it.</exception>
    public async Task RefuseAsync(IReadOnlyDictionary<string, string> sources, CancellationToken cancellationToken)
    {
        string[] undecided = [.. sources.Keys
            .Where(path => path != PluginManifest.FileName && !Library().IsMatch(path) && !ignored.Confirms(path, isDirectory: false))
            .Order(StringComparer.Ordinal)];

        // The output of 'dotnet publish' has the project's data files under the same paths.
        var unversioned = await GitIgnored.FindAsync(
            plugin.Folder, Array.FindAll(undecided, path => File.Exists(Path.Join(plugin.Folder, path))), cancellationToken);
        var outputs = FindOutputDirectories(unversioned);
        unversioned.RemoveWhere(path => outputs.Contains(path.Split('/')[0]) || IsCompiled(path)
            || GitIgnored.PartsOf(path).SkipLast(1).Any(ignored.ConfirmsContents));
        List<string> found = [];
        foreach (var path in undecided)
        {
            var data = await ClusterData.FindAsync(sources[path], cancellationToken);
            if (data is not null || unversioned.Contains(path))
            {
                found.Add($"  {ControlCharacters.Replace(path)} is {data ?? "ignored by git"}\n");
            }
        }

        if (found.Count > 0)
        {
            throw new CommandLineException(
                $"cannot pack {plugin.Name}, because these files may be private:\n{string.Concat(found.Take(MaxListed))}"
                    + (found.Count > MaxListed ? $"  and {found.Count - MaxListed} more\n" : "")
                    + $"Add a line for each file to {Path.Join(plugin.Folder, IgnoreFile.Name)}: "
                    + "'NAME' leaves it out, and '!NAME' without a wildcard packs it."
                    + (unversioned.Any(static path => path.Contains('/', StringComparison.Ordinal))
                        ? "\nA new line '!DIRECTORY/' packs all files in that directory that git ignores."
                        : ""),
                ExitCode.Failure);
        }
    }

    /// <summary>Installed dependencies, and the files of compilers.</summary>
    [GeneratedRegex(@"(^|/)(node_modules|site-packages)/|\.(so(\.[0-9]+)*|dll|pdb|pyc|node|wasm|(deps|runtimeconfig)\.json)$")]
    private static partial Regex Library();

    [GeneratedRegex(@"(\.[cm]?js(\.map)?|\.d\.[cm]?ts(\.map)?)$")]
    private static partial Regex CompilerSuffix();

    /// <summary>The usual output directories of a build script, and that of a generated entry point.</summary>
    private string[] FindOutputDirectories(HashSet<string> unversioned)
    {
        if (plugin.Language != PluginLanguage.JavaScript || !new NodePackage(plugin.Folder).HasBuildScript)
        {
            return [];
        }

        var entry = Path.GetRelativePath(plugin.Folder, Path.Combine(plugin.Folder, plugin.Manifest?.Entry ?? "."));
        var isInSources = entry.StartsWith("src/", StringComparison.Ordinal);
        return ["dist", "build", "out", .. unversioned.Contains(entry) && !isInSources ? entry.Split('/')[..1] : []];
    }

    /// <summary>Without an output directory, TypeScript writes its files next to their source.</summary>
    private bool IsCompiled(string path) => CompilerSuffix().Match(path) is { Success: true } suffix
        && ((string[])[".ts", ".mts", ".cts", ".tsx"]).Any(source => File.Exists(Path.Join(plugin.Folder, path[..suffix.Index] + source)));
}
