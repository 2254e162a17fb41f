using System.Runtime.InteropServices;
using System.Text.RegularExpressions;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Data.Catalog;
using MgrPlatform.Modules.Data.Settings;

namespace MgrPlatform.Modules.Runs.Runtimes.Python;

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

    private static bool IsMusl => RuntimeInformation.RuntimeIdentifier.Contains("musl", StringComparison.Ordinal);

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
                .Where(builds => !builds.Any(build => Fits(build, python) && !IsForOtherSystem(Path.Combine(plugin.Folder, build.Value))))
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
            $"the extensions of {names} have no build for Python {python.ToString(2)} on this platform. They may be optional; "
                + "if not, a handler that imports them fails, and the libraries must be installed again for this Python",
        ];
    }

    private static bool Fits(Match build, Version python) =>
        !build.Groups["version"].Success
        || (build.Groups["version"].Value == $"{python.Major}{python.Minor}"
            && (!build.Groups["platform"].Success || FitsPlatform(build.Groups["platform"].Value)));

    /// <param name="tag">Such as <c>x86_64-linux-gnu</c>.</param>
    private static bool FitsPlatform(string tag) => tag.StartsWith(Processor, StringComparison.Ordinal)
        && tag.Contains(IsMusl ? "-linux-musl" : "-linux-gnu", StringComparison.Ordinal);

    /// <summary>An abi3 extension for macOS has the same name as for Linux, so only its magic number shows it.</summary>
    private static bool IsForOtherSystem(string path)
    {
        if (path.EndsWith(".pyd", StringComparison.Ordinal))
        {
            return true;
        }

        try
        {
            // The size of a pipe or a device is 0, and reading one could block.
            Span<byte> magic = stackalloc byte[4];
            using var file = new FileInfo(path).Length < magic.Length ? Stream.Null : File.OpenRead(path);
            file.ReadAtLeast(magic, magic.Length, throwOnEndOfStream: false);
            return magic is [0xCF or 0xCE, 0xFA, 0xED, 0xFE] or [0xCA, 0xFE, 0xBA, 0xBE];
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return false; // The import reports a file that cannot be read.
        }
    }

    [GeneratedRegex(
        @"^(?<stem>(.*/)?[^/.]+)((\.abi3|\.cpython-(?<version>[0-9]+)[a-z]*(-(?<platform>[^/]+))?)?\.so|(\.[^/.]+)?\.pyd)$")]
    private static partial Regex Extension();
}
