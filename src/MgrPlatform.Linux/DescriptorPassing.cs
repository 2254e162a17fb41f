using System.Net.Sockets;
using System.Runtime.InteropServices;

namespace MgrPlatform.Linux;

/// <summary>Passes a file descriptor between processes over a Unix socket (SCM_RIGHTS).</summary>
public static class DescriptorPassing
{
    private const int SocketLevel = 1; // SOL_SOCKET
    private const int Rights = 1; // SCM_RIGHTS
    private const int DoNotWait = 0x40; // MSG_DONTWAIT
    private const int ReceiveCloseOnExec = 0x40000000; // MSG_CMSG_CLOEXEC
    private const int NoSignal = 0x4000; // MSG_NOSIGNAL
    private const int TryAgain = 11; // EAGAIN

    /// <returns>The descriptor, which the caller closes; null if none is waiting.</returns>
    public static unsafe int? TryReceive(Socket socket)
    {
        var control = default(ControlMessage);
        var header = new MessageHeader { Control = (nint)(&control), ControlLength = sizeof(ControlMessage) };
        var result = Libc.Call(SystemCall.RecvMsg, socket.Handle, (nint)(&header), DoNotWait | ReceiveCloseOnExec);
        return result >= 0 && control is { Level: SocketLevel, Type: Rights } ? control.Descriptor : null;
    }

    /// <summary>Sends a descriptor with one byte, because a stream carries no descriptor without data.</summary>
    /// <returns>False if the connection has no room now.</returns>
    /// <exception cref="IOException">The connection is broken.</exception>
    public static unsafe bool TrySend(Socket connection, byte data, SafeHandle descriptor)
    {
        // Another thread may close either, and the number of a closed descriptor is reused for any other file.
        using var target = new HandleUse(connection.SafeHandle);
        using var passed = new HandleUse(descriptor);
        var vector = stackalloc nint[] { (nint)(&data), 1 };
        var control = new ControlMessage { Length = sizeof(ControlMessage), Level = SocketLevel, Type = Rights };
        control.Descriptor = passed.Number;
        var header = new MessageHeader
        {
            Vectors = (nint)vector, VectorCount = 1, Control = (nint)(&control), ControlLength = sizeof(ControlMessage),
        };
        if (Libc.Call(SystemCall.SendMsg, target.Number, (nint)(&header), DoNotWait | NoSignal) >= 0)
        {
            return true;
        }

        return Marshal.GetLastPInvokeError() == TryAgain ? false : throw new IOException(Marshal.GetLastPInvokeErrorMessage());
    }

    /// <summary>Keeps a descriptor open until it is disposed.</summary>
    private readonly ref struct HandleUse
    {
        private readonly SafeHandle _handle;

        public HandleUse(SafeHandle handle)
        {
            var isAdded = false;
            handle.DangerousAddRef(ref isAdded);
            _handle = handle;
        }

        public int Number => (int)_handle.DangerousGetHandle();

        public void Dispose() => _handle.DangerousRelease();
    }

    /// <summary><c>struct msghdr</c>.</summary>
    [StructLayout(LayoutKind.Explicit, Size = 56)]
    private struct MessageHeader
    {
        [FieldOffset(16)]
        public nint Vectors;

        [FieldOffset(24)]
        public nint VectorCount;

        [FieldOffset(32)]
        public nint Control;

        [FieldOffset(40)]
        public nint ControlLength;
    }

    /// <summary><c>struct cmsghdr</c> with one descriptor.</summary>
    [StructLayout(LayoutKind.Explicit, Size = 20)]
    private struct ControlMessage
    {
        // The lower half of a little-endian size_t. A field of 8 bytes would pad the structure, making room for a second descriptor.
        [FieldOffset(0)]
        public int Length;

        [FieldOffset(8)]
        public int Level;

        [FieldOffset(12)]
        public int Type;

        [FieldOffset(16)]
        public int Descriptor;
    }
}
