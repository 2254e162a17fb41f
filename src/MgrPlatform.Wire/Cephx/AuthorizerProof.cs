using MgrPlatform.Wire.Encoding;

namespace MgrPlatform.Wire.Cephx;

/// <summary>
/// Proves that the sender of an authorizer has the session key. The second authorizer of a handshake also responds to the service's
/// challenge, which rules out a replay.
/// </summary>
/// <param name="Reply">The service's challenge plus one, or null if no challenge has been received.</param>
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
