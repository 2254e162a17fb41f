using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json;
using System.Text.Json.Nodes;
using MgrPlatform.PluginSdk;

namespace MgrPlatform.Plugins.Rest.Certificates;

/// <summary>
/// The CA that signs the generated certificate. Its store key contains its random ID, so the late write of a replaced manager can add
/// an unused CA, but cannot overwrite the one that clients trust.
/// </summary>
internal sealed class CertificateAuthority
{
    private const int Format = 1;
    private const string KeyPrefix = "ca/";
    private const string SubjectPrefix = "CN=mgrp rest CA ";
    private const int LifetimeYears = 100;

    // Clients keep the CA's certificate, so it must be valid even if it was created while the clock was ahead.
    private static readonly DateTimeOffset Start = new(2000, 1, 1, 0, 0, 0, TimeSpan.Zero);

    private readonly CertificatePem _pem; // The key is a secret: never logged, never returned.

    private CertificateAuthority(CertificatePem pem, X509Certificate2 certificate) =>
        (_pem, ValidFrom, ValidUntil) = (pem, certificate.NotBefore.ToUniversalTime(), certificate.NotAfter.ToUniversalTime());

    public string Certificate => _pem.Chain;

    public DateTime ValidFrom { get; }

    private DateTime ValidUntil { get; }

    /// <summary>Where the issuer of a certificate is stored; null if that is not a CA of this module.</summary>
    public static string? StoreKeyOfIssuer(X509Certificate2 certificate) =>
        certificate.Issuer.StartsWith(SubjectPrefix, StringComparison.Ordinal)
            ? KeyPrefix + certificate.Issuer[SubjectPrefix.Length..]
            : null;

    /// <returns>Null if the record is missing, damaged or of a later format.</returns>
    public static CertificateAuthority? Find(ModuleStore store, string storeKey)
    {
        try
        {
            if (JsonNode.Parse(store.Get(storeKey) ?? "null") is not JsonObject record || record["format"]?.ToJsonString() != $"{Format}")
            {
                return null;
            }

            var pem = new CertificatePem($"{record["certificate"]}", $"{record["key"]}");
            using var certificate = X509Certificate2.CreateFromPem(pem.Chain, pem.Key);
            using var key = certificate.GetECDsaPrivateKey();
            return key is not null && StoreKeyOfIssuer(certificate) == storeKey ? new(pem, certificate) : null;
        }
        catch (Exception error) when (error is JsonException or CryptographicException or ArgumentException)
        {
            return null;
        }
    }

    /// <summary>If two managers have each created a CA, the later one is that of the successor, which clients may have fetched.</summary>
    public static CertificateAuthority? FindNewest(ModuleStore store) => store.WithPrefix(KeyPrefix).Keys.Order(StringComparer.Ordinal)
        .Select(key => Find(store, key)).OfType<CertificateAuthority>().MaxBy(static authority => authority.ValidUntil);

    public static async Task<CertificateAuthority> CreateAsync(ModuleStore store, DateTimeOffset now)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        return await StoreAsync(store, RandomNumberGenerator.GetHexString(16, lowercase: true), key, now.AddYears(LifetimeYears));
    }

    public static Task RemoveAllAsync(ModuleStore store) =>
        Task.WhenAll(store.WithPrefix(KeyPrefix).Keys.Select(key => store.RemoveAsync(key, CancellationToken.None)));

    /// <summary>Replaces the CA's certificate with one that starts early. Its name and key stay, so clients may trust either.</summary>
    public async Task<CertificateAuthority> StartEarlierAsync(ModuleStore store)
    {
        using var certificate = X509Certificate2.CreateFromPem(_pem.Chain, _pem.Key);
        using var key = certificate.GetECDsaPrivateKey()!;
        return await StoreAsync(store, certificate.Subject[SubjectPrefix.Length..], key, ValidUntil);
    }

    /// <returns>The server's certificate and then that of the CA, as PEM text.</returns>
    public string Issue(PublicKey serverKey, IEnumerable<string> names, DateTimeOffset now)
    {
        using var issuer = X509Certificate2.CreateFromPem(_pem.Chain, _pem.Key);
        using var key = issuer.GetECDsaPrivateKey()!;

        var request = new CertificateRequest(new X500DistinguishedName("CN=mgrp rest API"), serverKey, HashAlgorithmName.SHA256);
        ServerProfile.AddTo(request, names);
        request.CertificateExtensions.Add(new X509SubjectKeyIdentifierExtension(serverKey, false));
        request.CertificateExtensions.Add(X509AuthorityKeyIdentifierExtension.CreateFromCertificate(issuer, true, false));
        using var issued = request.Create(
            issuer.SubjectName,
            X509SignatureGenerator.CreateForECDsa(key),
            now - ServerProfile.ClockTolerance,
            now + ServerProfile.Lifetime,
            RandomNumberGenerator.GetBytes(16));
        return $"{issued.ExportCertificatePem()}\n{Certificate}\n";
    }

    private static async Task<CertificateAuthority> StoreAsync(ModuleStore store, string id, ECDsa key, DateTimeOffset end)
    {
        var request = new CertificateRequest(SubjectPrefix + id, key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(true, hasPathLengthConstraint: true, 0, critical: true));
        request.CertificateExtensions.Add(new X509KeyUsageExtension(X509KeyUsageFlags.KeyCertSign | X509KeyUsageFlags.CrlSign, true));
        request.CertificateExtensions.Add(ServerProfile.ServerAuthentication);
        request.CertificateExtensions.Add(new X509SubjectKeyIdentifierExtension(request.PublicKey, false));
        using var certificate = request.CreateSelfSigned(Start, end);
        var pem = new CertificatePem(certificate.ExportCertificatePem(), key.ExportPkcs8PrivateKeyPem());
        var record = new JsonObject { ["format"] = Format, ["certificate"] = pem.Chain, ["key"] = pem.Key };
        await store.SetAsync(KeyPrefix + id, record.ToJsonString(), CancellationToken.None);
        return new CertificateAuthority(pem, certificate);
    }
}
