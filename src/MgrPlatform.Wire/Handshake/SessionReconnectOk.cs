using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Frames;

namespace MgrPlatform.Wire.Handshake;

/// <summary>
/// The server resumes the session. The number is that of the last message that it received; the client resends all later ones.
/// </summary>
public sealed record SessionReconnectOk(ulong MessageSequence) : IFramePayload<SessionReconnectOk>
{
    public static FrameTag Tag => FrameTag.SessionReconnectOk;

    public static int MinimumSize => 8;

    public static SessionReconnectOk Decode(ref WireReader reader) => new(reader.ReadUInt64());

    public void Encode(WireWriter writer) => writer.WriteUInt64(MessageSequence);
}
