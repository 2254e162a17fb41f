using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace MgrPlatform.Plugins.Rest.Certificates;

/// <summary>The lifetime, names and extensions of a generated server certificate.</summary>
internal static class ServerProfile
{
    public const int MaxNames = 200;

    // macOS and iOS reject a server certificate that is valid for more than 825 days.
    public static readonly TimeSpan Lifetime = TimeSpan.FromDays(820);
    public static readonly TimeSpan ClockTolerance = TimeSpan.FromDays(1);

    public static X509Extension ServerAuthentication => new X509EnhancedKeyUsageExtension([new Oid("1.3.6.1.5.5.7.3.1")], false);

    /// <returns>The spelling that is read back from a certificate; null if a certificate cannot have this name.</returns>
    public static string? Normalize(string name)
    {
        name = name.EndsWith('.') ? name[..^1] : name; // RFC 5280 allows no final dot, and Go, Java and Python refuse one.
        if (Uri.CheckHostName(name) == UriHostNameType.Unknown || !System.Text.Ascii.IsValid(name))
        {
            return null;
        }

        // An IPv6 address loses its scope.
        return IPAddress.TryParse(name, out var address) ? new IPAddress(address.GetAddressBytes()).ToString() : name.ToLowerInvariant();
    }

    /// <summary>The valid names, each once, and no more than a certificate gets.</summary>
    public static string[] Normalize(IEnumerable<string> names) => [.. names.Select(Normalize).OfType<string>().Distinct().Take(MaxNames)];

    public static string[] NamesOf(X509Certificate2 certificate) => Normalize(
        certificate.Extensions.OfType<X509SubjectAlternativeNameExtension>()
            .SelectMany(static names => names.EnumerateDnsNames().Concat(names.EnumerateIPAddresses().Select(static ip => ip.ToString()))));

    public static bool HasFinalDot(X509Certificate2 certificate) => certificate.Extensions.OfType<X509SubjectAlternativeNameExtension>()
        .SelectMany(static names => names.EnumerateDnsNames()).Any(static name => name.EndsWith('.'));

    public static void AddTo(CertificateRequest request, IEnumerable<string> names)
    {
        var alternatives = new SubjectAlternativeNameBuilder();
        foreach (var name in Normalize(names))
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
        request.CertificateExtensions.Add(ServerAuthentication);
    }
}
