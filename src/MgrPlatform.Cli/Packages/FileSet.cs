using MgrPlatform.Modules.Packages;

namespace MgrPlatform.Cli.Packages;

/// <summary>The files that go into a package.</summary>
internal sealed class FileSet
{
    private const int MaxDepth = 32;
    private const int MaxLinks = 40;

    /// <summary>Maps each path in the package to the file on disk.</summary>
    public Dictionary<string, string> Sources { get; } = new(StringComparer.Ordinal);

    /// <summary>The path without symbolic links. A relative link starts from its real directory, which matters in pnpm's trees.</summary>
    /// <exception cref="CommandLineException">The links form a loop.</exception>
    public static string RealPath(string path)
    {
        var real = "/";
        Stack<string> rest = new(Enumerable.Reverse(Path.GetFullPath(path).Split('/')));
        for (var links = 0; rest.TryPop(out var name);)
        {
            var next = Path.GetFullPath(Path.Combine(real, name));
            if (name is "" or "." or ".." || new FileInfo(next).LinkTarget is not { } target)
            {
                real = next;
                continue;
            }

            if (++links > MaxLinks)
            {
                throw new CommandLineException($"{path} is a loop of symbolic links; fix or remove the link", ExitCode.Failure);
            }

            real = Path.IsPathRooted(target) ? "/" : real;
            foreach (var part in Enumerable.Reverse(target.Split('/')))
            {
                rest.Push(part);
            }
        }

        return Path.TrimEndingDirectorySeparator(real);
    }

    /// <summary>Adds a directory's contents. A package has no links, so a link's target is added in its place.</summary>
    /// <param name="below">The directory's path in the package.</param>
    /// <param name="isLeftOut">Decides whether to skip an entry, given its path in the package.</param>
    /// <exception cref="CommandLineException">A link is broken, or a limit is exceeded.</exception>
    public void Add(string folder, string below, Func<string, FileSystemInfo, bool> isLeftOut)
    {
        foreach (var entry in Directory.Exists(folder) ? new DirectoryInfo(folder).GetFileSystemInfos() : [])
        {
            var path = Path.Combine(below, entry.Name);
            if (isLeftOut(path, entry))
            {
                continue;
            }

            CheckLimits(path);
            var target = entry.LinkTarget is null ? entry.FullName : RealPath(entry.FullName);
            if (Directory.Exists(target))
            {
                Add(target, path, isLeftOut);
            }
            else if (File.Exists(target))
            {
                Sources[path] = target;
            }
            else
            {
                throw new CommandLineException(
                    $"{entry.FullName} is a symbolic link to {entry.LinkTarget}, which does not exist; fix or remove the link",
                    ExitCode.Failure);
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
}
