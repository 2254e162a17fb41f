using System.Buffers;

namespace MgrPlatform.Wire.Encoding;

/// <summary>
/// The pool for buffers that sometimes grow large. <see cref="ArrayPool{T}.Shared"/> keeps one array of each size for every thread, so an
/// occasional map or document would leave 2 MiB with each thread in turn. Here all threads share a few arrays of those sizes.
/// </summary>
public static class BufferPool
{
    private const int MaxPerThreadLength = 128 * 1024;

    /// <summary>Larger arrays come from the runtime's pool again, because only that one releases what is no longer used.</summary>
    private const int MaxCommonLength = 1024 * 1024;

    private static readonly ArrayPool<byte> Common = ArrayPool<byte>.Create(MaxCommonLength, maxArraysPerBucket: 4);

    public static byte[] Rent(int minimumLength) => PoolFor(minimumLength).Rent(minimumLength);

    public static void Return(byte[] buffer) => PoolFor(buffer.Length).Return(buffer);

    private static ArrayPool<byte> PoolFor(int length) =>
        length is > MaxPerThreadLength and <= MaxCommonLength ? Common : ArrayPool<byte>.Shared;
}
