using System.Net;
using System.Net.Sockets;

namespace MgrPlatform.Plugins.Rest.Server;

/// <summary>The settings whose change restarts the server.</summary>
/// <param name="FindsPort">Whether another port may be used if this one is in use.</param>
internal sealed record ServerSettings(string Address, int Port, bool FindsPort, bool Ssl, string CertificateFile, string KeyFile)
{
    /// <summary>The host name or address under which clients find the server.</summary>
    public string Host => HostOf(Address) ?? Dns.GetHostName();

    public CertificateFiles Files => new(CertificateFile, KeyFile, ClientAuthorities: "", "mgr/rest/crt_file and mgr/rest/key_file");

    /// <returns>The host that a value of <c>server_addr</c> names, or null when it means all addresses.</returns>
    public static string? HostOf(string address) => address switch
    {
        "" or "*" => null,
        "localhost" => IPAddress.Loopback.ToString(),
        _ when IPAddress.TryParse(address, out var ip) => ListenAddress.IsAny(ip) ? null : ip.ToString(),
        _ => address,
    };

    /// <summary>The address to listen on.</summary>
    public async Task<IPAddress> ResolveAsync(CancellationToken cancellationToken)
    {
        try
        {
            var name = Address == "*" ? "::" : HostOf(Address) ?? Address;
            return (await ListenAddress.ResolveAsync(name, cancellationToken)).OrderBy(static found => found.AddressFamily).First();
        }
        catch (Exception error) when (error is SocketException or ArgumentException or InvalidOperationException)
        {
            throw new UnusableSettingsException(
                $"cannot resolve '{Address}' ({error.Message}); set mgr/rest/server_addr to an address of this host, or :: for all");
        }
    }

    /// <summary>The URL that clients use.</summary>
    public Uri Uri(int boundPort) => new UriBuilder(Ssl ? "https" : "http", Host, boundPort).Uri;
}
