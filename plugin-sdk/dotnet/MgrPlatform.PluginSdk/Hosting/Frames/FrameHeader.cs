using System.Buffers;
using System.Buffers.Binary;

namespace MgrPlatform.PluginSdk.Hosting.Frames;

/// <summary>The start of a frame (plugin-sdk/protocol/frames.md). The stream is 0 for a message that has its whole body.</summary>
internal readonly record struct FrameHeader(FrameKind Kind, uint Stream, int HeadLength, int DataLength)
{
    public const byte Marker = 0xFF;
    public const int Bytes = 14;

    /// <summary>The length of the whole frame.</summary>
    public int Length => Bytes + HeadLength + DataLength;

    /// <exception cref="InvalidDataException">No valid frame begins like this.</exception>
    public static FrameHeader Read(ReadOnlySpan<byte> bytes, int maxLength)
    {
        var (kind, stream) = ((FrameKind)bytes[1], BinaryPrimitives.ReadUInt32LittleEndian(bytes[2..]));
        var (head, data) = (BinaryPrimitives.ReadUInt32LittleEndian(bytes[6..]), BinaryPrimitives.ReadUInt32LittleEndian(bytes[10..]));
        var isValid = kind switch
        {
            FrameKind.Message => head > 0 && (stream == 0 || data == 0),
            FrameKind.Part => head == 0 && data is > 0 and <= BodyPipe.MaxPartBytes,
            FrameKind.End => head == 0 && data == 0,
            FrameKind.Abort or FrameKind.Credit or FrameKind.Cancel => head > 0 && data == 0,
            _ => false,
        };
        return isValid && (long)Bytes + head + data <= maxLength
            ? new FrameHeader(kind, stream, (int)head, (int)data)
            : throw new InvalidDataException($"a frame of kind {bytes[1]} cannot have a head of {head} bytes and {data} bytes of data");
    }

    /// <summary>A buffer whose first bytes are reserved for the header.</summary>
    public static LineBuffer Reserve(int contentLength)
    {
        var frame = new LineBuffer(Bytes + contentLength);
        frame.Advance(Bytes);
        return frame;
    }

    public static LineBuffer Create(FrameKind kind, uint stream, ReadOnlySpan<byte> head, ReadOnlySpan<byte> data = default)
    {
        var frame = Reserve(head.Length + data.Length);
        new FrameHeader(kind, stream, head.Length, data.Length).WriteTo(frame);
        frame.Write(head);
        frame.Write(data);
        return frame;
    }

    /// <param name="frame">From <see cref="Reserve"/>.</param>
    public void WriteTo(LineBuffer frame)
    {
        var bytes = frame.Written.Span;
        (bytes[0], bytes[1]) = (Marker, (byte)Kind);
        BinaryPrimitives.WriteUInt32LittleEndian(bytes[2..], Stream);
        BinaryPrimitives.WriteInt32LittleEndian(bytes[6..], HeadLength);
        BinaryPrimitives.WriteInt32LittleEndian(bytes[10..], DataLength);
    }
}
