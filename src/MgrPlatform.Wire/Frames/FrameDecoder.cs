using System.Buffers;
using System.Diagnostics.CodeAnalysis;
using MgrPlatform.Wire.Encoding;

namespace MgrPlatform.Wire.Frames;

/// <summary>
/// Turns received bytes into frames. Starts in crc mode; <see cref="UseCipher"/> switches to secure mode between two frames.
/// Up to <see cref="FrameLimits.AllocateAbove"/>, nothing is allocated for a frame before all its bytes are there.
/// </summary>
public sealed class FrameDecoder(FrameLimits limits)
{
    private FrameLimits _limits = limits;
    private FrameCipher? _cipher;
    private FramePreamble? _preamble;
    private byte[]? _inlineHead;
    private byte[]? _frame;
    private int _received;

    /// <summary>How many bytes the next call of <see cref="TryRead"/> must have to complete the preamble or the frame.</summary>
    public int Needed =>
        _preamble is not { } preamble ? (_cipher is null ? FramePreamble.Size : FrameLayout.SecurePreamble)
        : _cipher is null ? FrameLayout.CrcRest(preamble) - _received
        : FrameLayout.SecureRest(preamble) - _received;

    /// <summary>From the next frame on.</summary>
    public void UseLimits(FrameLimits limits) => _limits = limits;

    /// <summary>Applies from the next frame on. The caller still owns the cipher and must dispose of it.</summary>
    public void UseCipher(FrameCipher cipher) => _cipher = cipher;

    /// <summary>
    /// Consumes one frame from <paramref name="input"/>. Returns false if more bytes are needed; even then it may have consumed a part of
    /// the frame.
    /// </summary>
    /// <exception cref="WireFormatException">The frame is invalid, and the connection must be closed.</exception>
    public bool TryRead(ref ReadOnlySequence<byte> input, out Frame frame)
    {
        while (TryReadOne(ref input, out var read))
        {
            if (read is { } complete)
            {
                frame = complete;
                return true;
            }
        }

        frame = default;
        return false;
    }

    private bool TryReadOne(ref ReadOnlySequence<byte> input, out Frame? frame)
    {
        frame = null;
        if (_preamble is null && !TryReadPreamble(ref input))
        {
            return false;
        }

        var preamble = _preamble.GetValueOrDefault();
        var missing = Needed;
        if (input.Length < missing && preamble.TotalLength <= _limits.AllocateAbove)
        {
            return false;
        }

        // In secure mode, segment 0 arrives in two chunks. Leaving space for the first makes the segment contiguous.
        var start = _cipher is null ? 0 : FrameLayout.InlineHead;
        var length = start + _received + missing;
        var bytes = _frame ??= Allocate(length);
        var arrived = (int)Math.Min(input.Length, missing);
        input.Slice(0, arrived).CopyTo(bytes.AsSpan(start + _received));
        input = input.Slice(arrived);
        _received += arrived;
        if (arrived < missing)
        {
            return false;
        }

        frame = _cipher is null ? ReadPlain(preamble, bytes, length) : ReadSecure(_cipher, preamble, bytes, length);
        _preamble = null;
        _frame = null;
        _received = 0;
        return true;
    }

    private static byte[] Allocate(int length)
    {
        try
        {
            return FrameMemory.Take(length);
        }
        catch (OutOfMemoryException error)
        {
            throw new WireFormatException($"not enough memory for a frame of {length} bytes", 0, error) { IsOversized = true };
        }
    }

    private bool TryReadPreamble(ref ReadOnlySequence<byte> input)
    {
        var length = Needed;
        if (input.Length < length)
        {
            return false;
        }

        Span<byte> bytes = stackalloc byte[length];
        input.Slice(0, length).CopyTo(bytes);
        input = input.Slice(length);
        if (_cipher is not null)
        {
            if (!_cipher.TryDecrypt(bytes))
            {
                ThrowTampered(0);
            }

            _inlineHead ??= new byte[FrameLayout.InlineHead];
            bytes.Slice(FramePreamble.Size, FrameLayout.InlineHead).CopyTo(_inlineHead);
        }

        _preamble = FramePreamble.Decode(bytes[..FramePreamble.Size], _limits);
        return true;
    }

