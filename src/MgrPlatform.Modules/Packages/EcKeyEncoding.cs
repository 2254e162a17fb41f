using System.Formats.Asn1;
using System.Numerics;
using System.Security.Cryptography;

namespace MgrPlatform.Modules.Packages;

/// <summary>
/// An EC key in the encoding in which OpenSSL wrote it. .NET cannot import a compressed point, and it re-encodes explicit curve parameters,
/// which would change the key's fingerprint.
/// </summary>
/// <param name="Curve">The DER of the curve's name or of its explicit parameters.</param>
/// <param name="Point">The public point; null in a private key that omits it.</param>
/// <param name="Secret">Null in a public key.</param>
internal sealed record EcKeyEncoding(ReadOnlyMemory<byte> Curve, byte[]? Point, byte[]? Secret)
{
    private const string EcPublicKey = "1.2.840.10045.2.1";

    private static readonly Asn1Tag CurveTag = new(TagClass.ContextSpecific, 0, isConstructed: true);
    private static readonly Asn1Tag PointTag = new(TagClass.ContextSpecific, 1, isConstructed: true);

    /// <summary>Reads a SubjectPublicKeyInfo (RFC 5480).</summary>
    public static EcKeyEncoding ReadPublic(byte[] der)
    {
        var info = Sequence(der);
        return new EcKeyEncoding(ReadAlgorithm(info), info.ReadBitString(out _), null);
    }

    /// <summary>Reads a PrivateKeyInfo (RFC 5208).</summary>
    public static EcKeyEncoding ReadPkcs8(byte[] der)
    {
        var info = Sequence(der);
        info.ReadInteger();
        var curve = ReadAlgorithm(info);
        return ReadPrivate(info.ReadOctetString()) with { Curve = curve };
    }

    /// <summary>Reads an ECPrivateKey (RFC 5915).</summary>
    public static EcKeyEncoding ReadPrivate(byte[] der)
    {
        var key = Sequence(der);
        key.ReadInteger();
        var secret = key.ReadOctetString();
        var curve = key.HasData && key.PeekTag() == CurveTag ? key.ReadSequence(CurveTag).ReadEncodedValue() : default;
        var point = key.HasData ? key.ReadSequence(PointTag).ReadBitString(out _) : null;
        return new EcKeyEncoding(curve, point, secret);
    }

    public byte[] ToSubjectPublicKeyInfo()
    {
        var writer = new AsnWriter(AsnEncodingRules.DER);
        using (writer.PushSequence())
        {
            using (writer.PushSequence())
            {
                writer.WriteObjectIdentifier(EcPublicKey);
                writer.WriteEncodedValue(Curve.Span);
            }

            writer.WriteBitString(Point);
        }

        return writer.Encode();
    }

    public void ImportInto(ECDsa key)
    {
        if (Secret is null)
        {
            var expanded = Point is [2 or 3, ..] ? this with { Point = Decompress(Point) } : this;
            key.ImportSubjectPublicKeyInfo(expanded.ToSubjectPublicKeyInfo(), out _);
            return;
        }

        // Without the public point, which .NET then computes.
        var writer = new AsnWriter(AsnEncodingRules.DER);
        using (writer.PushSequence())
        {
            writer.WriteInteger(1);
            writer.WriteOctetString(Secret);
            using (writer.PushSequence(CurveTag))
            {
                writer.WriteEncodedValue(Curve.Span);
            }
        }

        key.ImportECPrivateKey(writer.Encode(), out _);
    }

    private static AsnReader Sequence(ReadOnlyMemory<byte> der) => new AsnReader(der, AsnEncodingRules.DER).ReadSequence();

    private static ReadOnlyMemory<byte> ReadAlgorithm(AsnReader info)
    {
        var algorithm = info.ReadSequence();
        return algorithm.ReadObjectIdentifier() == EcPublicKey
            ? algorithm.ReadEncodedValue()
            : throw new CryptographicException("not an EC key");
    }

    private static BigInteger Number(ReadOnlySpan<byte> bytes) => new(bytes, isUnsigned: true, isBigEndian: true);

    /// <summary>Solves y² = x³ + ax + b. The formula needs p = 3 (mod 4); on another curve the import refuses the result.</summary>
    private byte[] Decompress(byte[] compressed)
    {
        var name = new AsnReader(Curve, AsnEncodingRules.DER).ReadObjectIdentifier();
        using var sample = ECDsa.Create(ECCurve.CreateFromValue(name));
        var curve = sample.ExportExplicitParameters(includePrivateParameters: false).Curve;
        if (!curve.IsPrime || compressed.Length != curve.Prime!.Length + 1)
        {
            throw new CryptographicException("unsupported compressed point");
        }

        var (p, x) = (Number(curve.Prime), Number(compressed.AsSpan(1)));
        var y = BigInteger.ModPow((x * x * x) + (Number(curve.A) * x) + Number(curve.B), (p + 1) / 4, p);
        var digits = (y.IsEven == (compressed[0] == 2) ? y : p - y).ToByteArray(isUnsigned: true, isBigEndian: true);
        return [4, .. compressed.AsSpan(1), .. new byte[curve.Prime.Length - digits.Length], .. digits];
    }
}
