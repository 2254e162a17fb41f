using System.Buffers;
using MgrPlatform.Linux;
using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Frames;

namespace MgrPlatform.Commands;

/// <summary>
/// Collects output of unknown length. The first megabyte uses pooled memory. More goes to native blocks, each of which is released as
/// soon as it is copied into the result, so output of any size is in memory about once.
/// </summary>
public sealed class OutputBuffer(int limit) : IBufferWriter<byte>, IDisposable
{
    /// <summary>Leaves room in a frame for the status text of a reply.</summary>
    public static readonly int MaxOutputLength = FrameLimits.Replies.Frame - (1024 * 1024);

    private const int FirstSize = 4096;
    private const int MaxPooledSize = 1024 * 1024;
    private const int BlockSize = 2 * 1024 * 1024;

    private readonly List<NativeBlock> _blocks = [];
    private byte[] _bytes = BufferPool.Rent(FirstSize);
    private int _used;
    private int _spilled;

    public int Length => _spilled + _used;

    /// <summary>Returns an array of exactly the output's size.</summary>
    /// <exception cref="CommandException">The output is too large for one message.</exception>
    public static byte[] Collect(Action<IBufferWriter<byte>> write)
    {
        using var buffer = new OutputBuffer(MaxOutputLength);
        write(buffer);
        return buffer.ToArray();
    }

    /// <exception cref="CommandException">The length exceeds the limit.</exception>
    public static void CheckLength(long length, int maxLength)
    {
        if (length > maxLength)
        {
            throw new CommandException(
                Errno.TooLong, $"the output is larger than the limit of {maxLength >> 20} MiB; request less, or use a more compact format");
        }
    }

    public void Advance(int count) => _used += count;

    public Memory<byte> GetMemory(int sizeHint = 0)
    {
        var wanted = Math.Max(sizeHint, 1);
        CheckLength((long)_spilled + _used + wanted, limit);
        if (_used + wanted > Math.Max(_bytes.Length, MaxPooledSize))
        {
            Spill();
        }

        if (_used + wanted > _bytes.Length)
        {
            var larger = BufferPool.Rent(Math.Max(_used + wanted, 2 * _bytes.Length));
            _bytes.AsSpan(0, _used).CopyTo(larger);
            BufferPool.Return(_bytes);
            _bytes = larger;
        }

        return _bytes.AsMemory(_used);
    }

    public Span<byte> GetSpan(int sizeHint = 0) => GetMemory(sizeHint).Span;

    /// <summary>May be called once.</summary>
    public byte[] ToArray()
    {
        var result = GC.AllocateUninitializedArray<byte>(Length);
        MoveTo(result);
        return result;
    }

    /// <summary>May be called once.</summary>
    public void MoveTo(Span<byte> destination)
    {
        for (var index = 0; index < _blocks.Count; index++)
        {
            var block = UsedPartOf(index);
            var target = destination.Slice(index * BlockSize, block.Length);
            MemoryPages.Populate(target);
            block.CopyTo(target);
            MemoryPages.Discard(block);
        }

        _bytes.AsSpan(0, _used).CopyTo(destination[_spilled..]);
    }

    public void CopyTo(Stream destination)
    {
        for (var index = 0; index < _blocks.Count; index++)
        {
            destination.Write(UsedPartOf(index));
        }

        destination.Write(_bytes, 0, _used);
    }

    public void Dispose()
    {
        foreach (var block in _blocks)
        {
            block.Free();
        }

        _blocks.Clear();
        BufferPool.Return(_bytes);
    }

    private Span<byte> UsedPartOf(int block) => _blocks[block].Span[..Math.Min(BlockSize, _spilled - (block * BlockSize))];

    private void Spill()
    {
        for (var copied = 0; copied < _used;)
        {
            var offset = _spilled % BlockSize;
            if (offset == 0)
            {
                _blocks.Add(NativeBlock.Allocate(BlockSize));
            }

            var count = Math.Min(_used - copied, BlockSize - offset);
            var target = _blocks[^1].Span.Slice(offset, count);
            MemoryPages.Populate(target);
            _bytes.AsSpan(copied, count).CopyTo(target);
            copied += count;
            _spilled += count;
        }

        _used = 0;
    }
}
