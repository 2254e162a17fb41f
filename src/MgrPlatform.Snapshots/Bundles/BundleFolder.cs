namespace MgrPlatform.Snapshots.Bundles;

/// <summary>Reads an unpacked bundle. It follows no link, because a link in a sosreport can point to this machine's own files.</summary>
internal static class BundleFolder
{
    public const string IsLink = "is a link, which is not followed";

    private const int MaxDepth = 8;

    public static BundleContent Read(string path)
    {
        var content = new BundleContent(path);
        var folder = new DirectoryInfo(Path.TrimEndingDirectorySeparator(path));

        // With this prefix, the folders of the plugins still count as one run.
        AddFolder(content, folder, folder.Name == "sos_commands" ? "sos_commands/" : "", depth: 0);
        return content;
    }

    private static void AddFolder(BundleContent content, DirectoryInfo folder, string prefix, int depth)
    {
        foreach (var entry in folder.EnumerateFileSystemInfos("*", new EnumerationOptions { IgnoreInaccessible = depth > 0 }))
        {
            content.CountEntry();
            var path = prefix + entry.Name;
            if (entry.Attributes.HasFlag(FileAttributes.ReparsePoint))
            {
                content.AddUnusable(path, IsLink);
            }
            else if (entry is FileInfo file)
            {
                AddFile(content, file, path);
            }
            else if (depth < MaxDepth)
            {
                AddFolder(content, (DirectoryInfo)entry, $"{path}/", depth + 1);
            }
        }
    }

    private static void AddFile(BundleContent content, FileInfo file, string path)
    {
        Stream? stream = null;
        try
        {
            content.Add(path, file.Length, () => stream = file.OpenRead());
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            content.AddUnusable(path, $"cannot be read ({SnapshotFormat.Printable(error.Message)})");
        }
        finally
        {
            stream?.Dispose();
        }
    }
}
