using System.Buffers;

namespace MgrPlatform.Messenger.Transport;

/// <summary>
/// Memory for outgoing frames. Large buffers are not pooled: the shared pool would round a reply of 600 MiB up to 1 GiB and keep it.
/// </summary>
internal sealed class WriteBufferPool : MemoryPool<byte>
{
    public static readonly WriteBufferPool Instance = new();

    private const int MaxPooledSize = 16 * 1024 * 1024;

    public override int MaxBufferSize => Array.MaxLength;

    public override IMemoryOwner<byte> Rent(int minBufferSize = -1) =>
        minBufferSize <= MaxPooledSize ? Shared.Rent(minBufferSize) : new Unpooled(GC.AllocateUninitializedArray<byte>(minBufferSize));

    protected override void Dispose(bool disposing)
    {
    }

    private sealed class Unpooled(byte[] bytes) : IMemoryOwner<byte>
    {
        public Memory<byte> Memory { get; private set; } = bytes;

        public void Dispose() => Memory = default;
    }
}
