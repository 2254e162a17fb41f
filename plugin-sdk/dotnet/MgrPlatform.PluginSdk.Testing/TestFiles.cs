namespace MgrPlatform.PluginSdk.Testing;

/// <summary>Finds a plugin's files from its tests, which run in a build directory below the plugin.</summary>
internal static class TestFiles
{
    public static string Find(string file, bool allowFolder = false)
    {
        for (var directory = new DirectoryInfo(AppContext.BaseDirectory); directory is not null; directory = directory.Parent)
        {
            if (Path.Combine(directory.FullName, file) is var path && (allowFolder ? Path.Exists(path) : File.Exists(path)))
            {
                return path;
            }
        }

        throw new FileNotFoundException(
            Path.IsPathRooted(file) ? $"{file} does not exist" : $"{file} is not in {AppContext.BaseDirectory} or a directory above it",
            file);
    }
}
