using MgrPlatform.Linux;

namespace MgrPlatform.Modules.Data.Catalog;

/// <summary>A file or directory of a plugin.</summary>
/// <param name="Path">Below the plugin's folder, as the module opens it.</param>
/// <param name="RealPath">Without symbolic links; null for a broken link.</param>
public sealed record FolderEntry(string Path, string? RealPath, bool IsDirectory, bool IsLink)
{
    public string Name => System.IO.Path.GetFileName(Path);

    /// <summary>A link to a directory that contains it, which is not entered.</summary>
    public bool IsLoop { get; init; }

    public FileRole Role { get; init; }

    /// <summary>The status of the entry itself, also if it is a link; null if it was just deleted.</summary>
    internal Posix.FileStat? Stat { get; init; }
}
