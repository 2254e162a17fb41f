using System.Collections.Concurrent;
using Microsoft.Build.FileSystem;

namespace MgrPlatform.BuildTasks;

/// <summary>Notes the paths that an evaluation looks for. Creating one, such as a Directory.Build.props, can change the build.</summary>
internal sealed class RecordingFileSystem : MSBuildFileSystemBase
{
    public ConcurrentBag<string> Probed { get; } = [];

    public override bool FileExists(string path)
    {
        Probed.Add(path);
        return base.FileExists(path);
    }

    public override bool FileOrDirectoryExists(string path)
    {
        Probed.Add(path);
        return base.FileOrDirectoryExists(path);
    }
}
