using System.Net;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace MgrPlatform.PluginSdk.Hosting;

/// <summary>Gets listening sockets from the host.</summary>
#pragma warning disable CA1001 // The semaphore has no wait handle, and a module that is stopping may still use it.
internal sealed class ListeningSockets(IHostChannel channel)
#pragma warning restore CA1001
{
    // One call at a time, because a descriptor does not name the response that it belongs to.
    private readonly SemaphoreSlim _turn = new(1);
    private volatile KeptSocket[] _open = [];

    public async Task<Socket> ListenAsync(IPEndPoint endPoint, CancellationToken cancellationToken)
    {
        await _turn.WaitAsync(cancellationToken).ConfigureAwait(false);
        try
        {
            // If this wait were cancelled, the socket would still arrive and stay open, although nothing accepts on it.
            var parameters = new JsonObject { ["address"] = endPoint.Address.ToString(), ["port"] = endPoint.Port };
            return Open(await channel.CallAsync("listen", parameters, CancellationToken.None).ConfigureAwait(false), endPoint);
        }
        finally
        {
            _turn.Release();
        }
    }

    /// <summary>In a process that outlives the module, a server that was left running would take the next run's connections.</summary>
    public void CloseAll()
    {
        foreach (var socket in _open)
        {
            socket.Dispose();
        }
    }

    private KeptSocket Open(JsonElement reply, IPEndPoint endPoint)
    {
        try
        {
            using var received = (channel as IDescriptorSource)?.TakeDescriptor();
            var socket = Replies.Member(reply, "runner_binds") is { ValueKind: JsonValueKind.True }
                ? Bind(endPoint)
                : new KeptSocket(NumberOf(received, reply));
            _open = [.. _open.Where(static earlier => !earlier.SafeHandle.IsClosed), socket];
            return socket;
        }
        catch (SocketException error)
        {
            throw new ModuleCallException(-error.NativeErrorCode, $"cannot listen on {endPoint}: {error.Message}");
        }
    }

    /// <summary>A host in this process names its own descriptor. The kernel drops a passed one if the process has too many.</summary>
    private static nint NumberOf(SafeHandle? received, JsonElement reply) => received?.DangerousGetHandle()
        ?? Replies.Member(reply, "descriptor")?.GetInt32()
        ?? throw new SocketException((int)SocketError.TooManyOpenSockets);

    private static KeptSocket Bind(IPEndPoint endPoint)
    {
        using var socket = new Socket(endPoint.AddressFamily, SocketType.Stream, ProtocolType.Tcp) { Blocking = false };
        if (endPoint.Address.Equals(IPAddress.IPv6Any))
        {
            socket.DualMode = true;
        }

        socket.Bind(endPoint);
        socket.Listen();
        return new KeptSocket(socket.Handle);
    }
}
