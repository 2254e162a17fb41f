using System.Net.Sockets;

namespace MgrPlatform.Cli.Daemons;

/// <summary>
/// Sends one datagram to a Unix socket of systemd. It never blocks or throws, so a failed send cannot stop the daemon.
/// </summary>
internal static class Datagram
{
    public static bool TrySend(string path, ReadOnlySpan<byte> message)
    {
        try
        {
            using var socket = new Socket(AddressFamily.Unix, SocketType.Dgram, ProtocolType.Unspecified) { Blocking = false };
            socket.SendTo(message, new UnixDomainSocketEndPoint(path));
            return true;
        }
        catch (Exception error) when (error is SocketException or ArgumentException)
        {
            return false;
        }
    }
}
