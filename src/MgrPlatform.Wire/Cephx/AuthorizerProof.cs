using MgrPlatform.Wire.Encoding;

namespace MgrPlatform.Wire.Cephx;

/// <summary>
/// Proves that the sender of an authorizer has the session key. The second authorizer of a handshake also responds to the service's
/// challenge, which rules out a replay.
/// </summary>
/// <param name="ChallengeResponse">The service's challenge plus one, or null if no challenge has been received.</param>
public sealed record AuthorizerProof(ulong Nonce, ulong? ChallengeResponse) : IWireType<AuthorizerProof>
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

        var hasResponse = reader.ReadBool();
        var response = reader.ReadUInt64();
        return new AuthorizerProof(nonce, hasResponse ? response : null);
    }

    public void Encode(WireWriter writer)
    {
        writer.WriteByte(Version);
        writer.WriteUInt64(Nonce);
        writer.WriteBool(ChallengeResponse is not null);
        writer.WriteUInt64(ChallengeResponse ?? 0);
    }
}
