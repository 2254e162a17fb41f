using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Maps.Pg;

namespace MgrPlatform.Manager.Pg.Digest;

/// <summary>
/// Validates a digest before it is sent, because a malformed one aborts every monitor of the quorum. The bytes are decoded by <see
/// cref="PgMapDigestProbe"/>, which shares no code with the encoder, and again by the codec. A digest that does not round-trip is never
/// sent.
/// </summary>
public static class DigestGuard
{
    /// <summary>The digest's bytes, or why they must not be sent.</summary>
    public static bool TryEncode(PgMapDigest digest, Features features, out ReadOnlyMemory<byte> bytes, out string problem)
    {
        var encoded = WireWriter.Encode(digest, features);
        problem = PgMapDigestProbe.Check(encoded, digest) is { Length: > 0 } found ? found : Reread(encoded, features);
        bytes = problem.Length == 0 ? encoded : ReadOnlyMemory<byte>.Empty;
        return problem.Length == 0;
    }

    private static string Reread(byte[] encoded, Features features)
    {
        try
        {
            var reader = new WireReader(encoded);
            var again = reader.Read<PgMapDigest>();
            if (!reader.AtEnd)
            {
                return $"{reader.Remaining} bytes follow the digest";
            }

            return WireWriter.Encode(again, features).AsSpan().SequenceEqual(encoded)
                ? ""
                : "the decoded digest differs from the encoded one";
        }
        catch (WireFormatException refused)
        {
            return refused.Message;
        }
    }
}
