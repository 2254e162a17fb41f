using System.Buffers;
using System.Runtime.InteropServices;

namespace MgrPlatform.Messenger.Protocol;

/// <summary>
/// The data of a large message that is sent only once. A lossy connection frames and encrypts it in place, and releases its memory as the
/// peer reads it. Until then, <see cref="MemoryManager{T}.Memory"/> is ordinary memory; afterwards, reading it throws.
/// </summary>
/// <param name="discard">Receives the parts of the memory that are no longer needed.</param>
public sealed class SingleUseData(int length, Action<Span<byte>> discard) : MemoryManager<byte>
{
    /// <summary>The space before the data, for the frame's overhead and the message's other segments.</summary>
    private const int Headroom = 4096;

    // Pinned, because a collection that moved it would need its size once more.
    private byte[]? _bytes = GC.AllocateUninitializedArray<byte>(Headroom + length, pinned: true);

    private byte[] Bytes => _bytes ?? throw new ObjectDisposedException(nameof(SingleUseData));

    /// <summary>Returns the instance that owns the memory, or null if the memory is not the whole of such an instance.</summary>
    public static SingleUseData? Of(ReadOnlyMemory<byte> memory) =>
        MemoryMarshal.TryGetMemoryManager(memory, out SingleUseData? data) && data.GetSpan().Length == memory.Length ? data : null;

    /// <summary>Discards all of the memory. The owner calls it for data that no connection has accepted.</summary>
    public void Release()
    {
        discard(_bytes);
        _bytes = null;
    }

    public override Span<byte> GetSpan() => Bytes.AsSpan(Headroom);

    public override MemoryHandle Pin(int elementIndex = 0) => Bytes.AsMemory(Headroom + elementIndex).Pin();

    public override void Unpin()
    {
    }

    /// <summary>Null unless the message can be framed in place.</summary>
    internal static SingleUseData? Of(OutgoingMessage message) =>
        message.Front.Length + message.Middle.Length <= Headroom / 2 ? Of(message.Data) : null;

    /// <summary>Overwrites the data with the frame of its message, which must be the next one that the machine sends.</summary>
    internal Memory<byte> Frame(ConnectionMachine machine)
    {
        var writer = new FrameWriter(Bytes);
        machine.Send(writer, budget: 1);
        _bytes = null;
        return writer.Written;
    }

    internal void Discard(Memory<byte> partOfFrame) => discard(partOfFrame.Span);

    protected override void Dispose(bool disposing) => Release();

    private sealed class FrameWriter(byte[] bytes) : IBufferWriter<byte>
    {
        private int _length;

        public Memory<byte> Written => bytes.AsMemory(0, _length);

        public void Advance(int count) => _length += count;

        public Memory<byte> GetMemory(int sizeHint = 0) => bytes.AsMemory(_length);

        public Span<byte> GetSpan(int sizeHint = 0) => bytes.AsSpan(_length);
    }
}
