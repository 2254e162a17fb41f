using MgrPlatform.Linux;
using MgrPlatform.Monitor.Store;

namespace MgrPlatform.Monitor.Migration;

/// <summary>
/// A private directory for intermediate files, on the same file system as the result. Disposing it deletes it and its contents.
/// </summary>
internal sealed class WorkDirectory : IDisposable
{
    public const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;

    private const string NamePrefix = ".mgrp-work-";

    private readonly string _parent;
    private readonly string _path;
    private readonly bool _createdParent;
    private int _files;

    private WorkDirectory(string parent)
    {
        _parent = Path.GetFullPath(parent);
        _createdParent = !Directory.Exists(_parent);
        Directory.CreateDirectory(_parent, OwnerOnly);
        _path = Directory.CreateDirectory(Path.Combine(_parent, NamePrefix + Path.GetRandomFileName()), OwnerOnly).FullName;
    }

    public static WorkDirectory Inside(string parent) => new(parent);

    /// <summary>Creates a work directory inside a new or empty data directory, and removes what an interrupted run left there.</summary>
    /// <exception cref="MonitorStoreException">The directory contains other files.</exception>
    public static WorkDirectory InsideEmpty(string parent)
    {
        var entries = Directory.Exists(parent) ? new DirectoryInfo(parent).GetFileSystemInfos() : [];
        var leftovers = entries.OfType<DirectoryInfo>().Where(static entry => entry.Name.StartsWith(NamePrefix, StringComparison.Ordinal));
        if (entries.Except(leftovers).Any(static entry => entry.Name != "lost+found"))
        {
            throw new MonitorStoreException($"{parent} is not empty; name a new or empty directory");
        }

        foreach (var leftover in leftovers)
        {
            leftover.Delete(recursive: true);
        }

        return new WorkDirectory(parent);
    }

    public string NewPath() => Path.Combine(_path, $"{++_files}");

    /// <summary>
    /// Moves a finished data directory's files into the parent. The store is moved last, because a monitor can start once it
    /// exists.
    /// </summary>
    public void Publish(string finished)
    {
        var entries = new DirectoryInfo(finished).GetFileSystemInfos().OrderBy(static entry => entry.Name == "store.db");
        foreach (var entry in entries)
        {
            Directory.Move(entry.FullName, Path.Combine(_parent, entry.Name));
            FileSync.Flush(_parent);
        }
    }

    public void Dispose()
    {
        Directory.Delete(_path, recursive: true);
        if (_createdParent && !Directory.EnumerateFileSystemEntries(_parent).Any())
        {
            Directory.Delete(_parent);
        }
    }
}
