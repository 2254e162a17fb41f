using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Frames;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Wire.Handshake;

/// <summary>The reply to a <see cref="Keepalive2"/>, which echoes its timestamp.</summary>
public sealed record Keepalive2Ack(UTime Stamp) : IFramePayload<Keepalive2Ack>
{
    public static FrameTag Tag => FrameTag.Keepalive2Ack;

    public static int MinimumSize => 8;

    public static Keepalive2Ack Decode(ref WireReader reader) => new(reader.Read<UTime>());

    public void Encode(WireWriter writer) => writer.Write(Stamp);
}
