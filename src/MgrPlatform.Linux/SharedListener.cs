using System.Net;
using System.Net.Sockets;

namespace MgrPlatform.Linux;

/// <summary>A listening TCP socket on which other processes accept. All its descriptors share one state in the kernel.</summary>
public sealed class SharedListener : IDisposable
{
    private const int SetStatusFlags = 4; // F_SETFL
    private const int NonBlocking = 0x800; // O_NONBLOCK

    private readonly Socket _socket;
    private readonly string? _linkTarget;
    private (int Process, int Descriptor) _lastFound;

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
            _linkTarget = ProcessTable.LinkTarget(Environment.ProcessId, OwnDescriptor);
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

    private int OwnDescriptor => (int)_socket.SafeHandle.DangerousGetHandle();

    /// <summary>Whether one of the processes has a descriptor of the socket, other than this object's. Not thread-safe.</summary>
    /// <returns>Null if there is no process to ask, or /proc hides the descriptors of one.</returns>
    public bool? IsOpenIn(IReadOnlyCollection<int> processIds)
    {
        if (_linkTarget is null || processIds.Count == 0)
        {
            return null;
        }

        // A server can have thousands of descriptors, and its listening one rarely moves.
        if (processIds.Contains(_lastFound.Process) && ProcessTable.LinkTarget(_lastFound.Process, _lastFound.Descriptor) == _linkTarget)
        {
            return true;
        }

        return processIds.Aggregate((bool?)false, (found, id) => found == true ? true : found | IsOpenIn(id));
    }

    /// <summary>A server's own call of <c>listen</c> shortens the queue of waiting clients for every process.</summary>
    public void RestoreBacklog()
    {
        try
        {
            if (IsListening)
            {
                _socket.Listen();
            }
        }
        catch (SocketException)
        {
            // Another process has just shut it down, so no client waits.
        }
    }

    /// <summary>The descriptor for the next process. It is non-blocking, whatever the previous process has set.</summary>
    public SafeSocketHandle Share()
    {
        _ = Libc.Call(SystemCall.Fcntl, _socket.SafeHandle.DangerousGetHandle(), SetStatusFlags, NonBlocking);
        return _socket.SafeHandle;
    }

    /// <summary>Closes only this descriptor. The socket listens until the other processes have closed theirs.</summary>
    public void Release() => _socket.Dispose();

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

    private bool? IsOpenIn(int processId)
    {
        var isReadable = false;
        foreach (var descriptor in ProcessTable.Numbers($"/proc/{processId}/fd"))
        {
            var target = ProcessTable.LinkTarget(processId, descriptor);
            if (target == _linkTarget && (processId, descriptor) != (Environment.ProcessId, OwnDescriptor))
            {
                _lastFound = (processId, descriptor);
                return true;
            }

            isReadable |= target is not null;
        }

        return isReadable || ProcessTable.Stat(processId) is null or { HasExited: true } ? false : null;
    }
}
