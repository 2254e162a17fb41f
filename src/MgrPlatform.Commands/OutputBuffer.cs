using System.Buffers;
using System.Runtime.InteropServices;
using MgrPlatform.Wire.Frames;

namespace MgrPlatform.Commands;

/// <summary>
/// Collects output of unknown length. The first megabytes use pooled memory. More goes to native blocks, each of which is freed as soon
/// as it is copied into the result, so output of any size is in memory about once.
/// </summary>
internal sealed class OutputBuffer(int limit) : IBufferWriter<byte>, IDisposable
{
    /// <summary>Leaves room in a frame for the status text of a reply.</summary>
    public static readonly int MaxOutputLength = FrameLimits.Replies.Frame - (1024 * 1024);

    private const int FirstSize = 4096;
    private const int MaxPooledSize = 8 * 1024 * 1024;

    // From this size on, glibc always maps a block separately and so returns it to the system when it is freed.
    private const int BlockSize = 32 * 1024 * 1024;

    private readonly List<nint> _blocks = [];
    private byte[] _bytes = ArrayPool<byte>.Shared.Rent(FirstSize);
    private int _used;
    private int _spilled;

    public void Advance(int count) => _used += count;

    public Memory<byte> GetMemory(int sizeHint = 0)
    {
        var wanted = Math.Max(sizeHint, 1);
        if ((long)_spilled + _used + wanted > limit)
        {
            throw new CommandException(
                Errno.TooLong, $"the output is larger than the limit of {limit >> 20} MiB; request less, or use a more compact format");
        }

        if (_used + wanted > Math.Max(_bytes.Length, MaxPooledSize))
        {
            Spill();
        }

        if (_used + wanted > _bytes.Length)
        {
            var larger = ArrayPool<byte>.Shared.Rent(Math.Max(_used + wanted, 2 * _bytes.Length));
            _bytes.AsSpan(0, _used).CopyTo(larger);
            ArrayPool<byte>.Shared.Return(_bytes);
            _bytes = larger;
        }

        return _bytes.AsMemory(_used);
    }

    public Span<byte> GetSpan(int sizeHint = 0) => GetMemory(sizeHint).Span;

    /// <summary>May be called once.</summary>
    public byte[] ToArray()
    {
        var result = GC.AllocateUninitializedArray<byte>(_spilled + _used);
        for (var index = 0; index < _blocks.Count; index++)
        {
            var offset = index * BlockSize;
            Marshal.Copy(_blocks[index], result, offset, Math.Min(BlockSize, _spilled - offset));
            Marshal.FreeHGlobal(_blocks[index]);
            _blocks[index] = 0;
        }

        _bytes.AsSpan(0, _used).CopyTo(result.AsSpan(_spilled));
        return result;
    }

    public void Dispose()
    {
        _blocks.ForEach(Marshal.FreeHGlobal);
        _blocks.Clear();
        ArrayPool<byte>.Shared.Return(_bytes);
    }

    private void Spill()
    {
        for (var copied = 0; copied < _used;)
        {
            var offset = _spilled % BlockSize;
            if (offset == 0)
            {
                _blocks.Add(Marshal.AllocHGlobal(BlockSize));
            }

            var count = Math.Min(_used - copied, BlockSize - offset);
            Marshal.Copy(_bytes, copied, _blocks[^1] + offset, count);
            copied += count;
            _spilled += count;
        }

        _used = 0;
    }
}
