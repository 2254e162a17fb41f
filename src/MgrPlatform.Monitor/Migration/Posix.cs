using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace MgrPlatform.Monitor.Migration;

/// <summary>The file operations that .NET lacks.</summary>
internal static partial class Posix
{
    private const int SetOpenFileLock = 37; // F_OFD_SETLK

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

    [LibraryImport("libc", EntryPoint = "fcntl", SetLastError = true)]
    private static partial int Control(SafeFileHandle file, int command, Span<long> argument);
}
