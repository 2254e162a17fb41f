using System.Formats.Asn1;
using System.Security.Cryptography;
using MgrPlatform.Commands;

namespace MgrPlatform.Modules.Packages;

/// <summary>ECDSA with SHA-256, keys and signatures as OpenSSL writes them.</summary>
public static class PackageSignature
{
    private const int MinKeySize = 256;
    private const int MaxFileSize = 64 * 1024;
    private const string PrivateMark = "PRIVATE KEY-----";

    /// <param name="publicKey">Its public key, encoded as <c>openssl pkey -pubout -outform DER</c> does.</param>
    /// <exception cref="CommandException">The file does not hold a usable private key.</exception>
    public static ECDsa ReadPrivateKey(ReadOnlyMemory<byte> pem, out byte[] publicKey)
    {
        var text = TextOf(pem);
        var encoding = Decode(text, "PRIVATE KEY", EcKeyEncoding.ReadPkcs8) ?? Decode(text, "EC PRIVATE KEY", EcKeyEncoding.ReadPrivate);
        var key = Import(encoding) ?? throw new CommandException(
            Errno.Invalid,
            "the key file must contain a private ECDSA key in PEM format, with at least 256 bits and no passphrase; "
                + "create one with 'openssl genpkey -algorithm EC -pkeyopt ec_paramgen_curve:P-256 -out key.pem'");
        var point = encoding!.Point ?? EcKeyEncoding.ReadPublic(key.ExportSubjectPublicKeyInfo()).Point;
        publicKey = (encoding with { Point = point }).ToSubjectPublicKeyInfo();
        return key;
    }

    /// <summary>A public key's fingerprint: the beginning of <c>openssl pkey -pubout -outform DER | sha256sum</c>.</summary>
    public static string Fingerprint(byte[] publicKey) => Convert.ToHexStringLower(SHA256.HashData(publicKey))[..32];

    /// <exception cref="CommandException">The file does not hold a usable public key.</exception>
    public static byte[] ReadPublicKey(ReadOnlyMemory<byte> pem, string option = "-i")
    {
        var text = TextOf(pem);
        if (text.Contains(PrivateMark, StringComparison.Ordinal))
        {
            throw new CommandException(
                Errno.Invalid, "this is a private key; pass its public key instead: 'openssl pkey -in key.pem -pubout -out key.pub'");
        }

        var encoding = Decode(text, "PUBLIC KEY", EcKeyEncoding.ReadPublic);
        using var key = Import(encoding) ?? throw new CommandException(
            Errno.Invalid,
            $"pass a public ECDSA key in PEM format, with at least 256 bits, with {option} FILE; "
                + "export one with 'openssl ec -in key.pem -pubout -param_enc named_curve -out key.pub'");
        return encoding!.ToSubjectPublicKeyInfo();
    }

    /// <summary>Whether two public keys are the same, however they are encoded.</summary>
    internal static bool IsSameKey(byte[] one, byte[] other)
    {
        using ECDsa? first = ImportPublic(one), second = ImportPublic(other);
        return first is not null && second is not null && PointOf(first).SequenceEqual(PointOf(second));

        static byte[] PointOf(ECDsa key) => EcKeyEncoding.ReadPublic(key.ExportSubjectPublicKeyInfo()).Point!;
    }

    internal static byte[] Sign(byte[] contents, ECDsa key) =>
        key.SignData(contents, HashAlgorithmName.SHA256, DSASignatureFormat.Rfc3279DerSequence);

    internal static bool IsSignedBy(PackageReader package, byte[] publicKey)
    {
        using var key = ImportPublic(publicKey);
        try
        {
            return key is not null && key.VerifyData(
                package.ContentsJson.Span, package.Signature.Span, HashAlgorithmName.SHA256, DSASignatureFormat.Rfc3279DerSequence);
        }
        catch (CryptographicException)
        {
            return false;
        }
    }

    private static string TextOf(ReadOnlyMemory<byte> pem) => pem.Length <= MaxFileSize ? SavedText.Of(pem) : "";

    private static bool IsBadKey(Exception error) =>
        error is AsnContentException or ArgumentException or CryptographicException or PlatformNotSupportedException;

    /// <returns>Null unless the text has exactly one block with this label, and that is an EC key.</returns>
    private static EcKeyEncoding? Decode(ReadOnlySpan<char> text, string label, Func<byte[], EcKeyEncoding> read)
    {
        List<byte[]> blocks = [];
        for (; PemEncoding.TryFind(text, out var block); text = text[block.Location.End..])
        {
            if (text[block.Label].SequenceEqual(label))
            {
                blocks.Add(Convert.FromBase64String(text[block.Base64Data].ToString()));
            }
        }

        return blocks is [var der] ? Decode(der, read) : null;
    }

    private static EcKeyEncoding? Decode(byte[] der, Func<byte[], EcKeyEncoding> read)
    {
        try
        {
            return read(der);
        }
        catch (Exception error) when (IsBadKey(error))
        {
            return null;
        }
    }

    private static ECDsa? ImportPublic(byte[] der) => Import(Decode(der, EcKeyEncoding.ReadPublic));

    /// <returns>Null when the key is invalid or too short.</returns>
    private static ECDsa? Import(EcKeyEncoding? encoding)
    {
        if (encoding is null)
        {
            return null;
        }

        var key = ECDsa.Create();
        try
        {
            encoding.ImportInto(key);
            if (key.KeySize >= MinKeySize)
            {
                return key;
            }
        }
        catch (Exception error) when (IsBadKey(error))
        {
            // The caller's advice is the same for every reason.
        }

        key.Dispose();
        return null;
    }
}
