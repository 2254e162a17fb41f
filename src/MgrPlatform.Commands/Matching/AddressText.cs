using System.Globalization;
using System.Net;
using System.Net.Sockets;

namespace MgrPlatform.Commands;

/// <summary>Checks addresses as Ceph writes them: <c>10.0.0.1</c>, <c>v2:[fe80::1]:6800/0</c>.</summary>
public static class AddressText
{
    private static readonly string[] Versions = ["v1:", "v2:", "any:"];

    /// <returns>The error message for an address with an optional port; empty if it is valid.</returns>
    internal static string Check(string word)
    {
        var version = Versions.FirstOrDefault(version => word.StartsWith(version, StringComparison.Ordinal)) ?? "";
        var (address, port) = Split(word[version.Length..]);

        // Unlike Ceph, .NET also reads short, octal and hexadecimal IPv4 addresses, and the zone of an IPv6 address.
        var isAddress = IPAddress.TryParse(address, out var parsed)
            && (parsed.AddressFamily == AddressFamily.InterNetworkV6 ? !address.AsSpan().ContainsAny('%', '[') : $"{parsed}" == address);
        var isPort = port.Length == 0
            || (port[0] == ':' && ushort.TryParse(port.AsSpan(1), NumberStyles.None, CultureInfo.InvariantCulture, out _));
        return isAddress && isPort ? "" : $"'{word}' is not an IP address; write 10.0.0.1, 10.0.0.1:6800 or [fe80::1]:6800";
    }

    /// <returns>The error message for an address with an optional port and nonce; empty if it is valid.</returns>
    public static string CheckEntity(string word)
    {
        var parts = word.Split('/');
        var address = parts[0];
        if (parts.Length == 2 && parts[1].EndsWith(']'))
        {
            address += "]"; // Ceph sometimes writes the nonce inside the brackets.
            parts[1] = parts[1][..^1];
        }

        var isNonce = parts.Length == 1
            || (parts.Length == 2 && uint.TryParse(parts[1], NumberStyles.None, CultureInfo.InvariantCulture, out _));
        return isNonce ? Check(address) : $"'{word}' has no number after /; write an address and its nonce as 10.0.0.1:0/123";
    }

    /// <returns>
    /// The error message for one address or a list such as <c>[v2:10.0.0.1:3300,v1:10.0.0.1:6789]</c>; empty if it is valid.
    /// </returns>
    public static string CheckVector(string word)
    {
        var isList = word.StartsWith("[v", StringComparison.Ordinal) && word.EndsWith(']');
        foreach (var address in isList ? word[1..^1].Split(',') : [word])
        {
            if (CheckEntity(address) is { Length: > 0 } error)
            {
                return error;
            }
        }

        return "";
    }

    private static (string Address, string Port) Split(string text)
    {
        if (text.StartsWith('['))
        {
            var end = text.IndexOf(']', StringComparison.Ordinal);
            return end < 0 ? ("", "") : (text[1..end], text[(end + 1)..]);
        }

        // An IPv6 address without brackets has no port, because all its colons belong to the address.
        var colon = text.Contains('.', StringComparison.Ordinal) ? text.IndexOf(':', StringComparison.Ordinal) : -1;
        return colon < 0 ? (text, "") : (text[..colon], text[colon..]);
    }
}
