using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace MgrPlatform.Linux;

/// <summary>Opens a file in a directory that a less trusted process can write.</summary>
public static class UntrustedFile
{
    /// <summary>Refuses a symbolic link, which could name one of the caller's own files, and does not wait on a FIFO.</summary>
    /// <exception cref="IOException">It does not exist or is not a regular file.</exception>
    public static FileStream OpenRead(string path)
    {
        var descriptor = Libc.Open(path, Libc.ReadOnly | Libc.NonBlocking | Libc.CloseOnExec | Libc.NoFollow);
        if (descriptor < 0)
        {
            throw new IOException($"cannot open {path}: {Marshal.GetLastPInvokeErrorMessage()}");
        }

        var handle = new SafeFileHandle(descriptor, ownsHandle: true);
        var file = new FileStream(handle, FileAccess.Read, bufferSize: 0);
        if (file.CanSeek && !File.GetAttributes(handle).HasFlag(FileAttributes.Directory))
        {
            return file;
        }

        file.Dispose();
        throw new IOException($"{path} is not a regular file");
    }
}
