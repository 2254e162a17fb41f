using System.Runtime.InteropServices;
using System.Text.RegularExpressions;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Catalog;
using MgrPlatform.Modules.Settings;

namespace MgrPlatform.Modules.Runtimes.Python;

/// <summary>
/// Finds the libraries whose extensions have no build for the host's Python. Loading the module does not reveal one that only a handler
/// imports. It is no error, because many libraries work without their extension.
/// </summary>
public static partial class ForeignExtensions
{
    private const int MaxNames = 10;

    /// <summary>The CPU as an extension's tag names it; empty if that is not known, so that every tag fits.</summary>
    private static string Processor => RuntimeInformation.ProcessArchitecture switch
    {
        Architecture.X64 => "x86_64",
        Architecture.Arm64 => "aarch64",
        _ => "",
    };

    /// <returns>One warning for all such libraries; none if there are none, or if the interpreter's version is not known.</returns>
    public static string[] FindWarnings(Plugin plugin, ModuleHostOptions options)
    {
        if (plugin.Language != PluginLanguage.Python || new PythonPlanner(options).VersionFor(plugin) is not { } python)
        {
            return [];
        }

        string[] libraries =
        [
            .. FolderFiles.Loadable(plugin.Folder)
                .Select(file => Extension().Match(Path.GetRelativePath(plugin.Folder, file.Path)))
                .Where(static file => file.Success)
                .GroupBy(static file => file.Groups["stem"].Value, StringComparer.Ordinal)
                .Where(builds => !builds.Any(build => Fits(build, python)))
                .Select(static builds => builds.Key.Split('/') is ["site-packages", var library, ..] ? library : builds.Key)
                .Distinct(StringComparer.Ordinal)
                .Order(StringComparer.Ordinal),
        ];
        if (libraries.Length == 0)
        {
            return [];
        }

        var more = libraries.Length > MaxNames ? $" and {libraries.Length - MaxNames} more" : "";
        var names = ControlCharacters.Replace(string.Join(", ", libraries.Take(MaxNames))) + more;
        return
        [
            $"the extensions of {names} have no build for Python {python.ToString(2)} on this CPU. They may be optional; "
                + "if not, a handler that imports them fails, and the libraries must be installed again for this Python",
        ];
    }

    private static bool Fits(Match build, Version python) =>
        !build.Groups["version"].Success
        || (build.Groups["version"].Value == $"{python.Major}{python.Minor}"
            && (!build.Groups["platform"].Success || build.Groups["platform"].Value.StartsWith(Processor, StringComparison.Ordinal)));

    [GeneratedRegex(@"^(?<stem>(.*/)?[^/.]+)(\.abi3|\.cpython-(?<version>[0-9]+)[a-z]*(-(?<platform>[^/]+))?)?\.so$")]
    private static partial Regex Extension();
}
