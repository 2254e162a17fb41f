using System.Buffers;

namespace MgrPlatform.PluginSdk.Hosting.Frames;

/// <summary>
/// Holds a message until it is sent. Its memory comes from the pool, because a new array for each large message costs more than sending it.
/// The host uses this class too.
/// </summary>
internal sealed class LineBuffer(int capacity) : IBufferWriter<byte>, IDisposable
{
    /// <summary>The pool keeps an array of each size for every thread, which is too much memory for rare, larger messages.</summary>
    public const int MaxPooledBytes = 4 * 1024 * 1024;

    private byte[] _bytes = Rent(capacity);

    public int Length { get; private set; }

    public Memory<byte> Written => _bytes.AsMemory(0, Length);

    public void Advance(int count) => Length += count;

    public Memory<byte> GetMemory(int sizeHint = 0)
    {
        var needed = checked(Length + Math.Max(sizeHint, 1));
        if (needed > _bytes.Length)
        {
            var larger = Rent((int)Math.Max(needed, Math.Min(2L * _bytes.Length, Array.MaxLength)));
            Written.CopyTo(larger);
            Return(_bytes);
            _bytes = larger;
        }

        return _bytes.AsMemory(Length);
    }

    public Span<byte> GetSpan(int sizeHint = 0) => GetMemory(sizeHint).Span;

    public void Dispose()
    {
        Return(_bytes);
        (_bytes, Length) = ([], 0);
    }

    private static byte[] Rent(int length) =>
        length <= MaxPooledBytes ? ArrayPool<byte>.Shared.Rent(length) : GC.AllocateUninitializedArray<byte>(length);

    private static void Return(byte[] bytes)
    {
        if (bytes.Length <= MaxPooledBytes)
        {
            ArrayPool<byte>.Shared.Return(bytes);
        }
    }
}
