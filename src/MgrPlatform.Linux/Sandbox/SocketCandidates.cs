using System.Net.Sockets;

namespace MgrPlatform.Linux.Sandbox;

/// <summary>
/// Finds the runner's connection among the Unix sockets that its process opens. The C library also opens some, for example to nscd.
/// Those are closed, as if that service did not run.
/// </summary>
internal sealed class SocketCandidates
{
    private readonly TaskCompletionSource<Socket> _chosen = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>The first socket on which JSON arrives.</summary>
    public Task<Socket> Chosen => _chosen.Task;

    /// <summary>Takes the socket over. It is watched until the process writes to it or closes it.</summary>
    public void Add(Socket socket) => _ = WatchAsync(socket);

    private async Task WatchAsync(Socket socket)
    {
        try
        {
            var first = new byte[1];
            var count = await socket.ReceiveAsync(first.AsMemory(), SocketFlags.Peek);
            if (count == 1 && first[0] is (byte)'{' or (byte)' ' or (byte)'\n' && _chosen.TrySetResult(socket))
            {
                return;
            }
        }
        catch (SocketException)
        {
            // The process has exited.
        }

        socket.Dispose();
    }
}
