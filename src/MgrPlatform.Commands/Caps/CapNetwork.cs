using System.Net;

namespace MgrPlatform.Commands.Caps;

/// <summary>The network from which a grant may be used, such as <c>10.0.0.0/8</c>. An invalid network matches no address.</summary>
public sealed class CapNetwork(string text)
{
    private readonly IPNetwork? _network = ParseNetwork(text);

    public string Text { get; } = text;

    public bool Contains(IPAddress? address) => address is not null && _network is { } network && network.Contains(address);

    // Ceph accepts host bits, as in 10.1.2.3/8, but IPNetwork requires them to be zero.
    private static bool TryMask(string text, out IPNetwork network)
    {
        network = default;
        if (text.Split('/') is not [var host, var digits]
            || !IPAddress.TryParse(host, out var address) || !int.TryParse(digits, out var length))
        {
            return false;
        }

        var bytes = address.GetAddressBytes();
        if (length < 0 || length > bytes.Length * 8)
        {
            return false;
        }

        for (var i = 0; i < bytes.Length; i++)
        {
            var kept = Math.Clamp(length - (i * 8), 0, 8);
            bytes[i] &= (byte)(0xff << (8 - kept));
        }

        network = new IPNetwork(new IPAddress(bytes), length);
        return true;
    }

    private static IPNetwork? ParseNetwork(string text)
    {
        if (IPNetwork.TryParse(text, out var network))
        {
            return network;
        }

        return TryMask(text, out var masked) ? masked : null;
    }
}
