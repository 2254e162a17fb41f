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
    // Borrowed memory may be twice as large as what it holds: neither worth it for little, nor harmless for much.
    private const int MinSize = 1024;
    private const int MaxSize = 256 * 1024;

    /// <summary>Takes back the memory that a segment lies in. None of that frame's segments may be used afterwards.</summary>
    public static void Return(ReadOnlyMemory<byte> segment)
    {
        if (MemoryMarshal.TryGetArray(segment, out var part)
            && part.Array is { Length: >= MinSize and <= MaxSize } bytes
            && BitOperations.IsPow2(bytes.Length)) // Only such are borrowed.
        {
            ArrayPool<byte>.Shared.Return(bytes);
        }
    }

    /// <summary>At least so many bytes, of any content.</summary>
    internal static byte[] Take(int length) => length is >= MinSize and <= MaxSize
        ? ArrayPool<byte>.Shared.Rent(length)
        : GC.AllocateUninitializedArray<byte>(length);
}
