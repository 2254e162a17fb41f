using System.Buffers;
using MgrPlatform.PluginSdk.Hosting.Frames;

namespace MgrPlatform.Modules.Runs.Runtimes.Rpc;

/// <summary>Cuts the bytes of a connection into lines and frames. One thread uses it.</summary>
internal sealed class MessageSplitter(int maxLength)
{
    // A long line arrives in many pieces, and each is scanned only once.
    private long _scanned;

    /// <summary>The length of the incomplete part of a stream that the buffer begins with, or else 0.</summary>
    public int AwaitedLength { get; private set; }

    /// <summary>Removes the next line or frame from the start of the buffer, unless it is incomplete or a line that is too long.</summary>
    /// <param name="content">The line without its end, or the frame without its header.</param>
    /// <param name="frame">Null for a line.</param>
    /// <exception cref="InvalidDataException">The header of a frame is invalid.</exception>
    public bool TryTake(ref ReadOnlySequence<byte> buffer, out ReadOnlySequence<byte> content, out FrameHeader? frame)
    {
        (content, frame, AwaitedLength) = (default, null, 0);
        Span<byte> start = stackalloc byte[(int)Math.Min(buffer.Length, FrameHeader.Bytes)];
        buffer.Slice(0, start.Length).CopyTo(start);
        if (start is [FrameHeader.Marker, ..])
        {
            frame = start.Length == FrameHeader.Bytes ? FrameHeader.Read(start, maxLength) : null;
            if (frame?.Length is not { } length || length > buffer.Length)
            {
                AwaitedLength = frame is { Kind: FrameKind.Part } part ? part.Length : 0;
                return false;
            }

            content = buffer.Slice(FrameHeader.Bytes, length - FrameHeader.Bytes);
            buffer = buffer.Slice(length);
            return true;
        }

        if (buffer.Slice(_scanned).PositionOf((byte)'\n') is not { } end || buffer.Slice(0, end).Length > maxLength)
        {
            _scanned = buffer.Length;
            return false;
        }

        content = buffer.Slice(0, end);
        buffer = buffer.Slice(buffer.GetPosition(1, end));
        _scanned = 0;
        return true;
    }
}
