using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Text.RegularExpressions;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Snapshots.Privacy;

/// <summary>Replaces each IP address with one of 198.18.0.0/15 or 2001:db8::/32, which are reserved for tests and examples.</summary>
internal sealed partial class AddressPseudonyms
{
    private readonly Dictionary<IPAddress, IPAddress> _addresses = [];

    public EntityAddressVector Replace(EntityAddressVector vector) => new([.. vector.Addresses.Select(Replace)]);

    public EntityAddress Replace(EntityAddress address) => address.EndPoint is { } endPoint
        ? address with { EndPoint = new IPEndPoint(Replace(endPoint.Address), endPoint.Port), FlowInfo = 0 }
        : address;

    /// <summary>Takes a bare IP address, or addresses as Ceph prints them. Returns an empty text for anything else.</summary>
    public string ReplaceText(string text)
    {
        if (IPAddress.TryParse(text, out var bare))
        {
            return Replace(bare).ToString();
        }

        var isList = text.StartsWith("[v", StringComparison.Ordinal) && text.EndsWith(']');
        List<string> replaced = [];
        foreach (var part in (isList ? text[1..^1] : text).Split(','))
        {
            var match = PrintedAddress().Match(part);
            if (!match.Success || !IPEndPoint.TryParse(match.Groups["endpoint"].Value, out var endPoint))
            {
                return "";
            }

            replaced.Add($"{match.Groups["type"]}{new IPEndPoint(Replace(endPoint.Address), endPoint.Port)}{match.Groups["nonce"]}");
        }

        return isList ? $"[{string.Join(',', replaced)}]" : string.Join(',', replaced);
    }

    [GeneratedRegex(@"\A(?<type>v[12]:)?(?<endpoint>[^/]+)(?<nonce>/[0-9]+)?\z")]
    private static partial Regex PrintedAddress();

    private IPAddress Replace(IPAddress address)
    {
        if (address.Equals(IPAddress.Any) || address.Equals(IPAddress.IPv6Any))
        {
            return address;
        }

        if (!_addresses.TryGetValue(address, out var pseudonym))
        {
            var number = _addresses.Count + 1;
            _addresses[address] = pseudonym = address.AddressFamily == AddressFamily.InterNetwork
                ? new IPAddress([198, (byte)(18 + ((number >> 16) & 1)), (byte)(number >> 8), (byte)number])
                : IPAddress.Parse(string.Create(CultureInfo.InvariantCulture, $"2001:db8::{number >> 16:x}:{number & 0xffff:x}"));
        }

        return pseudonym;
    }
}
