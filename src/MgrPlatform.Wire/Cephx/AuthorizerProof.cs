using MgrPlatform.Wire.Encoding;

namespace MgrPlatform.Wire.Cephx;

/// <summary>That the sender of an authorizer has the session key, and (second time) that it does so now.</summary>
/// <param name="Reply">The service's challenge plus one; null before it has sent one.</param>
public sealed record AuthorizerProof(ulong Nonce, ulong? Reply) : IWireType<AuthorizerProof>
{
    private const byte Version = 2;

    public static AuthorizerProof Decode(ref WireReader reader)
    {
        var version = reader.ReadByte();
        var nonce = reader.ReadUInt64();
        if (version < 2)
        {
            return new AuthorizerProof(nonce, null);
        }

        var hasReply = reader.ReadBool();
        var reply = reader.ReadUInt64();
        return new AuthorizerProof(nonce, hasReply ? reply : null);
    }

    public void Encode(WireWriter writer)
    {
        writer.WriteByte(Version);
        writer.WriteUInt64(Nonce);
        writer.WriteBool(Reply is not null);
        writer.WriteUInt64(Reply ?? 0);
    }
}
