using System.IO.Compression;
using System.Text;
using System.Text.RegularExpressions;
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
    private const int HeadLength = 4096;

    /// <param name="sources">Maps each path in the package to the file on disk.</param>
    /// <exception cref="CommandLineException">The package has such a file, and the ignore file does not confirm it.</exception>
    public async Task RefuseAsync(IReadOnlyDictionary<string, string> sources, CancellationToken cancellationToken)
    {
        string[] undecided = [.. sources.Keys
            .Where(path => path != PluginManifest.FileName && !Library().IsMatch(path) && !GitIgnored.PartsOf(path).Any(ignored.Confirms))
            .Order(StringComparer.Ordinal)];

        // The output of 'dotnet publish' has the project's data files under the same paths.
        var unversioned = await GitIgnored.FindAsync(
            plugin.Folder, Array.FindAll(undecided, path => File.Exists(Path.Join(plugin.Folder, path))), cancellationToken);
        var outputs = FindOutputDirectories(unversioned);
        unversioned.RemoveWhere(path => outputs.Contains(path.Split('/')[0]) || IsCompiled(path));
        var found = (
            from path in undecided
            let kind = FindClusterData(sources[path]) ?? (unversioned.Contains(path) ? "ignored by git" : null)
            where kind is not null
            select $"  {ControlCharacters.Replace(path)} is {kind}\n").ToList();
        if (found.Count > 0)
        {
            throw new CommandLineException(
                $"cannot pack {plugin.Name}, because these files may be private:\n{string.Concat(found.Take(MaxListed))}"
                    + (found.Count > MaxListed ? $"  and {found.Count - MaxListed} more\n" : "")
                    + $"Add a line for each file or its directory to {Path.Join(plugin.Folder, IgnoreFile.Name)}: "
                    + "'NAME' leaves it out, and '!NAME' packs it.",
                ExitCode.Failure);
        }
    }

    /// <summary>Installed dependencies, and the files of compilers.</summary>
    [GeneratedRegex(@"(^|/)(node_modules|site-packages)/|\.(so(\.[0-9]+)*|dll|pdb|pyc|node|wasm|(deps|runtimeconfig)\.json)$")]
    private static partial Regex Library();

    [GeneratedRegex(@"(\.[cm]?js(\.map)?|\.d\.[cm]?ts(\.map)?)$")]
    private static partial Regex CompilerSuffix();

    [GeneratedRegex("""\A\s*\{(?=.*"module"\s*:)(?=.*"store_version"\s*:)(?=.*"values"\s*:)""", RegexOptions.Singleline)]
    private static partial Regex Export();

    private static string? FindClusterData(string file)
    {
        var head = ReadHead(file);
        var isTar = head.Contains("\0ustar", StringComparison.Ordinal);
        return head switch
        {
            _ when isTar && head.Contains("\"mgrp-snapshot\"", StringComparison.Ordinal) => "a cluster's snapshot",
            _ when isTar && head.Contains("keyring\0", StringComparison.Ordinal) => "an archive with a keyring",
            _ when Export().IsMatch(head) => "a module's export",
            _ => null,
        };
    }

    /// <summary>The start of a file as text, after gzip.</summary>
    private static string ReadHead(string path)
    {
        if (new FileInfo(path).Length == 0)
        {
            return ""; // Opening a named pipe would block.
        }

        using var file = File.OpenRead(path);
        var isCompressed = file.ReadByte() == 0x1f && file.ReadByte() == 0x8b;
        file.Position = 0;
        using var reader = new StreamReader(isCompressed ? new GZipStream(file, CompressionMode.Decompress) : file, Encoding.Latin1);
        var head = new char[HeadLength];
        try
        {
            return new string(head, 0, reader.ReadBlock(head));
        }
        catch (InvalidDataException)
        {
            return "";
        }
    }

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
