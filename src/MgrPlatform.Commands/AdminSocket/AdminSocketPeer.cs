using System.Net.Sockets;
using System.Runtime.InteropServices;

namespace MgrPlatform.Commands.AdminSocket;

/// <summary>The process that has connected to an admin socket, as the kernel reports it.</summary>
/// <param name="ProcessId">0 if it is outside the daemon's PID namespace, such as on the host of the daemon's container.</param>
[StructLayout(LayoutKind.Sequential)]
public readonly record struct AdminSocketPeer(int ProcessId, uint UserId, uint GroupId)
{
    private const int SocketLevel = 1; // SOL_SOCKET
    private const int PeerCredentials = 17; // SO_PEERCRED

    /// <summary>As the audit log shows it.</summary>
    public override string ToString() => $"admin socket pid={(ProcessId > 0 ? $"{ProcessId}" : "unknown")} uid={UserId}";

    internal static AdminSocketPeer Of(Socket socket)
    {
        var peer = default(AdminSocketPeer);
        socket.GetRawSocketOption(SocketLevel, PeerCredentials, MemoryMarshal.AsBytes(new Span<AdminSocketPeer>(ref peer)));
        return peer;
    }
}
