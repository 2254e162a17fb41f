using System.Net.Sockets;
using System.Runtime.InteropServices;

namespace MgrPlatform.Messenger.Transport;

/// <summary>
/// A socket keeps a reference to the buffer of its last send, so each idle client would keep its last reply in memory. This stream
/// replaces a large buffer with an empty one.
/// </summary>
internal sealed class SocketStream(Socket socket) : NetworkStream(socket, ownsSocket: true)
{
    private const int MaxKeptBytes = 64 * 1024;

    public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default) =>
        IsPartOfLargeArray(buffer) ? WriteAndForgetAsync(buffer, cancellationToken) : base.WriteAsync(buffer, cancellationToken);

    private static bool IsPartOfLargeArray(ReadOnlyMemory<byte> buffer) =>
        MemoryMarshal.TryGetArray(buffer, out var part) && part.Array!.Length > MaxKeptBytes;

    private async ValueTask WriteAndForgetAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken)
    {
        await base.WriteAsync(buffer, cancellationToken);
        await base.WriteAsync(ReadOnlyMemory<byte>.Empty, cancellationToken);
    }
}
