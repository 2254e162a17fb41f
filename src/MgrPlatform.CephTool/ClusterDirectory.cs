namespace MgrPlatform.CephTool;

/// <summary>The directory of a dev cluster or a sidecar: where its socket, its log and its state are.</summary>
public sealed record ClusterDirectory(string FullPath)
{
    public const string DefaultName = ".mgrp";

    /// <summary>The socket's place, unless the path is too long for one: then <see cref="ClusterFile"/> says where it is.</summary>
    public string AdminSocket => Path.Combine(FullPath, "mgr.x.asok");

    public string SidecarSocket => Path.Combine(FullPath, "sidecar.asok");

    public string SidecarStore => Path.Combine(FullPath, "sidecar.store");

    public string ClusterFile => Path.Combine(FullPath, "cluster.json");

    /// <summary>Where the socket is, or would be when there is none.</summary>
    public string FindAdminSocket() =>
        File.Exists(AdminSocket) ? AdminSocket
        : Directory.Exists(SidecarStore) ? SidecarSocket
        : CephTool.ClusterFile.TryRead(this)?.Socket ?? AdminSocket;

    /// <summary>False when it is there and closed to this user: then nothing can be said of what runs in it.</summary>
    public bool IsReadable()
    {
        try
        {
            return !Directory.Exists(FullPath) || Directory.GetFileSystemEntries(FullPath) is not null;
        }
        catch (UnauthorizedAccessException)
        {
            return false;
        }
    }

    /// <summary>The path as an operator would type it in <paramref name="workingDirectory"/>.</summary>
    public string Shown(string workingDirectory)
    {
        var relative = Path.GetRelativePath(workingDirectory, FullPath);
        return relative.StartsWith("..", StringComparison.Ordinal) ? FullPath : relative;
    }

    /// <summary>
    /// The nearest <c>.mgrp</c> if its cluster is running. A <c>module dev</c> in this folder comes before one that has stopped.
    /// </summary>
    public static ClusterDirectory? Find(string workingDirectory)
    {
        var nearest = FindNearest(workingDirectory);
        var isRunning = nearest is not null && File.Exists(nearest.FindAdminSocket());
        return !isRunning && DevClusterPointer.Follow(workingDirectory) is { } temporary ? new ClusterDirectory(temporary) : nearest;
    }

    private static ClusterDirectory? FindNearest(string workingDirectory)
    {
        for (var folder = new DirectoryInfo(workingDirectory); folder is not null; folder = folder.Parent)
        {
            var candidate = Path.Combine(folder.FullName, DefaultName);
            if (Directory.Exists(candidate))
            {
                return new ClusterDirectory(candidate);
            }
        }

        return null;
    }
}
