using MgrPlatform.TestKit;

namespace MgrPlatform.Interop.Tests.Packaging;

/// <summary>The output of <c>packaging/build.sh</c>, built once per run unless <c>MGRP_PACKAGES</c> names it.</summary>
internal static class BuiltPackages
{
    private static readonly Lazy<Task<string>> Built = new(BuildAsync);

    public static Task<string> Folder => Built.Value;

    private static async Task<string> BuildAsync()
    {
        if (Environment.GetEnvironmentVariable("MGRP_PACKAGES") is { Length: > 0 } built)
        {
            return built;
        }

        var folder = Directory.CreateDirectory(RepositoryFolder.File("artifacts/packages"));
        folder.Delete(recursive: true);
        await ShellScript.RunAsync("packaging/build.sh", folder.FullName);
        return folder.FullName;
    }
}
