using System.Buffers;
using System.Runtime.InteropServices;
using MgrPlatform.Wire.Frames;

namespace MgrPlatform.Wire.Tests.Frames;

public sealed class FrameMemoryTests
{
    private static readonly byte[] Key = [.. Enumerable.Range(0, 16).Select(static i => (byte)i)];

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Returned_memory_is_reused_for_the_next_frame(bool secure)
    {
        var fronts = Read(secure, returnEach: true, 5000, 6000);

        Assert.Same(ArrayOf(fronts[0]), ArrayOf(fronts[1]));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_frame_that_is_not_returned_keeps_its_contents(bool secure)
    {
        var fronts = Read(secure, returnEach: false, 5000, 6000, 7000);

        for (var i = 0; i < fronts.Count; i++)
        {
            Assert.Equal(5000 + (1000 * i), fronts[i].Length);
            Assert.False(fronts[i].Span.ContainsAnyExcept((byte)(i + 1)));
        }
    }

    [Theory]
    [InlineData(512, false)]
    [InlineData(1024, true)]
    [InlineData(5000, false)]
    [InlineData(256 * 1024, true)]
    [InlineData(512 * 1024, false)]
    public void Only_buffers_of_a_pooled_size_return_to_the_pool(int length, bool isPooled)
    {
        var memory = new byte[length];

        FrameMemory.Return(memory);

        // The pool hands a thread the array that this thread returned last.
        Assert.Equal(isPooled, ReferenceEquals(memory, ArrayPool<byte>.Shared.Rent(length)));
    }

    private static List<ReadOnlyMemory<byte>> Read(bool secure, bool returnEach, params int[] lengths)
    {
        using var writeCipher = new FrameCipher(Key, new byte[12]);
        using var readCipher = new FrameCipher(Key, new byte[12]);
        var (encoder, decoder) = (new FrameEncoder(), new FrameDecoder(FrameLimits.Session));
        if (secure)
        {
            encoder.UseCipher(writeCipher);
            decoder.UseCipher(readCipher);
        }

        var output = new ArrayBufferWriter<byte>();
        foreach (var (index, length) in lengths.Index())
        {
            var front = new byte[length];
            Array.Fill(front, (byte)(index + 1));
            encoder.Write(output, new Frame(FrameTag.Message, new byte[41], front));
        }

        var input = new ReadOnlySequence<byte>(output.WrittenMemory);
        List<ReadOnlyMemory<byte>> fronts = [];
        while (decoder.TryRead(ref input, out var frame))
        {
            fronts.Add(frame.Front);
            if (returnEach)
            {
                FrameMemory.Return(frame.Front);
            }
        }

        return fronts;
    }

    private static byte[]? ArrayOf(ReadOnlyMemory<byte> memory) => MemoryMarshal.TryGetArray(memory, out var part) ? part.Array : null;
}
