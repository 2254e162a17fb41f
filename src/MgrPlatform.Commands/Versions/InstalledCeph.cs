using System.ComponentModel;
using System.Diagnostics;
using System.Text.RegularExpressions;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Commands;

/// <summary>Finds the version of the Ceph that is installed on this host or in this container, from the constants in its CLI.</summary>
public static partial class InstalledCeph
{
    private const int MaxToolSize = 1024 * 1024;
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(5);

    /// <summary>The version of the installation that Ceph's manager modules in these directories belong to.</summary>
    public static CephBuild? FindForModules(IEnumerable<string> pluginPaths)
    {
        var found = pluginPaths.Select(static path => new FileInfo(Path.Combine(path, "mgr_module.py")))
            .FirstOrDefault(static file => file.Exists);
        try
        {
            // The file is PREFIX/share/ceph/mgr/mgr_module.py, and the CLI is in PREFIX/bin.
            return found is null ? null : Read(Path.Combine((found.ResolveLinkTarget(true) ?? found).FullName, "../../../../bin"));
        }
        catch (IOException)
        {
            return null;
        }
    }

    /// <summary>Returns the version of the first Ceph CLI in a search path, or in <c>/usr/bin</c>.</summary>
    public static CephBuild? FindInPath(string? path) =>
        (path ?? "").Split(':').Where(Path.IsPathRooted).Append("/usr/bin").Select(Read).FirstOrDefault(static build => build is not null);

    private static CephBuild? Read(string directory)
    {
        try
        {
            var tool = new FileInfo(Path.Combine(directory, "ceph"));
            var target = tool.Exists ? tool.ResolveLinkTarget(true) as FileInfo ?? tool : tool;
            var values = Constant().Matches(target is { Exists: true, Length: < MaxToolSize } ? File.ReadAllText(target.FullName) : "")
                .DistinctBy(static line => line.Groups[1].Value)
                .ToDictionary(static line => line.Groups[1].Value, static line => line.Groups[2].Value);
            if (values.Count < 4)
            {
                return null;
            }

            var build = CephBuild.Parse(
                $"ceph version {values["GIT_NICE_VER"]} ({values["GIT_VER"]}) {values["RELEASE_NAME"]} ({values["RELEASE_TYPE"]})");
            return build is { Release: > Release.Reef } ? WithBuildType(build, tool.DirectoryName!) : build;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    // Newer daemons append their build type, which the CLI's constants lack. Rook treats a different text as a different version.
    private static CephBuild WithBuildType(CephBuild build, string directory)
    {
        try
        {
            var output = Process.RunAndCaptureText(Path.Combine(directory, "ceph-conf"), ["--version"], Timeout).StandardOutput;
            return CephBuild.Parse(output.Split('\n')[0]) is { } exact && exact.ShortVersion == build.ShortVersion ? exact : build;
        }
        catch (Exception error) when (error is Win32Exception or TimeoutException)
        {
            return build;
        }
    }

    [GeneratedRegex("""^CEPH_(GIT_NICE_VER|GIT_VER|RELEASE_NAME|RELEASE_TYPE) = "(\S+)"$""", RegexOptions.Multiline)]
    private static partial Regex Constant();
}
