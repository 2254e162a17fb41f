using System.Buffers;
using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Frames;
using MgrPlatform.Wire.Handshake;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Wire.Legacy;

/// <summary>
/// A message in msgr v1: a tag, a header, three segments and a footer with their checksums. Messages to and from a monitor are not
/// signed.
/// </summary>
public sealed record LegacyMessage(MessageHeader Header, ReadOnlyMemory<byte> Front, ReadOnlyMemory<byte> Middle, ReadOnlyMemory<byte> Data)
{
    private const int HeaderSize = 53;
    private const int FooterSize = 21;
    private const byte Complete = 1;
    private const byte NoDataChecksum = 2;

    /// <returns>The message, or null if more bytes are needed, in which case no input is consumed.</returns>
    public static LegacyMessage? Read(ref ReadOnlySequence<byte> input, FrameLimits limits)
    {
        if (input.Length <= HeaderSize)
        {
            return null;
        }

        var head = input.Slice(1, HeaderSize).ToArray();
        var reader = new WireReader(head);
        var header = new MessageHeader(
            reader.ReadUInt64(), reader.ReadUInt64(), reader.ReadUInt16(), reader.ReadUInt16(), reader.ReadUInt16(), 0, 0);
        long front = reader.ReadUInt32(); // A long, so that the sum of the lengths cannot overflow.
        var middle = reader.ReadUInt32();
        var data = reader.ReadUInt32();
        reader.Skip(11); // The data offset and the unauthenticated sender name.
        header = header with { OldestReader = reader.ReadUInt16() };
        reader.Skip(2);
        var length = front + middle + data;
        if (reader.ReadUInt32() != Checksum(head.AsSpan(..^4)) || length > limits.Frame)
        {
            throw new WireFormatException($"corrupt message header, or a message longer than {limits.Frame} bytes", 0);
        }

        if (input.Length < 1 + HeaderSize + length + FooterSize)
        {
            return null;
        }

        var body = input.Slice(1 + HeaderSize, length + FooterSize).ToArray().AsMemory();
        input = input.Slice(1 + HeaderSize + body.Length);
        var message = new LegacyMessage(
            header, body[..(int)front], body.Slice((int)front, (int)middle), body[(int)(front + middle)..^FooterSize]);
        var footer = new WireReader(body.Span[^FooterSize..]);
        var flags = body.Span[^1];
        return (flags & Complete) != 0
            && footer.ReadUInt32() == Checksum(message.Front.Span) && footer.ReadUInt32() == Checksum(message.Middle.Span)
            && ((flags & NoDataChecksum) != 0 || footer.ReadUInt32() == Checksum(message.Data.Span))
                ? message
                : throw new WireFormatException("corrupt or aborted message", 0);
    }

    public void Write(IBufferWriter<byte> output, EntityInstance sender)
    {
        ReadOnlySpan<ReadOnlyMemory<byte>> segments = [Front, Middle, Data];
        var writer = new WireWriter();
        writer.WriteByte((byte)LegacyTag.Message);
        writer.WriteUInt64(Header.Sequence);
        writer.WriteUInt64(Header.TransactionId);
        writer.WriteUInt16(Header.Type);
        writer.WriteUInt16(Header.Priority);
        writer.WriteUInt16(Header.Version);
        foreach (var segment in segments)
        {
            writer.WriteUInt32((uint)segment.Length);
        }

        writer.WriteUInt16(0);
        writer.Write(sender);
        writer.WriteUInt16(Header.OldestReader);
        writer.WriteUInt16(0);
        writer.WriteUInt32(Checksum(writer.Written[1..]));
        output.Write(writer.Written);

        writer.Clear();
        foreach (var segment in segments)
        {
            output.Write(segment.Span);
            writer.WriteUInt32(Checksum(segment.Span));
        }

        writer.WriteUInt64(0);
        writer.WriteByte(Complete);
        output.Write(writer.Written);
    }

    private static uint Checksum(ReadOnlySpan<byte> bytes) => Crc32C.Append(0, bytes);
}
