using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using MgrPlatform.PluginSdk;

namespace MgrPlatform.Plugins.Prometheus.Tls;

/// <summary>The CA that Ceph 18.2's module keeps under the same keys. cephadm reads its certificate and gives it to Prometheus.</summary>
internal sealed class StoredAuthority(ModuleStore store, TimeProvider time)
{
    private const string CertificateKey = "root/cert";
    private const string PrivateKeyKey = "root/key";

    private static readonly Oid ServerAuthentication = new("1.3.6.1.5.5.7.3.1");

    /// <summary>Issues a server certificate, and creates the CA first if there is none or it has expired.</summary>
    public async Task<CertificatePem> IssueAsync(IEnumerable<string> names, CancellationToken cancellationToken)
    {
        using var root = Load() ?? await CreateAsync(cancellationToken);
        using var rootKey = root.GetRSAPrivateKey()
            ?? throw new CryptographicException($"mgr/prometheus/{PrivateKeyKey} is not an RSA key");
        var alternatives = new SubjectAlternativeNameBuilder();
        foreach (var name in names.Select(static name => name.TrimEnd('.')).Distinct())
        {
            if (IPAddress.TryParse(name, out var address))
            {
                alternatives.AddIpAddress(address);
            }
            else
            {
                alternatives.AddDnsName(name);
            }
        }

        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=mgr-prometheus", key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(alternatives.Build());
        request.CertificateExtensions.Add(new X509EnhancedKeyUsageExtension([ServerAuthentication], critical: false));
        using var issued = request.Create(
            root.SubjectName, X509SignatureGenerator.CreateForRSA(rootKey, RSASignaturePadding.Pkcs1), root.NotBefore, root.NotAfter,
            RandomNumberGenerator.GetBytes(16));
        return new CertificatePem(issued.ExportCertificatePem(), key.ExportPkcs8PrivateKeyPem());
    }

    private X509Certificate2? Load()
    {
        if (store.Get(CertificateKey) is not { } certificate || store.Get(PrivateKeyKey) is not { } key)
        {
            return null;
        }

        X509Certificate2 root;
        try
        {
            root = X509Certificate2.CreateFromPem(certificate, key);
        }
        catch (Exception error) when (error is CryptographicException or ArgumentException)
        {
            // Replacing it silently would break every scrape, because Prometheus trusts the old one.
            throw new CryptographicException(
                $"the stored CA cannot be read; run 'ceph config-key rm mgr/prometheus/{CertificateKey}', "
                + "and 'ceph orch redeploy prometheus' when this check has cleared",
                error);
        }

        if (root.NotAfter > time.GetUtcNow())
        {
            return root;
        }

        root.Dispose();
        return null;
    }

    private async Task<X509Certificate2> CreateAsync(CancellationToken cancellationToken)
    {
        using var key = RSA.Create(3072);
        var request = new CertificateRequest("CN=cephadm-root", key, HashAlgorithmName.SHA256, RSASignaturePadding.Pkcs1);
        request.CertificateExtensions.Add(X509BasicConstraintsExtension.CreateForCertificateAuthority());

        // It must be valid even if the clock is ahead now.
        var root = request.CreateSelfSigned(new DateTimeOffset(2000, 1, 1, 0, 0, 0, TimeSpan.Zero), time.GetUtcNow().AddYears(10));

        // The certificate is removed first and written last, so that an interruption leaves no mismatched pair.
        await store.RemoveAsync(CertificateKey, cancellationToken);
        await store.SetAsync(PrivateKeyKey, key.ExportRSAPrivateKeyPem(), cancellationToken);
        await store.SetAsync(CertificateKey, root.ExportCertificatePem(), cancellationToken);
        return root;
    }
}
