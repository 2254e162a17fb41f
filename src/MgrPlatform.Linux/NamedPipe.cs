using System.IO.Pipes;
using Microsoft.Win32.SafeHandles;

namespace MgrPlatform.Linux;

/// <summary>A FIFO in the file system. The named pipes of .NET are Unix sockets instead.</summary>
public static class NamedPipe
{
    public static bool TryCreate(string path) => Libc.MakeFifo(path, (uint)(UnixFileMode.UserRead | UnixFileMode.UserWrite)) == 0;

    /// <summary>Opens it for both directions, so that neither the call nor the stream depends on another process having it open.</summary>
    /// <returns>A stream that, unlike a file stream, waits without a thread.</returns>
    public static Stream Open(string path, PipeDirection direction)
    {
        using var file = File.OpenHandle(path, FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite);
        var pipe = new SafePipeHandle(file.DangerousGetHandle(), ownsHandle: true);
        file.SetHandleAsInvalid();
        return new AnonymousPipeClientStream(direction, pipe);
    }
}
