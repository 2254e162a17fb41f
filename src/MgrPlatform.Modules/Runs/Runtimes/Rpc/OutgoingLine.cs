using System.Net.Sockets;
using System.Runtime.InteropServices;
using MgrPlatform.Linux;
using MgrPlatform.PluginSdk.Hosting.Frames;

namespace MgrPlatform.Modules.Runs.Runtimes.Rpc;

/// <summary>A message for a runner. A descriptor travels with its first byte, so the runner has it before it parses the line.</summary>
/// <param name="Budget">What its bytes count against while it is queued.</param>
internal readonly record struct OutgoingLine(ReadOnlyMemory<byte> Bytes, SafeHandle? Descriptor, ByteBudget Budget, Action? OnWritten)
{
    // .NET cannot wait asynchronously for room in a socket without sending. A runner that never reads fails its ping.
    private static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(10);

    /// <summary>The pooled memory that holds <see cref="Bytes"/>, if any.</summary>
    public IDisposable? Buffer { get; init; }

    /// <summary>The data of a frame, if that is not in <see cref="Bytes"/>. Such a frame is too long for a batch.</summary>
    public MessageBody? Body { get; init; }

    public int Length => Bytes.Length + (Body?.Bytes.Length ?? 0);

    /// <summary>Call it when the line has been written.</summary>
    public void Finish()
    {
        Buffer?.Dispose();
        Body?.Dispose();
        Budget.Release(Length);
        OnWritten?.Invoke();
    }

    public ValueTask WriteAsync(Stream stream, CancellationToken cancellationToken) => this switch
    {
        { Descriptor: { } descriptor } => WriteWithDescriptorAsync((NetworkStream)stream, descriptor, cancellationToken),
        { Body: { } body } => WriteWithBodyAsync(stream, body, cancellationToken),
        _ => stream.WriteAsync(Bytes, cancellationToken),
    };

    private async ValueTask WriteWithBodyAsync(Stream stream, MessageBody body, CancellationToken cancellationToken)
    {
        await stream.WriteAsync(Bytes, cancellationToken);
        await stream.WriteAsync(body.Bytes, cancellationToken);
    }

    private async ValueTask WriteWithDescriptorAsync(NetworkStream stream, SafeHandle descriptor, CancellationToken cancellationToken)
    {
        while (!DescriptorPassing.TrySend(stream.Socket, Bytes.Span[0], descriptor))
        {
            await Task.Delay(RetryDelay, cancellationToken);
        }

        await stream.WriteAsync(Bytes[1..], cancellationToken);
    }
}
