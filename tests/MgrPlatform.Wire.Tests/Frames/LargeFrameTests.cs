using System.Buffers;
using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Frames;

namespace MgrPlatform.Wire.Tests.Frames;

public sealed class LargeFrameTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_large_reply_is_consumed_as_it_arrives_and_allocated_once(bool isSecure)
    {
        const int Piece = 100_003;
        var data = new byte[FrameLimits.Replies.AllocateAbove + 1];
        new Random(1).NextBytes(data);
        var (encoder, decoder) = (new FrameEncoder(), new FrameDecoder(FrameLimits.Replies));
        using var writing = new FrameCipher(new byte[FrameCipher.KeySize], new byte[FrameCipher.NonceSize]);
        using var reading = new FrameCipher(new byte[FrameCipher.KeySize], new byte[FrameCipher.NonceSize]);
        if (isSecure)
        {
            encoder.UseCipher(writing);
            decoder.UseCipher(reading);
        }

        var output = new ArrayBufferWriter<byte>();
        encoder.Write(output, new Frame(FrameTag.Message, new byte[41], new byte[8], default, data));
        encoder.Write(output, new Frame(FrameTag.Ack, new byte[8]));
        List<Frame> frames = [];
        var before = GC.GetAllocatedBytesForCurrentThread();

        for (var at = 0; at < output.WrittenCount; at += Piece)
        {
            var input = new ReadOnlySequence<byte>(output.WrittenMemory.Slice(at, Math.Min(Piece, output.WrittenCount - at)));
            while (decoder.TryRead(ref input, out var frame))
            {
                frames.Add(frame);
            }

            Assert.True(input.IsEmpty);
        }

        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, data.Length, data.Length + (data.Length / 10));
        Assert.Equal([FrameTag.Message, FrameTag.Ack], frames.Select(static frame => frame.Tag));
        Assert.True(frames[0].Data.Span.SequenceEqual(data));
    }

    [Fact]
    public void A_frame_over_the_limit_is_reported_as_oversized()
    {
        var output = new ArrayBufferWriter<byte>();
        new FrameEncoder().Write(output, new Frame(FrameTag.Message, new byte[41], new byte[100]));
        var input = new ReadOnlySequence<byte>(output.WrittenMemory);

        var error = Assert.Throws<WireFormatException>(() => new FrameDecoder(new FrameLimits(100)).TryRead(ref input, out _));

        Assert.True(error.IsOversized);
    }
}
