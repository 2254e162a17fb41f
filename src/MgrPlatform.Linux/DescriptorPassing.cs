using System.Net.Sockets;
using System.Runtime.InteropServices;

namespace MgrPlatform.Linux;

/// <summary>Receives a file descriptor that another process has sent over a Unix socket (SCM_RIGHTS).</summary>
public static class DescriptorPassing
{
    private const int SocketLevel = 1; // SOL_SOCKET
    private const int Rights = 1; // SCM_RIGHTS
    private const int DoNotWait = 0x40; // MSG_DONTWAIT
    private const int ReceiveCloseOnExec = 0x40000000; // MSG_CMSG_CLOEXEC

    /// <returns>The descriptor, which the caller closes; null if none is waiting.</returns>
    public static unsafe int? TryReceive(Socket socket)
    {
        var control = default(ControlMessage);
        var header = new MessageHeader { Control = (nint)(&control), ControlLength = sizeof(ControlMessage) };
        var result = Libc.Call(SystemCall.RecvMsg, socket.Handle, (nint)(&header), DoNotWait | ReceiveCloseOnExec);
        return result >= 0 && control is { Level: SocketLevel, Type: Rights } ? control.Descriptor : null;
    }

    /// <summary><c>struct msghdr</c>.</summary>
    [StructLayout(LayoutKind.Explicit, Size = 56)]
    private struct MessageHeader
    {
        [FieldOffset(32)]
        public nint Control;

        [FieldOffset(40)]
        public nint ControlLength;
    }

    /// <summary><c>struct cmsghdr</c> with one descriptor.</summary>
    [StructLayout(LayoutKind.Explicit, Size = 20)]
    private struct ControlMessage
    {
        [FieldOffset(8)]
        public int Level;

        [FieldOffset(12)]
        public int Type;

        [FieldOffset(16)]
        public int Descriptor;
    }
}
