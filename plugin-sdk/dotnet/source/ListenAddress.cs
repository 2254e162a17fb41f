using System.Net;
using System.Net.Sockets;

namespace MgrPlatform.Plugins;

/// <summary>The meaning of the option <c>server_addr</c>.</summary>
internal static class ListenAddress
{
    public static bool IsAny(IPAddress address) => address.Equals(IPAddress.IPv6Any) || address.Equals(IPAddress.Any);

    /// <returns>The addresses that a server could listen on, in the resolver's order.</returns>
    public static async Task<IPAddress[]> ResolveAsync(string name, CancellationToken cancellationToken) => name switch
    {
        "" or "::" => [Socket.OSSupportsIPv6 ? IPAddress.IPv6Any : IPAddress.Any],
        _ when IPAddress.TryParse(name, out var address) => [address],
        _ => await Dns.GetHostAddressesAsync(name, cancellationToken),
    };
}
