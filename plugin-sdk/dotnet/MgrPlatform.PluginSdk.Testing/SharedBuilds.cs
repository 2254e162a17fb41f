namespace MgrPlatform.PluginSdk.Testing;

/// <summary>The directory through which the clusters of this process share a module's build. It is deleted at exit.</summary>
internal static class SharedBuilds
{
    private static readonly Lazy<string> Created = new(Create);

    public static string Folder => Created.Value;

    private static string Create()
    {
        var folder = Directory.CreateTempSubdirectory("mgrp-builds-").FullName;
        AppDomain.CurrentDomain.ProcessExit += (_, _) => Delete(folder);
        return folder;
    }

    private static void Delete(string folder)
    {
        try
        {
            Directory.Delete(folder, recursive: true);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            // A leftover temporary directory must not fail the test run.
        }
    }
}
