using System.Text.Json.Nodes;
using MgrPlatform.Linux;
using MgrPlatform.Modules.Runs.Processes;

namespace MgrPlatform.Modules.Runs.Runtimes.DotNet;

/// <summary>Writes a <c>.deps.json</c> that adds assemblies to an application. Of two with one name, .NET takes the newer.</summary>
internal static class AdditionalDeps
{
    private const string Library = "mgrp/1.0.0";

    /// <param name="application">The directory of the application's own <c>.deps.json</c>.</param>
    /// <param name="folder">The directory that has the assemblies.</param>
    public static LaunchFile Of(string application, string folder, IEnumerable<KeyValuePair<string, Version>> assemblies)
    {
        // .NET accepts only a path that is relative to the application.
        var relative = Path.GetRelativePath(Posix.RealPath(application) ?? application, Posix.RealPath(folder) ?? folder);
        var assets = new JsonObject();
        foreach (var (name, version) in assemblies)
        {
            assets[$"{name}.dll"] = new JsonObject { ["assemblyVersion"] = version.ToString(), ["localPath"] = $"{relative}/{name}.dll" };
        }

        var deps = new JsonObject
        {
            ["runtimeTarget"] = new JsonObject { ["name"] = "module" },
            ["targets"] = new JsonObject { ["module"] = new JsonObject { [Library] = new JsonObject { ["runtime"] = assets } } },
            ["libraries"] = new JsonObject
            {
                [Library] = new JsonObject { ["type"] = "project", ["serviceable"] = false, ["sha512"] = "" },
            },
        };
        return new LaunchFile("DOTNET_ADDITIONAL_DEPS", "additional.deps.json", deps.ToJsonString());
    }
}
