using System.Diagnostics;
using System.Net;
using System.Net.Sockets;

namespace MgrPlatform.Modules.Tests.Sandbox;

/// <summary>A process and sockets of the test's own, which stand in for the manager, its admin socket and servers.</summary>
internal sealed class ProbeTargets : IDisposable
{
    private readonly Process _process = StartProcess();
    private readonly List<Socket> _sockets = [];

    public int ProcessId => _process.Id;

    /// <summary>A port that the kernel gives to no other process. A server with SO_REUSEADDR can listen on it.</summary>
    public int FreePort()
    {
        var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp); // For TCP, .NET sets SO_REUSEADDR.
        _sockets.Add(socket);
        socket.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        return PortOf(socket);
    }

    public int TcpServer() => PortOf(Bind(new IPEndPoint(IPAddress.Loopback, 0), SocketType.Stream));

    public int UdpServer() => PortOf(Bind(new IPEndPoint(IPAddress.Loopback, 0), SocketType.Dgram));

    public string UnixServer(string directory)
    {
        var path = Path.Combine(directory, $"{_sockets.Count}.asok");
        Bind(new UnixDomainSocketEndPoint(path), SocketType.Stream);
        return path;
    }

    public void Dispose()
    {
        _sockets.ForEach(static socket => socket.Dispose());
        _process.Kill();
        _process.Dispose();
    }

    /// <summary>Without root's capabilities, which alone would protect it from a module that has dropped them.</summary>
    private static Process StartProcess()
    {
        string[] drop = Environment.IsPrivilegedProcess ? ["--bounding-set=-all", "--inh-caps=-all"] : [];
        var start = new ProcessStartInfo("setpriv", [.. drop, "sh", "-c", "echo; exec sleep 600"]) { RedirectStandardOutput = true };
        var process = Process.Start(start)!;
        process.StandardOutput.ReadLine();
        return process;
    }

    private static int PortOf(Socket socket) => ((IPEndPoint)socket.LocalEndPoint!).Port;

    private Socket Bind(EndPoint address, SocketType type)
    {
        var socket = new Socket(address.AddressFamily, type, ProtocolType.Unspecified);
        _sockets.Add(socket);
        socket.Bind(address);
        if (type == SocketType.Stream)
        {
            socket.Listen();
        }

        return socket;
    }
}