    private static Frame? ReadPlain(in FramePreamble preamble, byte[] bytes, int length)
    {
        var reader = new WireReader(bytes.AsSpan(0, length));
        var head = bytes.AsMemory(0, preamble[0]);
        reader.Skip(preamble[0]);
        if (head.Length > 0)
        {
            CheckSegment(0, head.Span, reader.ReadUInt32());
        }

        var front = Take(ref reader, bytes, preamble[1]);
        var middle = Take(ref reader, bytes, preamble[2]);
        var data = Take(ref reader, bytes, preamble[3]);
        if (preamble.SegmentCount > 1 && !ReadEpilogue(ref reader, preamble, front.Span, middle.Span, data.Span))
        {
            return null;
        }

        return new Frame(preamble.Tag, head, front, middle, data);
    }

    /// <summary>Returns false if the sender aborted the frame. Such a frame is ignored, and its checksums are not verified.</summary>
    private static bool ReadEpilogue(
        ref WireReader reader, in FramePreamble preamble, ReadOnlySpan<byte> front, ReadOnlySpan<byte> middle, ReadOnlySpan<byte> data)
    {
        if (!ReadLateStatus(reader.ReadByte(), reader.Position))
        {
            return false;
        }

        CheckSegment(1, front, reader.ReadUInt32());
        if (preamble.SegmentCount > 2)
        {
            CheckSegment(2, middle, reader.ReadUInt32());
        }

        if (preamble.SegmentCount > 3)
        {
            CheckSegment(3, data, reader.ReadUInt32());
        }

        return true;
    }

    private Frame? ReadSecure(FrameCipher cipher, in FramePreamble preamble, byte[] bytes, int length)
    {
        _inlineHead.AsSpan().CopyTo(bytes);
        var reader = new WireReader(bytes.AsSpan(0, length));
        reader.Skip(FrameLayout.InlineHead);
        Decrypt(cipher, bytes, ref reader, FrameLayout.SecureHeadRest(preamble));
        var tail = reader.Position;
        Decrypt(cipher, bytes, ref reader, FrameLayout.SecureTail(preamble));
        var head = bytes.AsMemory(0, preamble[0]);
        if (preamble.SegmentCount == 1)
        {
            return new Frame(preamble.Tag, head);
        }

        var middle = tail + FrameLayout.Pad(preamble[1]);
        var data = middle + FrameLayout.Pad(preamble[2]);
        var epilogue = data + FrameLayout.Pad(preamble[3]);
        return ReadLateStatus(bytes[epilogue], epilogue)
            ? new Frame(
                preamble.Tag,
                head,
                bytes.AsMemory(tail, preamble[1]),
                bytes.AsMemory(middle, preamble[2]),
                bytes.AsMemory(data, preamble[3]))
            : null;
    }

    private static void Decrypt(FrameCipher cipher, byte[] bytes, ref WireReader reader, int length)
    {
        if (length > 0)
        {
            var start = reader.Position;
            reader.Skip(length);
            if (!cipher.TryDecrypt(bytes.AsSpan(start, length)))
            {
                ThrowTampered(start);
            }
        }
    }

    private static ReadOnlyMemory<byte> Take(ref WireReader reader, byte[] bytes, int length)
    {
        var taken = bytes.AsMemory(reader.Position, length);
        reader.Skip(length);
        return taken;
    }

    private static bool ReadLateStatus(byte status, int position) =>
        FrameLayout.IsComplete(status)
        ?? throw new WireFormatException($"a frame ends with the unknown status {status}", position);

    private static void CheckSegment(int index, ReadOnlySpan<byte> segment, uint crc)
    {
        if (crc != Crc32C.Append(Crc32C.SegmentSeed, segment))
        {
            throw new WireFormatException($"the checksum of segment {index} of a frame is wrong", 0);
        }
    }

    [DoesNotReturn]
    private static void ThrowTampered(int position) =>
        throw new WireFormatException("cannot decrypt a frame: it was modified in transit, or the keys differ", position);
}
