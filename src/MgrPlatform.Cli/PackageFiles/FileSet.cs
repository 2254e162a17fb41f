using MgrPlatform.Modules.Data.Catalog;
using MgrPlatform.Modules.Runs.Packages;

namespace MgrPlatform.Cli.PackageFiles;

/// <summary>The files that go into a package.</summary>
internal sealed class FileSet
{
    private const int MaxDepth = 32;

    /// <summary>Maps each path in the package to the file on disk.</summary>
    public Dictionary<string, string> Sources { get; } = new(StringComparer.Ordinal);

    /// <summary>Adds a directory's contents. A package has no links, so a link's target is added in its place.</summary>
    /// <param name="below">The directory's path in the package.</param>
    /// <param name="isLeftOut">Decides whether to skip an entry, given its path in the package.</param>
    /// <exception cref="CommandLineException">A link is broken, or a limit is exceeded.</exception>
    public void Add(string folder, string below, Func<string, FolderEntry, bool> isLeftOut)
    {
        string PathOf(FolderEntry entry) => Path.Combine(below, Path.GetRelativePath(folder, entry.Path));
        foreach (var entry in Directory.Exists(folder) ? FolderFiles.Walk(folder, entry => !isLeftOut(PathOf(entry), entry)) : [])
        {
            CheckLimits(PathOf(entry));
            if (entry.RealPath is null || entry.IsLoop)
            {
                throw new CommandLineException($"{entry.Path} {DescribeBadLink(entry)}; fix or remove the link", ExitCode.Failure);
            }

            if (!entry.IsDirectory)
            {
                Sources[PathOf(entry)] = entry.RealPath;
            }
        }
    }

    /// <exception cref="CommandLineException">The path would exceed the package's limit on files or directory depth.</exception>
    public void CheckLimits(string path)
    {
        if (Sources.Count >= PackageContents.MaxFiles || path.AsSpan().Count('/') >= MaxDepth)
        {
            throw new CommandLineException(
                $"cannot add {path}: a package is limited to {PackageContents.MaxFiles} files and {MaxDepth} folder levels; "
                    + $"list what the module does not need in {IgnoreFile.Name}",
                ExitCode.Failure);
        }
    }

    private static string DescribeBadLink(FolderEntry link)
    {
        const string Loop = "is a loop of symbolic links";
        try
        {
            var file = new FileInfo(link.Path);
            _ = file.ResolveLinkTarget(returnFinalTarget: true);
            return link.IsLoop ? Loop : $"is a symbolic link to {file.LinkTarget}, which does not exist";
        }
        catch (IOException)
        {
            return Loop;
        }
    }
}
