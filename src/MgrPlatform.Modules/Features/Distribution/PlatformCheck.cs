using System.Runtime.InteropServices;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Data.Catalog;
using MgrPlatform.Modules.Data.Settings;
using MgrPlatform.Modules.Runs.Packages;
using MgrPlatform.Modules.Runs.Runtimes.Python;

namespace MgrPlatform.Modules.Features.Distribution;

/// <summary>Whether a package fits this host's CPU, Python and .NET. <c>module install</c> and <c>module check</c> both ask it.</summary>
public static class PlatformCheck
{
    /// <param name="plugin">The unpacked package.</param>
    /// <returns>An error message that names the incompatible file; null when there is none.</returns>
    public static string? FindProblem(Plugin plugin, PackageContents contents, ModuleHostOptions options)
    {
        var python = plugin.Language == PluginLanguage.Python ? new PythonPlanner(options).VersionFor(plugin) : null;
        var problem = new PackagePlatform(RuntimeInformation.ProcessArchitecture, Environment.Version, python)
            .FindIncompatibility(plugin.Folder, contents.Files.Select(static file => file.Path));
        return problem is null ? null : ControlCharacters.Replace(problem);
    }
}
