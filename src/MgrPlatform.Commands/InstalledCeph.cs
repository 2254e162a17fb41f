using System.Text.RegularExpressions;

namespace MgrPlatform.Manager;

/// <summary>The version of Ceph's modules in the plugin paths. They do not say it; the tool of the same installation does.</summary>
internal static partial class InstalledCeph
{
    private const int LongestTool = 1024 * 1024;

    /// <returns>As a daemon prints it; null when there is none, or it cannot be told.</returns>
    public static string? FindVersion(IEnumerable<string> pluginPaths)
    {
        try
        {
            if (pluginPaths.Select(static path => new FileInfo(Path.Combine(path, "mgr_module.py")))
                .FirstOrDefault(static file => file.Exists) is not { } found)
            {
                return null;
            }

            // PREFIX/share/ceph/mgr/mgr_module.py
            var tool = new FileInfo(Path.Combine((found.ResolveLinkTarget(true) ?? found).FullName, "../../../../bin/ceph"));
            var said = Constant().Matches(tool is { Exists: true, Length: < LongestTool } ? File.ReadAllText(tool.FullName) : "")
                .DistinctBy(static line => line.Groups[1].Value)
                .ToDictionary(static line => line.Groups[1].Value, static line => line.Groups[2].Value);
            return said.Count == 4
                ? $"ceph version {said["GIT_NICE_VER"]} ({said["GIT_VER"]}) {said["RELEASE_NAME"]} ({said["RELEASE_TYPE"]})"
                : null;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    [GeneratedRegex("""^CEPH_(GIT_NICE_VER|GIT_VER|RELEASE_NAME|RELEASE_TYPE) = "(\S+)"$""", RegexOptions.Multiline)]
    private static partial Regex Constant();
}
