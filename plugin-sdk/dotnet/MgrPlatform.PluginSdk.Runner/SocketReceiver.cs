using System.Net.Sockets;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace MgrPlatform.PluginSdk.Runner;

/// <summary>Reads a Unix socket with <c>recvmsg</c>, because a plain read discards the descriptors that come with the data.</summary>
internal sealed partial class SocketReceiver(Socket socket)
{
    private const int SocketLevel = 1; // SOL_SOCKET
    private const int Rights = 1; // SCM_RIGHTS
    private const int ReceiveCloseOnExec = 0x40000000; // MSG_CMSG_CLOEXEC
    private const int Interrupted = 4; // EINTR

    private SafeHandle? _descriptor;

    public SafeHandle? TakeDescriptor() => Interlocked.Exchange(ref _descriptor, null);

    /// <returns>The number of bytes; 0 when the connection is closed or broken.</returns>
    public int Receive(Span<byte> buffer)
    {
        int received;
        do
        {
            // Linux wakes a thread that waits in recvmsg whenever the host reads from this socket. It does not wake one that waits in poll.
            socket.Poll(Timeout.InfiniteTimeSpan, SelectMode.SelectRead);
        }
        while ((received = ReceiveOnce(buffer)) < 0 && Marshal.GetLastPInvokeError() is Interrupted or ErrorCode.TryAgain);

        return Math.Max(0, received);
    }

    [LibraryImport("libc", EntryPoint = "recvmsg", SetLastError = true)]
    private static unsafe partial nint ReceiveMessage(SafeHandle socket, MessageHeader* header, int flags);

    private unsafe int ReceiveOnce(Span<byte> buffer)
    {
        fixed (byte* data = buffer)
        {
            var vector = stackalloc nint[] { (nint)data, buffer.Length };
            var control = default(ControlMessage);
            var header = new MessageHeader
            {
                Vectors = (nint)vector, VectorCount = 1, Control = (nint)(&control), ControlLength = sizeof(ControlMessage),
            };
            var received = (int)ReceiveMessage(socket.SafeHandle, &header, ReceiveCloseOnExec);
            if (received > 0 && control is { Level: SocketLevel, Type: Rights })
            {
                Interlocked.Exchange(ref _descriptor, new SafeFileHandle(control.Descriptor, ownsHandle: true))?.Dispose();
            }

            return received;
        }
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
        [FieldOffset(8)]
        public int Level;

        [FieldOffset(12)]
        public int Type;

        [FieldOffset(16)]
        public int Descriptor;
    }
}
