using MgrPlatform.CephTool;
using MgrPlatform.Commands;

namespace MgrPlatform.DevHost;

/// <summary>Ensures that only one process at a time runs the cluster in a folder.</summary>
public static class ClusterLock
{
    /// <summary>EWOULDBLOCK, which .NET passes on as the HResult when another process has locked a file.</summary>
    private const int Held = 11;

    /// <summary>Creates the directory (0700) if necessary, and locks it until the result is disposed.</summary>
    /// <exception cref="IOException">Another process holds the lock, or the directory cannot be used.</exception>
    public static FileStream Take(string directory, string what = "cluster")
    {
        try
        {
            Directory.CreateDirectory(directory, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
            return new FileStream(Path.Combine(directory, ClusterDirectory.LockName), new FileStreamOptions
            {
                Mode = FileMode.OpenOrCreate,
                Access = FileAccess.ReadWrite,
                Share = FileShare.None,
                UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite,
            });
        }
        catch (IOException error) when (error.HResult == Held)
        {
            throw new IOException(
                $"a {what} is already running in {directory}; use it with 'mgrp ceph --dir {ShellWords.Quote(directory)}', "
                    + "or start another one with --dir",
                error);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new IOException(
                $"cannot create a {what} in {directory} ({error.Message.TrimEnd('.')}); choose a writable --dir", error);
        }
    }
}
