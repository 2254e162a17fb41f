using MgrPlatform.Modules.Runs.Processes;
using MgrPlatform.Modules.Runs.Runtimes.Child;

namespace MgrPlatform.Modules.Runs.Runtimes.Python;

/// <summary>
/// Chooses the host's Python. On Enterprise Linux 8 and Ubuntu 20.04, python3 is too old, and a newer one is installed as python3.N.
/// </summary>
internal static class PythonSearch
{
    public const string InstallHint = "The package is python3.11 on Enterprise Linux 8, python3.9 on Ubuntu 20.04, and python3 elsewhere";

    private const int NewestMinor = 20;

    public static readonly Version Oldest = new(3, 9);

    /// <summary>Returns <paramref name="configured"/>, unless it is the default and is missing or too old.</summary>
    public static string Choose(string configured) => Choose(configured, ProgramPath.Resolve);

    /// <param name="resolve">Returns a program's path, or null if it is not installed.</param>
    public static string Choose(string configured, Func<string, string?> resolve)
    {
        if (!IsDefault(configured))
        {
            return configured;
        }

        // A failed probe may be temporary. Changing the interpreter because of it would change which libraries modules can import.
        if (resolve(configured) is { } path && (VersionOf(path) is not { } version || version >= Oldest))
        {
            return configured;
        }

        for (var minor = NewestMinor; minor >= Oldest.Minor; minor--)
        {
            if (resolve($"python3.{minor}") is { } candidate && VersionOf(candidate) >= Oldest)
            {
                return candidate;
            }
        }

        return configured;
    }

    public static bool IsDefault(string program) => program is "python3" or "/usr/bin/python3";

    private static Version? VersionOf(string path) => Interpreter.Find(path, PythonPlanner.Question)?.Version;
}
