namespace MgrPlatform.CephTool;

/// <summary>The directory of a dev cluster or a sidecar, which holds its admin socket, log and state.</summary>
public sealed record ClusterDirectory(string FullPath)
{
    public const string DefaultName = ".mgrp";
    public const string LockName = "lock";

    /// <summary>The default socket path. If it is too long for a Unix socket, <see cref="ClusterFile"/> has the actual path.</summary>
    public string AdminSocket => Path.Combine(FullPath, "mgr.x.asok");

    public string SidecarSocket => Path.Combine(FullPath, "sidecar.asok");

    public string SidecarStore => Path.Combine(FullPath, "sidecar.store");

    public string ClusterFile => Path.Combine(FullPath, "cluster.json");

    public bool IsSidecar => FindAdminSocket() == SidecarSocket;

    /// <summary>Its process is running, or was killed.</summary>
    public bool HasSocket => File.Exists(FindAdminSocket());

    /// <summary>A dev cluster or a sidecar has been started in it, or may have been. Users also create it for their own files.</summary>
    public bool IsUsed =>
        File.Exists(Path.Combine(FullPath, LockName)) || File.Exists(ClusterFile) || HasSocket || IsSidecar || !IsReadable();

    /// <summary>Returns the path of the admin socket. The socket may not exist.</summary>
    public string FindAdminSocket() =>
        File.Exists(AdminSocket) ? AdminSocket
        : Directory.Exists(SidecarStore) ? SidecarSocket
        : CephTool.ClusterFile.TryRead(this)?.Socket ?? AdminSocket;

    /// <summary>False if the directory exists but this user cannot read it, so that its state is unknown.</summary>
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
    /// Returns the nearest <c>.mgrp</c> directory, and the <c>module dev</c> clusters that were started in the working directory or a
    /// parent. The nearer one comes first. In the same directory, <c>.mgrp</c> comes first unless it is stopped. An unused one comes last.
    /// </summary>
    public static List<ClusterDirectory> FindAll(string workingDirectory)
    {
        List<ClusterDirectory> found = [];
        ClusterDirectory? nearest = null;
        foreach (var folder in SelfAndParents(workingDirectory))
        {
            var here = DirectoryPointers.ModuleDev.Follow(folder).ConvertAll(static path => new ClusterDirectory(path));
            if (nearest is null && Path.Combine(folder, DefaultName) is var candidate && Directory.Exists(candidate))
            {
                nearest = new ClusterDirectory(candidate);
                here.Insert(nearest.HasSocket ? 0 : here.Count, nearest);
            }

            found.AddRange(here);
        }

        return [.. found.OrderBy(directory => directory == nearest && !directory.IsUsed)];
    }

    internal static IEnumerable<string> SelfAndParents(string directory)
    {
        for (var folder = directory; folder is not null; folder = Path.GetDirectoryName(folder))
        {
            yield return folder;
        }
    }
}
