using System.Buffers;
using System.Text;
using MgrPlatform.Commands;
using MgrPlatform.Linux;
using MgrPlatform.Messenger.Protocol;

namespace MgrPlatform.Manager.Commands;

/// <summary>Builds the output of a built-in command so that it is in memory once, and only until its client has read it.</summary>
internal static class ReplyOutput
{
    private const int MinSingleUseLength = 1024 * 1024;

    /// <summary>The result must not be cached, because sending it may consume it.</summary>
    public static Memory<byte> Collect(Action<IBufferWriter<byte>> write)
    {
        using var buffer = new OutputBuffer(OutputBuffer.MaxOutputLength);
        write(buffer);
        if (buffer.Length < MinSingleUseLength)
        {
            return buffer.ToArray();
        }

        var data = new SingleUseData(buffer.Length, MemoryPages.Discard);
        buffer.MoveTo(data.GetSpan());
        return data.Memory;
    }

    /// <summary>Memory for output whose length is known, which saves the copy in <see cref="Collect"/>. It may be uninitialized.</summary>
    public static Memory<byte> Allocate(long length)
    {
        OutputBuffer.CheckLength(length, OutputBuffer.MaxOutputLength);
        if (length < MinSingleUseLength)
        {
            return new byte[length];
        }

        var data = new SingleUseData((int)length, MemoryPages.Discard);
        MemoryPages.Populate(data.GetSpan());
        return data.Memory;
    }

    public static void WriteText(this IBufferWriter<byte> output, string text) => Encoding.UTF8.GetBytes(text, output);
}
