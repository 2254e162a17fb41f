using MgrPlatform.Wire.Encoding;

namespace MgrPlatform.Wire.Messages;

/// <summary>The static members that <see cref="MessageCodec"/> needs to decode a message type.</summary>
public interface IMessage<TSelf>
    where TSelf : Message, IMessage<TSelf>
{
    static abstract MessageKind KindOf { get; }

    /// <summary>
    /// Decodes the front segment, whose encoding <paramref name="version"/> comes from the message header. Trailing bytes are
    /// ignored, because newer peers append fields.
    /// </summary>
    static abstract TSelf Decode(ref WireReader front, ushort version);
}
