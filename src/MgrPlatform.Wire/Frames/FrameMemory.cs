using System.Buffers;
using System.Numerics;
using System.Runtime.InteropServices;

namespace MgrPlatform.Wire.Frames;

/// <summary>
/// Buffers for received frames. Report-sized buffers are pooled: a consumer may return one, so that the next frame needs no allocation. A
/// buffer that is not returned is garbage-collected.
/// </summary>
public static class FrameMemory
{
    // A pooled buffer can be twice the size of its content. Pooling gains nothing for small frames and wastes too much for large ones.
    private const int MinSize = 1024;
    private const int MaxSize = 256 * 1024;

    /// <summary>Returns the buffer that contains a segment to the pool. No segment of that frame may be used afterwards.</summary>
    public static void Return(ReadOnlyMemory<byte> segment)
    {
        if (MemoryMarshal.TryGetArray(segment, out var part)
            && part.Array is { Length: >= MinSize and <= MaxSize } bytes
            && BitOperations.IsPow2(bytes.Length)) // Pooled buffers have a power of two as their length.
        {
            ArrayPool<byte>.Shared.Return(bytes);
        }
    }

    /// <summary>Returns an uninitialized buffer of at least this length.</summary>
    internal static byte[] Take(int length) => length is >= MinSize and <= MaxSize
        ? ArrayPool<byte>.Shared.Rent(length)
        : GC.AllocateUninitializedArray<byte>(length);
}
