using System.Globalization;
using System.Net;
using System.Text.RegularExpressions;

namespace MgrPlatform.Modules.Data.Backend;

/// <summary>The address of one client of the cluster: <c>10.0.0.1:0/123</c>. The blocklist ignores the protocol.</summary>
public sealed partial record ClientAddress(IPAddress Ip, uint Nonce)
{
    /// <returns>Null for an address with a port, which is a daemon's, and for one without a nonce, which means a whole host.</returns>
    internal static ClientAddress? Parse(string text) =>
        Pattern().Match(text) is { Success: true, Groups: var groups }
        && IPAddress.TryParse(groups["ip"].ValueSpan, out var ip)
        && uint.TryParse(groups["nonce"].ValueSpan, CultureInfo.InvariantCulture, out var nonce)
            ? new ClientAddress(ip, nonce)
            : null;

    [GeneratedRegex(@"^(v1:|v2:|any:)?((?<ip>[0-9.]+)|\[(?<ip>[0-9a-fA-F:.]+)\]):0/(?<nonce>[1-9][0-9]*)\z", RegexOptions.ExplicitCapture)]
    private static partial Regex Pattern();
}
