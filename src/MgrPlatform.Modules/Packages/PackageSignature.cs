using System.Security.Cryptography;
using MgrPlatform.Commands;

namespace MgrPlatform.Modules.Packages;

/// <summary>ECDSA with SHA-256, keys and signatures as OpenSSL writes them.</summary>
public static class PackageSignature
{
    private const int SmallestKey = 256;
    private const int LongestFile = 64 * 1024;
    private const string PrivateMark = "PRIVATE KEY-----";

    /// <exception cref="CommandException">It is none.</exception>
    public static ECDsa ReadPrivateKey(ReadOnlyMemory<byte> pem) => Import(
        pem,
        isPrivate: true,
        "this is no private ECDSA key in PEM, of 256 bits or more and without a passphrase; "
            + "make one with 'openssl genpkey -algorithm EC -pkeyopt ec_paramgen_curve:P-256 -out key.pem'");

    /// <summary>Of a public key, as <c>openssl pkey -pubout -outform DER | sha256sum</c> begins.</summary>
    public static string Fingerprint(byte[] publicKey) => Convert.ToHexStringLower(SHA256.HashData(publicKey))[..32];

    internal static byte[] ReadPublicKey(ReadOnlyMemory<byte> pem)
    {
        using var key = Import(
            pem,
            isPrivate: false,
            "give a public ECDSA key of 256 bits or more with -i, never the private one: 'openssl pkey -in key.pem -pubout -out key.pub'");
        return key.ExportSubjectPublicKeyInfo();
    }

    internal static byte[] Sign(byte[] contents, ECDsa key) =>
        key.SignData(contents, HashAlgorithmName.SHA256, DSASignatureFormat.Rfc3279DerSequence);

    internal static bool IsSignedBy(PackageReader package, byte[] publicKey)
    {
        using var key = ECDsa.Create();
        try
        {
            key.ImportSubjectPublicKeyInfo(publicKey, out _);
            return key.VerifyData(
                package.ContentsJson.Span, package.Signature.Span, HashAlgorithmName.SHA256, DSASignatureFormat.Rfc3279DerSequence);
        }
        catch (CryptographicException)
        {
            return false;
        }
    }

    private static ECDsa Import(ReadOnlyMemory<byte> pem, bool isPrivate, string advice)
    {
        var text = pem.Length <= LongestFile ? SavedText.Of(pem) : "";
        var key = ECDsa.Create();
        try
        {
            key.ImportFromPem(text);
            if (key.KeySize >= SmallestKey && text.Contains(PrivateMark, StringComparison.Ordinal) == isPrivate)
            {
                return key;
            }
        }
        catch (Exception error) when (error is ArgumentException or CryptographicException or PlatformNotSupportedException)
        {
            // The advice is the same.
        }

        key.Dispose();
        throw new CommandException(Errno.Invalid, advice);
    }
}
