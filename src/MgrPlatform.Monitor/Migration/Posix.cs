using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace MgrPlatform.Monitor.Migration;

/// <summary>The file operations that .NET lacks.</summary>
internal static partial class Posix
{
    private const int SetOpenFileLock = 37; // F_OFD_SETLK
    private const int ReadOnly = 0;

    /// <summary>
    /// Takes a read lock on the whole file until the handle is closed. It conflicts with the write lock of a running monitor. Unlike the
    /// lock of <see cref="FileStream.Lock"/>, it is not lost when the process closes another handle of the file.
    /// </summary>
    public static bool TryLock(SafeFileHandle file)
    {
        // A 'struct flock' of zeros is a read lock from the start of the file to its end.
        Span<long> request = stackalloc long[4];
        request.Clear();
        return Control(file, SetOpenFileLock, request) == 0;
    }

    /// <summary>Makes a file, or the names in a directory, survive a power failure.</summary>
    public static void Sync(string path)
    {
        var descriptor = Open(path, ReadOnly);
        using var handle = new SafeFileHandle(descriptor, ownsHandle: descriptor >= 0);
        if (descriptor < 0 || Flush(handle) != 0)
        {
            throw new IOException($"cannot sync {path}: {Marshal.GetLastPInvokeErrorMessage()}");
        }
    }

    [LibraryImport("libc", EntryPoint = "fcntl", SetLastError = true)]
    private static partial int Control(SafeFileHandle file, int command, Span<long> argument);

    [LibraryImport("libc", EntryPoint = "open", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Open(string path, int flags);

    [LibraryImport("libc", EntryPoint = "fsync", SetLastError = true)]
    private static partial int Flush(SafeFileHandle file);
}
