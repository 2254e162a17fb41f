using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using MgrPlatform.Plugins.Rest.Server;
using MgrPlatform.PluginSdk;

namespace MgrPlatform.Plugins.Rest.Certificates;

/// <summary>The self-signed certificate that all managers share. It is kept in the module's store.</summary>
internal static class GeneratedCertificate
{
    private const string CertificateKey = "crt";
    private const string PrivateKeyKey = "key"; // A secret: never logged, never returned.
    private const string Organization = "O=MgrPlatform";
    private const int MaxNames = 100;

    // macOS and iOS reject a server certificate that is valid for more than 825 days.
    private static readonly TimeSpan Lifetime = TimeSpan.FromDays(820);
    private static readonly TimeSpan RenewBefore = TimeSpan.FromDays(30);

    /// <summary>
    /// Returns the stored certificate. It is issued again, with the same key, when it is about to expire or does not name
    /// <paramref name="serverHost"/>.
    /// </summary>
    public static async Task<CertificatePem> GetAsync(ModuleHost host, string serverHost, CancellationToken cancellationToken)
    {
        var pem = new CertificatePem(host.Store.Get(CertificateKey) ?? "", host.Store.Get(PrivateKeyKey) ?? "");
        using var stored = Parse(pem);
        var isGenerated = stored?.Subject.Contains(Organization, StringComparison.Ordinal) == true;
        var names = isGenerated ? NamesOf(stored!) : [];
        var lacksName = isGenerated && IsValidName(serverHost) && !names.Contains(Normalize(serverHost));
        if (stored is not null && !lacksName && stored.NotAfter.ToUniversalTime() - RenewBefore > host.Time.GetUtcNow().UtcDateTime)
        {
            return pem;
        }

        // Naming the standbys now means that a failover does not change the certificate that clients have pinned.
        string[] wanted = [serverHost, "localhost", "127.0.0.1", "::1", Dns.GetHostName(), .. await ManagersAsync(host, cancellationToken)];
        using var key = (isGenerated ? stored!.GetECDsaPrivateKey() : null) ?? ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var created = Create(key, wanted.Where(IsValidName).Select(Normalize).Union(names).Take(MaxNames), host.Time.GetUtcNow());
        pem = new CertificatePem(created.ExportCertificatePem(), key.ExportPkcs8PrivateKeyPem());
        await host.Store.SetAsync(PrivateKeyKey, pem.Key, cancellationToken);
        await host.Store.SetAsync(CertificateKey, pem.Chain, cancellationToken);
        return pem;
    }

    private static X509Certificate2? Parse(CertificatePem pem)
    {
        try
        {
            return X509Certificate2.CreateFromPem(pem.Chain, pem.Key);
        }
        catch (Exception error) when (error is CryptographicException or ArgumentException)
        {
            return null; // None is stored yet, or a manager stopped between writing the key and the certificate.
        }
    }

    private static bool IsValidName(string name) => Uri.CheckHostName(name) != UriHostNameType.Unknown && System.Text.Ascii.IsValid(name);

    /// <summary>The spelling that is read back from a certificate: lower case, and an IPv6 address without its scope.</summary>
    private static string Normalize(string name) =>
        IPAddress.TryParse(name, out var address) ? new IPAddress(address.GetAddressBytes()).ToString() : name.ToLowerInvariant();

    private static List<string> NamesOf(X509Certificate2 certificate) =>
    [
        .. certificate.Extensions.OfType<X509SubjectAlternativeNameExtension>()
            .SelectMany(static names => names.EnumerateDnsNames().Concat(names.EnumerateIPAddresses().Select(static ip => ip.ToString())))
            .Select(Normalize),
    ];

    /// <summary>The host name of each known manager, and the address that it is configured to listen on.</summary>
    private static async Task<List<string>> ManagersAsync(ModuleHost host, CancellationToken cancellationToken)
    {
        List<string> names = [];
        foreach (var (daemon, hostname) in await new ClusterView(host).HostnamesAsync(cancellationToken))
        {
            if (daemon.Split('.', 2) is ["mgr", var id])
            {
                var address = host.Options.FindCommon($"{id}/server_addr") ?? host.Options.FindCommon("server_addr") ?? "";
                names.AddRange([hostname, ServerSettings.HostOf(address) ?? hostname]);
            }
        }

        return names;
    }

    private static X509Certificate2 Create(ECDsa key, IEnumerable<string> names, DateTimeOffset now)
    {
        var request = new CertificateRequest($"CN={Dns.GetHostName()},{Organization}", key, HashAlgorithmName.SHA256);
        var alternatives = new SubjectAlternativeNameBuilder();
        foreach (var name in names)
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

        request.CertificateExtensions.Add(alternatives.Build());
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(false, false, 0, true));
        request.CertificateExtensions.Add(new X509KeyUsageExtension(X509KeyUsageFlags.DigitalSignature, true));
        request.CertificateExtensions.Add(new X509EnhancedKeyUsageExtension([new Oid("1.3.6.1.5.5.7.3.1")], false));
        return request.CreateSelfSigned(now.AddDays(-1), now + Lifetime);
    }
}
