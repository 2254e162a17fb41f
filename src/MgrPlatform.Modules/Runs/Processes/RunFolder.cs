using MgrPlatform.Linux;
using MgrPlatform.Modules.Data.Basics;

namespace MgrPlatform.Modules.Runs.Processes;

/// <summary>
/// A host's private directory for sockets and documents, in /dev/shm if that exists. A lock, which the kernel releases when the owner
/// exits, marks it as in use. A PID would not work, because managers in containers may share /dev/shm but not their PIDs.
/// </summary>
internal sealed class RunFolder : IDisposable
{
    private const string Memory = "/dev/shm";
    private const string LockName = "lock";

    private readonly FileStream _lock;

    /// <param name="stateDirectory">A full path. The folder is created there if /dev/shm is missing or read-only.</param>
    public RunFolder(string stateDirectory)
    {
        var name = $"mgrp-{Environment.ProcessId}-{Path.GetRandomFileName()}";
        var parent = CanCreate(Path.Combine(Memory, "." + name))
            ? Memory
            : PrivateFolder.Ensure(Path.Combine(stateDirectory, StateFolder.Run));
        var unlocked = PrivateFolder.Ensure(Path.Combine(parent, "." + name));
        _lock = Open(unlocked, FileMode.Create);
        FullName = Path.Combine(parent, name);
        Directory.Move(unlocked, FullName); // It gets its final name only once it is locked.
        OnDisk = Path.Combine(stateDirectory, StateFolder.Documents, name);
    }

    public string FullName { get; }

    /// <summary>The folder for documents that do not fit in memory. Its users create it.</summary>
    public string OnDisk { get; }

    /// <summary>Kills the child processes of hosts that were killed, and removes their directories.</summary>
    /// <param name="tell">Called with each folder and the number of its child processes.</param>
    public void RemoveAbandoned(Action<string, int> tell)
    {
        foreach (var folder in Directory.GetDirectories(Path.GetDirectoryName(FullName)!, "mgrp-*").Where(IsAbandoned))
        {
            if (ChildFamily.KillMarked(folder + ":") is > 0 and var killed)
            {
                tell(folder, killed);
            }

            Remove(folder);
        }

        var documents = Path.GetDirectoryName(OnDisk);
        foreach (var folder in Directory.Exists(documents) ? Directory.GetDirectories(documents) : [])
        {
            if (!Directory.Exists(Path.Combine(Path.GetDirectoryName(FullName)!, Path.GetFileName(folder))))
            {
                StateFolder.RemoveLeftover(folder);
            }
        }
    }

    public void Dispose()
    {
        StateFolder.RemoveLeftover(OnDisk);
        Directory.Delete(FullName, recursive: true);
        _lock.Dispose();
    }

    private static bool CanCreate(string folder)
    {
        try
        {
            return Directory.Exists(Path.GetDirectoryName(folder)) && Directory.Exists(PrivateFolder.Ensure(folder));
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }

    private static FileStream Open(string folder, FileMode mode) =>
        new(Path.Combine(folder, LockName), mode, FileAccess.ReadWrite, FileShare.None);

    private static bool IsAbandoned(string folder)
    {
        if (Posix.TryStat(folder) is not { } stat || stat.Owner != Posix.EffectiveUser)
        {
            return false;
        }

        try
        {
            Open(folder, FileMode.Open).Dispose();
            return true;
        }
        catch (FileNotFoundException)
        {
            return true;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return false; // Its owner holds the lock, or another starting manager is checking it.
        }
    }

    /// <summary>Another starting manager may find it too. The first one to move it away removes it.</summary>
    private void Remove(string folder)
    {
        var taken = Path.Combine(FullName, Path.GetFileName(folder));
        try
        {
            Directory.Move(folder, taken);
            Directory.Delete(taken, recursive: true);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            // It is gone, or will be removed with this host's folder at the latest, so startup can continue.
        }
    }
}
