using MgrPlatform.Linux;
using MgrPlatform.Modules.Data.Basics;
using MgrPlatform.Modules.Data.Catalog;
using MgrPlatform.Modules.Runs.Sandbox;

namespace MgrPlatform.Modules.Runs.Runtimes.DotNet;

/// <summary>Copies a built plugin.</summary>
internal static class PluginCopy
{
    private const long MaxPluginSize = 512L * 1024 * 1024;

    public static void Make(string from, string to, Confinement? confinement)
    {
        long copied = 0;

        // The module can read the copy, so the copy must not have what a link takes from outside its sandbox.
        foreach (var entry in FolderFiles.Sources(from).Where(entry => confinement?.Denies(entry) != true))
        {
            var target = Path.Combine(to, Path.GetRelativePath(from, entry.Path));
            if (entry.RealPath is { } real && Posix.TryStat(real) is { IsFile: true })
            {
                var file = new FileInfo(real);
                copied += file.Length;
                if (copied > MaxPluginSize)
                {
                    throw new RunnerStartException(
                        $"{from} is larger than {MaxPluginSize >> 20} MiB, the limit for a .NET plugin", isPermanent: true);
                }

                Directory.CreateDirectory(Path.GetDirectoryName(target)!);
                file.CopyTo(target, overwrite: true);
            }
        }
    }
}
