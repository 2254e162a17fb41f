using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using MgrPlatform.Commands;

namespace MgrPlatform.Modules.Runs.Packages;

/// <summary>ECDSA with SHA-256, keys and signatures as OpenSSL writes them.</summary>
public static class PackageSignature
{
    private const int MinKeySize = 256;
    private const int MaxFileSize = 64 * 1024;
    private const string PrivateMark = "PRIVATE KEY-----";

    /// <exception cref="CommandException">The file does not hold a usable private key.</exception>
    public static ECDsa ReadPrivateKey(ReadOnlyMemory<byte> pem)
    {
        var text = TextOf(pem);
        var key = ECDsa.Create();
        try
        {
            key.ImportFromPem(FindBlock(text, "PRIVATE KEY") ?? FindBlock(text, "EC PRIVATE KEY"));
            if (key.KeySize >= MinKeySize)
            {
                return key;
            }
        }
        catch (Exception error) when (IsBadKey(error))
        {
            // The advice is the same for every reason.
        }

        key.Dispose();
        throw new CommandException(
            Errno.Invalid,
            "the key file must contain a private ECDSA key in PEM format, with at least 256 bits, no passphrase and no compressed point; "
                + "create one with 'openssl genpkey -algorithm EC -pkeyopt ec_paramgen_curve:P-256 -out key.pem', "
                + "or convert this one with 'openssl ec -in FILE -conv_form uncompressed -out key.pem'");
    }

    /// <returns>Null for a key with explicit curve parameters, which .NET encodes differently from OpenSSL.</returns>
    public static string? Fingerprint(ECDsa key) =>
        key.ExportParameters(includePrivateParameters: false).Curve.IsNamed ? Fingerprint(key.ExportSubjectPublicKeyInfo()) : null;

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

        // The bytes are kept as they are, because the fingerprint depends on their encoding.
        var der = FindBlock(text, "PUBLIC KEY") is { } block ? Convert.FromBase64String(block[PemEncoding.Find(block).Base64Data]) : [];
        using var key = ImportPublic(der) ?? throw new CommandException(
            Errno.Invalid,
            $"pass a public ECDSA key in PEM format, with at least 256 bits, with {option} FILE; "
                + "export one with 'openssl ec -in key.pem -pubout -param_enc named_curve -out key.pub'");
        return der;
    }

    /// <summary>Whether two public keys are the same, however they are encoded.</summary>
    internal static bool IsSameKey(byte[] one, byte[] other)
    {
        using ECDsa? first = ImportPublic(one), second = ImportPublic(other);
        return first is not null && second is not null && PointOf(first).SequenceEqual(PointOf(second));

        static byte[] PointOf(ECDsa key)
        {
            var point = key.ExportParameters(includePrivateParameters: false).Q;
            return [.. point.X!, .. point.Y!];
        }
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

    private static bool IsBadKey(Exception error) => error is ArgumentException or CryptographicException or PlatformNotSupportedException;

    /// <returns>Null unless the text has exactly one PEM block with this label.</returns>
    private static string? FindBlock(ReadOnlySpan<char> text, string label)
    {
        List<string> blocks = [];
        for (; PemEncoding.TryFind(text, out var block); text = text[block.Location.End..])
        {
            if (text[block.Label].SequenceEqual(label))
            {
                blocks.Add(text[block.Location].ToString());
            }
        }

        return blocks is [var only] ? only : null;
    }

    /// <summary>
    /// A trusted key can have a compressed point, which <see cref="ECDsa"/> cannot import. A certificate's key is read by OpenSSL, which
    /// accepts every encoding, so the key is wrapped in a certificate that serves no other purpose.
    /// </summary>
    /// <returns>Null when the key is invalid or too short.</returns>
    private static ECDsa? ImportPublic(byte[] der)
    {
        try
        {
            var name = new X500DistinguishedName("CN=package key");
            var request = new CertificateRequest(name, PublicKey.CreateFromSubjectPublicKeyInfo(der, out _), HashAlgorithmName.SHA256);
            using var issuer = ECDsa.Create(ECCurve.NamedCurves.nistP256);
            using var certificate = request.Create(
                name, X509SignatureGenerator.CreateForECDsa(issuer), DateTimeOffset.UnixEpoch, DateTimeOffset.UnixEpoch, serialNumber: [1]);
            var key = certificate.GetECDsaPublicKey();
            if (key?.KeySize >= MinKeySize)
            {
                return key;
            }

            key?.Dispose();
            return null;
        }
        catch (Exception error) when (IsBadKey(error))
        {
            return null;
        }
    }
}
