using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace MgrPlatform.Linux;

/// <summary>Makes writes durable where .NET cannot: it has no <c>fdatasync</c>, and it cannot open a directory.</summary>
public static class FileSync
{
    /// <summary>Makes a file, or the names in a directory, survive a power failure. A rename is durable only after this.</summary>
    public static void Flush(string path)
    {
        var descriptor = Libc.Open(path, Libc.ReadOnly | Libc.CloseOnExec);
        using var handle = new SafeFileHandle(descriptor, ownsHandle: descriptor >= 0);
        if (descriptor < 0 || Libc.Sync(handle) != 0)
        {
            throw new IOException($"cannot sync {path}: {Marshal.GetLastPInvokeErrorMessage()}");
        }
    }

    /// <summary>Makes a file's content durable, without waiting for its modification time.</summary>
    /// <exception cref="IOException">What was written may be lost.</exception>
    public static void FlushData(SafeFileHandle file)
    {
        if (Libc.SyncData(file) != 0)
        {
            throw new IOException($"fdatasync: {Marshal.GetLastPInvokeErrorMessage()}");
        }
    }
}
