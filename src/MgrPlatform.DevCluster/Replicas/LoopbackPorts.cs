using System.Net;
using System.Net.Sockets;

namespace MgrPlatform.DevCluster.Replicas;

/// <summary>
/// Chooses distinct free ports for OSDs that listen seconds later, and again after each restart. An OSD whose port is taken by then has
/// to boot, which changes the OSD map. So the ports are below the ephemeral range, from which any program may get one in between.
/// </summary>
internal sealed class LoopbackPorts : IDisposable
{
    // The range ends before that of the dev cluster's monitors.
    private const int FirstPort = 12000;
    private const int PortCount = 8000;

    // Replicas that are created at the same time start at different ports.
    private readonly int _offset = Random.Shared.Next(PortCount);
    private readonly List<Socket> _held = [];
    private int _tried;

    /// <summary>Falls back to an ephemeral port when the range is used up.</summary>
    public IPEndPoint Take()
    {
        while (_tried < PortCount)
        {
            try
            {
                return Hold(FirstPort + ((_offset + _tried++) % PortCount));
            }
            catch (SocketException error) when (error.SocketErrorCode == SocketError.AddressAlreadyInUse)
            {
                // The next one may be free.
            }
        }

        return Hold(0);
    }

    public void Dispose() => _held.ForEach(static socket => socket.Dispose());

    private IPEndPoint Hold(int port)
    {
        var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            socket.Bind(new IPEndPoint(IPAddress.Loopback, port));
        }
        catch
        {
            socket.Dispose();
            throw;
        }

        _held.Add(socket);
        return (IPEndPoint)socket.LocalEndPoint!;
    }
}
