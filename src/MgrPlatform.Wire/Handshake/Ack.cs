using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Frames;

namespace MgrPlatform.Wire.Handshake;

/// <summary>Acknowledges all messages up to this sequence number, so that their sender can release them.</summary>
public sealed record Ack(ulong Sequence) : IFramePayload<Ack>
{
    public static FrameTag Tag => FrameTag.Ack;

    public static int MinimumSize => 8;

    public static Ack Decode(ref WireReader reader) => new(reader.ReadUInt64());

    public void Encode(WireWriter writer) => writer.WriteUInt64(Sequence);
}
