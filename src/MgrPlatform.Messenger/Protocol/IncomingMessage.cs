using MgrPlatform.Wire.Frames;
using MgrPlatform.Wire.Handshake;
using MgrPlatform.Wire.Messages;

namespace MgrPlatform.Messenger.Protocol;

/// <summary>A received message that has not been decoded. Messages are delivered once, in the order in which they were sent.</summary>
public sealed record IncomingMessage(
    MessageHeader Header, ReadOnlyMemory<byte> Front, ReadOnlyMemory<byte> Middle, ReadOnlyMemory<byte> Data)
{
    /// <summary>Decodes the message. An unsupported type yields an <see cref="UnknownMessage"/>.</summary>
    /// <exception cref="Wire.Encoding.WireFormatException">
    /// The message is malformed. A handler should let this propagate, which closes the connection.
    /// </exception>
    public Message Decode() => MessageCodec.Decode(Header, Front, Middle, Data);

    /// <summary>
    /// Returns the message's buffer to the pool, which saves allocations for frequent messages. Afterwards, neither this message
    /// nor any memory that a decoded message shares with it may be used: <see cref="Message.Data"/> and all segments of an
    /// <see cref="UnknownMessage"/>.
    /// </summary>
    public void Recycle() => FrameMemory.Return(Front);
}
