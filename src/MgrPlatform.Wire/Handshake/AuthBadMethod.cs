using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Frames;

namespace MgrPlatform.Wire.Handshake;

/// <summary>
/// The server's rejection of authentication, with the methods and modes that it accepts. The client may try again on the same
/// connection.
/// </summary>
/// <param name="Result">
/// A negative errno: -95 (EOPNOTSUPP) for an unacceptable method or mode, or -13 (EACCES) for a wrong key or a disallowed key type.
/// </param>
public sealed record AuthBadMethod(AuthMethod Method, int Result, IReadOnlyList<uint> AllowedMethods, IReadOnlyList<uint> AllowedModes)
    : IFramePayload<AuthBadMethod>
{
    public static FrameTag Tag => FrameTag.AuthBadMethod;

    public static AuthBadMethod Decode(ref WireReader reader)
    {
        var method = (AuthMethod)reader.ReadUInt32();
        var result = reader.ReadInt32();
        var allowedMethods = reader.ReadList(Codecs.UInt32);
        var allowedModes = reader.ReadList(Codecs.UInt32);
        return new AuthBadMethod(method, result, allowedMethods, allowedModes);
    }

    public void Encode(WireWriter writer)
    {
        writer.WriteUInt32((uint)Method);
        writer.WriteInt32(Result);
        writer.WriteList(AllowedMethods, Codecs.UInt32);
        writer.WriteList(AllowedModes, Codecs.UInt32);
    }
}
