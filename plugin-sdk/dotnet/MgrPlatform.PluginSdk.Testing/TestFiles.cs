namespace MgrPlatform.PluginSdk.Testing;

/// <summary>Finds a plugin's files from its tests, which run in a build directory below the plugin.</summary>
internal static class TestFiles
{
    public static string Find(string file, bool allowFolder = false) => Search(file, allowFolder) ?? throw new FileNotFoundException(
        Path.IsPathRooted(file) ? $"{file} does not exist" : $"{file} is not in {AppContext.BaseDirectory} or a directory above it",
        file);

    /// <summary>Finds a plugin's directory or a package. Any other name is left to mgrp, which knows the bundled modules.</summary>
    public static string FindModule(string module) =>
        Path.GetDirectoryName(Search(Path.Combine(module, "plugin.json"), allowFolder: false))
        ?? Search(module, allowFolder: false)
        ?? module;

    private static string? Search(string file, bool allowFolder)
    {
        for (var directory = new DirectoryInfo(AppContext.BaseDirectory); directory is not null; directory = directory.Parent)
        {
            if (Path.Combine(directory.FullName, file) is var path && (allowFolder ? Path.Exists(path) : File.Exists(path)))
            {
                return path;
            }
        }

        return null;
    }
}
