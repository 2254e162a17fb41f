using MgrPlatform.Modules.Data.Catalog;

namespace MgrPlatform.Modules.Runs.Runtimes.DotNet;

/// <summary>Lets several processes share the output of a plugin's build, for as long as no file in its directory changes.</summary>
internal sealed class BuildCache(string directory)
{
    private const int WouldBlock = 11;

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(50);

    /// <summary>Fills <paramref name="target"/>. If another process is building the same files, this waits for its output.</summary>
    /// <param name="build">Writes the output to <paramref name="target"/>.</param>
    public async Task CopyOrBuildAsync(Plugin plugin, string target, Func<Task> build, CancellationToken cancellationToken)
    {
        // The stamp includes the paths of the files, so two plugins of the same name get different entries.
        var stamp = FolderStamp.Of(plugin.Folder);
        var entry = Path.Combine(Directory.CreateDirectory(directory).FullName, $"{plugin.Name}-{stamp:x16}");
        await using var turn = await LockAsync($"{entry}.lock", cancellationToken);
        if (Directory.Exists(entry))
        {
            Copy(entry, target);
            return;
        }

        await build();
        var partial = $"{entry}.{Path.GetRandomFileName()}";
        Copy(target, partial);
        Directory.Move(partial, entry);
    }

    /// <summary>The kernel releases the lock when its holder exits.</summary>
    private static async Task<FileStream> LockAsync(string file, CancellationToken cancellationToken)
    {
        while (true)
        {
            try
            {
                return new FileStream(file, FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None);
            }
            catch (IOException error) when (error.HResult == WouldBlock)
            {
                await Task.Delay(PollInterval, cancellationToken);
            }
        }
    }

    private static void Copy(string source, string destination)
    {
        Directory.CreateDirectory(destination);
        foreach (var file in Directory.GetFiles(source, "*", SearchOption.AllDirectories))
        {
            var copy = Path.Combine(destination, Path.GetRelativePath(source, file));
            Directory.CreateDirectory(Path.GetDirectoryName(copy)!);
            File.Copy(file, copy, overwrite: true);
        }
    }
}
