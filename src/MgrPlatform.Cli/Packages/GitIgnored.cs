using System.ComponentModel;
using System.Diagnostics;
using System.Text;
using MgrPlatform.Modules.Runs.Packages;

namespace MgrPlatform.Cli.Packages;

/// <summary>Finds the files that their author keeps out of git.</summary>
internal static class GitIgnored
{
    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(1);

    /// <param name="paths">Files, relative to the folder.</param>
    /// <exception cref="CommandLineException">A <c>.gitignore</c> is invalid, or git times out.</exception>
    public static async Task<HashSet<string>> FindAsync(string folder, string[] paths, CancellationToken cancellationToken)
    {
        // git enters neither a link nor another repository, so each of them is asked separately.
        var roots = paths.SelectMany(ParentsOf).Distinct().Where(parent => parent == ""
            || new DirectoryInfo(Path.Join(folder, parent.TrimEnd('/'))).LinkTarget is not null
            || Path.Exists(Path.Join(folder, parent, ".git")));
        HashSet<string> found = [];
        foreach (var root in roots)
        {
            var directory = Path.Join(folder, root);
            string[] below =
                [.. paths.Where(path => path.StartsWith(root, StringComparison.Ordinal)).Select(path => path[root.Length..])];
            var ignored = await AskGitAsync(directory, below, cancellationToken) ?? ReadRules(directory, below);
            found.UnionWith(ignored.Select(path => root + path));
        }

        return found;
    }

    /// <summary>For <c>a/b/c</c>: the empty string, <c>a/</c> and <c>a/b/</c>.</summary>
    public static IEnumerable<string> ParentsOf(string path) =>
        Enumerable.Range(0, path.Length).Where(end => end == 0 || path[end - 1] == '/').Select(end => path[..end]);

    /// <summary>The path and its parents, without the root and without trailing slashes.</summary>
    public static IEnumerable<string> PartsOf(string path) => [.. ParentsOf(path).Skip(1).Select(static parent => parent[..^1]), path];

    /// <returns>Null without git, outside a repository, and in a directory that is ignored as a whole.</returns>
    private static async Task<IEnumerable<string>?> AskGitAsync(string directory, string[] paths, CancellationToken cancellationToken)
    {
        const int NotIgnored = 1;
        if (await RunAsync(directory, ["check-ignore", "--quiet", "."], cancellationToken) is not (NotIgnored, _)
            || await RunAsync(directory, ["ls-files", "-z", "--others", "--ignored", "--exclude-standard"], cancellationToken)
                is not (0, var output))
        {
            return null;
        }

        var ignored = output.Split('\0').Select(static path => path.TrimEnd('/')).ToHashSet();
        return paths.Where(path => PartsOf(path).Any(ignored.Contains));
    }

    private static List<string> ReadRules(string directory, string[] paths)
    {
        var rules = paths.SelectMany(ParentsOf).Distinct().ToDictionary(static parent => parent, Read);
        return [.. paths.Where(path => ParentsOf(path).Any(parent => Excludes(rules[parent], path[parent.Length..])))];

        static bool Excludes(IgnoreFile file, string path) => PartsOf(path).Any(part => file.Excludes(part, isDirectory: part != path));

        IgnoreFile Read(string parent)
        {
            try
            {
                return IgnoreFile.Read(Path.Join(directory, parent), ".gitignore");
            }
            catch (InvalidDataException error)
            {
                throw new CommandLineException(error.Message, ExitCode.Failure);
            }
        }
    }

    private static async Task<(int Code, string Output)?> RunAsync(
        string directory, string[] arguments, CancellationToken cancellationToken)
    {
        var info = new ProcessStartInfo("git", arguments)
        {
            WorkingDirectory = directory,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            StandardOutputEncoding = Encoding.UTF8,
        };
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        deadline.CancelAfter(Timeout);
        try
        {
            var git = await Process.RunAndCaptureTextAsync(info, deadline.Token);
            deadline.Token.ThrowIfCancellationRequested(); // A process that is killed after it has closed its output causes no exception.
            return (git.ExitStatus.ExitCode, git.StandardOutput);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            throw new CommandLineException($"'git {arguments[0]}' timed out in {directory}; no package was written", ExitCode.Failure);
        }
        catch (Win32Exception)
        {
            return null;
        }
    }
}
