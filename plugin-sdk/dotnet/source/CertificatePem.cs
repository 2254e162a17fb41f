using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;

namespace MgrPlatform.Plugins;

/// <summary>A certificate chain and its private key as PEM text. Both may be the same text.</summary>
internal sealed record CertificatePem(string Chain, string Key)
{
    private const int MaxFileLength = 1024 * 1024;
    private const string Ed25519 = "1.3.101.112", Ed448 = "1.3.101.113";

    /// <summary>The CAs that must have issued a client's certificate, or null if clients need none.</summary>
    public string? ClientAuthorities { get; init; }

    /// <summary>Reads the operator's files. If only one is named, it holds both the chain and the key.</summary>
    /// <exception cref="IOException">A file cannot be read.</exception>
    public static CertificatePem Read(string certificateFile, string keyFile)
    {
        var chain = ReadFile(certificateFile.Length > 0 ? certificateFile : keyFile);
        return new CertificatePem(chain, keyFile.Length > 0 ? ReadFile(keyFile) : chain);
    }

    /// <summary>Finds the certificate that matches the key. The others are its intermediates.</summary>
    /// <exception cref="CryptographicException">There is no such certificate.</exception>
    public SslStreamCertificateContext Load()
    {
        X509Certificate2Collection certificates = [];
        certificates.ImportFromPem(Chain);
        if (certificates.Count == 0 || !Key.Contains("PRIVATE KEY-----", StringComparison.Ordinal))
        {
            throw new CryptographicException(certificates.Count == 0 ? "no PEM certificate found" : "no PEM private key found");
        }

        var leaf = certificates.Select(WithKey).FirstOrDefault(static matching => matching is not null)
            ?? throw new CryptographicException(certificates.Any(static certificate => certificate.GetKeyAlgorithm() is Ed25519 or Ed448)
                ? "Ed25519 and Ed448 keys are not supported; use an RSA or ECDSA key"
                : "the private key is encrypted, damaged or does not match the certificate");
        return SslStreamCertificateContext.Create(leaf, certificates, offline: true);
    }

    /// <summary>Keeps the private key out of logs.</summary>
    public override string ToString() => nameof(CertificatePem);

    /// <exception cref="IOException">The file cannot be read.</exception>
    public static string ReadFile(string path)
    {
        try
        {
            using var reader = new StreamReader(path);
            var (text, block) = (new StringBuilder(), new char[4096]);
            while (reader.Read(block) is > 0 and var length)
            {
                if (text.Append(block, 0, length).Length > MaxFileLength)
                {
                    throw new IOException("the file is larger than 1 MiB");
                }
            }

            return text.ToString();
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or ArgumentException)
        {
            // The host would take .NET's own message for a denied write, and advise granting write access.
            var reason = error is UnauthorizedAccessException ? "this process may not read it" : error.Message;
            throw new IOException($"cannot read {path} ({reason})", error);
        }
    }

    private X509Certificate2? WithKey(X509Certificate2 certificate)
    {
        try
        {
            return X509Certificate2.CreateFromPem(certificate.ExportCertificatePem(), Key);
        }
        catch (Exception error) when (error is CryptographicException or ArgumentException)
        {
            return null;
        }
    }
}
