using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Frames;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Wire.Handshake;

/// <summary>A client opens a new session.</summary>
/// <param name="Target">The server's address, including its nonce. A server with a different nonce closes the connection.</param>
/// <param name="GlobalId">
/// An unauthenticated entity number: OSDs send their ID and monitors their rank. The client's identity comes from cephx.
/// </param>
/// <param name="GlobalSequence">Increases with every connection attempt of the client's process.</param>
/// <param name="Cookie">Identifies the client's side of the session. Zero if the session is lossy.</param>
public sealed record ClientIdent(
    EntityAddressVector Addresses,
    EntityAddress Target,
    long GlobalId,
    ulong GlobalSequence,
    Features Supported,
    Features Required,
    IdentFlags Flags,
    ulong Cookie) : IFramePayload<ClientIdent>
{
    public static FrameTag Tag => FrameTag.ClientIdent;

    public static ClientIdent Decode(ref WireReader reader)
    {
        var addresses = reader.Read<EntityAddressVector>();
        var target = reader.Read<EntityAddress>();
        var globalId = reader.ReadInt64();
        var globalSequence = reader.ReadUInt64();
        var supported = (Features)reader.ReadUInt64();
        var required = (Features)reader.ReadUInt64();
        var flags = (IdentFlags)reader.ReadUInt64();
        var cookie = reader.ReadUInt64();
        return new ClientIdent(addresses, target, globalId, globalSequence, supported, required, flags, cookie);
    }

    public void Encode(WireWriter writer)
    {
        writer.Write(Addresses);
        writer.Write(Target);
        writer.WriteInt64(GlobalId);
        writer.WriteUInt64(GlobalSequence);
        writer.WriteUInt64((ulong)Supported);
        writer.WriteUInt64((ulong)Required);
        writer.WriteUInt64((ulong)Flags);
        writer.WriteUInt64(Cookie);
    }
}
