using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace MgrPlatform.Commands;

/// <summary>A rename is durable only when its directory is, and .NET cannot open a directory.</summary>
public static partial class FileSync
{
    private const int ReadOnlyCloseOnExec = 0x80000;

    /// <summary>Makes a file, or the names in a directory, survive a power failure.</summary>
    public static void Flush(string path)
    {
        var descriptor = Open(path, ReadOnlyCloseOnExec);
        using var handle = new SafeFileHandle(descriptor, ownsHandle: descriptor >= 0);
        if (descriptor < 0 || Sync(handle) != 0)
        {
            throw new IOException($"cannot sync {path}: {Marshal.GetLastPInvokeErrorMessage()}");
        }
    }

    [LibraryImport("libc", EntryPoint = "open", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Open(string path, int flags);

    [LibraryImport("libc", EntryPoint = "fsync", SetLastError = true)]
    private static partial int Sync(SafeFileHandle file);
}
