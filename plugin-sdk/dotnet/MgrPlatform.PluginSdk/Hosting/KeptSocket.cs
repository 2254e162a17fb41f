using System.Net.Sockets;
using System.Runtime.InteropServices;

namespace MgrPlatform.PluginSdk.Hosting;

/// <summary>A module's descriptor of a listening socket that the host keeps. Disposing it leaves the socket listening.</summary>
internal sealed class KeptSocket : Socket
{
    private const int DuplicateCloseOnExec = 1030; // F_DUPFD_CLOEXEC
    private const int CloseOnExec = 0x80000; // O_CLOEXEC

    private static readonly Lock Gate = new();
    private static int _lastDescriptor;

    private int _isDisposed;

    /// <summary>The descriptor is copied, so the caller still owns it.</summary>
    public KeptSocket(nint descriptor)
        : base(Copy(descriptor))
    {
        Blocking = true; // As for a new socket. .NET emulates this, and the descriptor stays non-blocking.
    }

    protected override void Dispose(bool disposing)
    {
        if (disposing && Interlocked.Exchange(ref _isDisposed, 1) == 0 && !SafeHandle.IsClosed)
        {
            // If another thread is in 'accept', .NET interrupts it by disconnecting the socket, which would stop it for all processes.
            // So the descriptor is first pointed at another socket.
            using var placeholder = new Socket(AddressFamily, SocketType.Stream, ProtocolType.Tcp);
            _ = Dup3((int)placeholder.Handle, (int)SafeHandle.DangerousGetHandle(), CloseOnExec);
        }

        base.Dispose(disposing);
    }

    /// <summary>
    /// Each copy gets a number that no earlier one had. .NET relies on 'close' to remove a descriptor from epoll, but the entry stays while
    /// the host has the socket open. Registering the same socket with the same number again would fail.
    /// </summary>
    private static SafeSocketHandle Copy(nint descriptor)
    {
        lock (Gate)
        {
            var copy = Fcntl((int)descriptor, DuplicateCloseOnExec, _lastDescriptor + 1);
            if (copy < 0)
            {
                throw new SocketException((int)SocketError.TooManyOpenSockets);
            }

            _lastDescriptor = copy;
            return new SafeSocketHandle(copy, ownsHandle: true);
        }
    }

#pragma warning disable SYSLIB1054 // LibraryImport needs unsafe code, and integers need no marshalling.
    [DllImport("libc", EntryPoint = "fcntl")]
    private static extern int Fcntl(int descriptor, int command, nint argument);

    [DllImport("libc", EntryPoint = "dup3")]
    private static extern int Dup3(int source, int target, int flags);
#pragma warning restore SYSLIB1054
}
