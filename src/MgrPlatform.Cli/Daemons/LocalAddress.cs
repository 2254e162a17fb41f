using System.Net;
using System.Net.Sockets;

namespace MgrPlatform.Cli.Daemons;

/// <summary>Finds the local address through which this host reaches a peer.</summary>
internal static class LocalAddress
{
    /// <summary>Only consults the routing table; no packet is sent.</summary>
    public static IPAddress Towards(IPEndPoint peer)
    {
        using var socket = new Socket(peer.AddressFamily, SocketType.Dgram, ProtocolType.Udp);
        try
        {
            socket.Connect(peer);
            return ((IPEndPoint)socket.LocalEndPoint!).Address;
        }
        catch (SocketException)
        {
            throw new CommandLineException(
                $"no route to the monitor at {peer}; check mon_host or pass --address", ExitCode.Failure);
        }
    }
}
