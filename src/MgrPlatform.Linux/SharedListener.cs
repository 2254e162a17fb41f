using System.Net;
using System.Net.Sockets;

namespace MgrPlatform.Linux;

/// <summary>A listening TCP socket on which other processes accept. All its descriptors share one state in the kernel.</summary>
public sealed class SharedListener : IDisposable
{
    private const int SetStatusFlags = 4; // F_SETFL
    private const int NonBlocking = 0x800; // O_NONBLOCK

    private readonly Socket _socket;

    /// <exception cref="SocketException">The address cannot be used.</exception>
    public SharedListener(IPEndPoint endPoint)
    {
        _socket = new Socket(endPoint.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            if (endPoint.Address.Equals(IPAddress.IPv6Any))
            {
                _socket.DualMode = true;
            }

            _socket.Bind(endPoint);
            _socket.Listen();
            EndPoint = (IPEndPoint)_socket.LocalEndPoint!;
        }
        catch
        {
            _socket.Dispose();
            throw;
        }
    }

    public IPEndPoint EndPoint { get; }

    /// <summary>False after any process has called <c>shutdown</c> on it.</summary>
    public bool IsListening => _socket.GetSocketOption(SocketOptionLevel.Socket, SocketOptionName.AcceptConnection) is not 0;

    /// <summary>The descriptor for the next process. It is non-blocking, whatever the previous process has set.</summary>
    public SafeSocketHandle Share()
    {
        _ = Libc.Call(SystemCall.Fcntl, _socket.SafeHandle.DangerousGetHandle(), SetStatusFlags, NonBlocking);
        return _socket.SafeHandle;
    }

    /// <summary>Resets the waiting connections and refuses new ones, even if another process still has a descriptor.</summary>
    public void Dispose()
    {
        try
        {
            _socket.Shutdown(SocketShutdown.Both);
        }
        catch (SocketException)
        {
            // Another process has already shut it down.
        }

        _socket.Dispose();
    }
}
