using Microsoft.Win32.SafeHandles;

namespace MgrPlatform.Linux;

/// <summary>Open file description locks.</summary>
public static class FileLock
{
    private const int SetOpenFileLock = 37; // F_OFD_SETLK

    /// <summary>
    /// Takes a read lock on the whole file until the handle is closed. It conflicts with the write lock of a running monitor. Unlike the
    /// lock of <see cref="FileStream.Lock"/>, it is not lost when the process closes another handle of the file.
    /// </summary>
    public static unsafe bool TryLock(SafeFileHandle file)
    {
        // A 'struct flock' of zeros is a read lock from the start of the file to its end.
        var request = stackalloc long[] { 0, 0, 0, 0 };
        return Libc.ControlFile(file, SetOpenFileLock, (nint)request) == 0;
    }
}
