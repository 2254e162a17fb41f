using System.Globalization;
using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;
using MgrPlatform.Manager.Settings;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Cli.Daemons;

/// <summary>
/// Chooses a manager's listen address. The order of precedence is <c>--address</c>, <c>public_addr</c>, this host's address in
/// <c>public_network</c>, and the local address that routes to the monitors. Without an explicit port, the manager uses the first
/// free one from <c>ms_bind_port_min</c> to <c>ms_bind_port_max</c>.
/// </summary>
internal static class ListenAddressChooser
{
    private const int FirstPort = 6800; // Ceph's default range, which firewalls are configured for.
    private const int LastPort = 7300;

    /// <param name="given">The value of <c>--address</c>.</param>
    /// <param name="find">Returns an option's value, or null if it is not set.</param>
    /// <exception cref="CommandLineException">No address or port fits the options.</exception>
    public static ListenRange Choose(string? given, Func<string, string?> find, IPEndPoint monitor) =>
        Choose(given, find, monitor, () => OwnAddresses(find));

    /// <summary>This host's first address in <c>public_network</c>; null if it has none, or the option is not set.</summary>
    /// <exception cref="CommandLineException">The option is not a list of networks.</exception>
    public static IPAddress? FindInPublicNetwork(Func<string, string?> find)
    {
        var text = find("public_network") ?? "";
        return Words(text).SelectMany(word => Allowed(OwnAddresses(find), find).Where(Network(word, text).Contains)).FirstOrDefault();
    }

    /// <param name="own">This machine's addresses.</param>
    internal static ListenRange Choose(
        string? given, Func<string, string?> find, IPEndPoint monitor, Func<IReadOnlyList<IPAddress>> own)
    {
        var named = (given ?? find("public_addr")) is { Length: > 0 } text ? Parse(text) : null;
        IPAddress address;
        if (named is { } endPoint && !endPoint.Address.Equals(IPAddress.Any) && !endPoint.Address.Equals(IPAddress.IPv6Any))
        {
            address = endPoint.Address; // Peers cannot connect to a wildcard address.
        }
        else if (find("public_network") is { } networks && !string.IsNullOrWhiteSpace(networks))
        {
            address = In(networks, monitor, Allowed(own(), find));
        }
        else
        {
            address = LocalAddress.Towards(monitor);
        }

        if (named is { Port: > 0 })
        {
            return new ListenRange(address, named.Port, named.Port);
        }

        var (first, last) = (Port(find, "ms_bind_port_min", FirstPort), Port(find, "ms_bind_port_max", LastPort));
        return first <= last
            ? new ListenRange(address, first, last)
            : throw new CommandLineException(
                $"the range from ms_bind_port_min = {first} to ms_bind_port_max = {last} is empty; set both", ExitCode.Failure);
    }

    private static IPAddress[] OwnAddresses(Func<string, string?> find) =>
    [
        .. NetworkInterface.GetAllNetworkInterfaces()
            .Where(card => Words(find("public_network_interface")) is var names && (names.Length == 0 || names.Contains(card.Name)))
            .SelectMany(static card => card.GetIPProperties().UnicastAddresses)
            .Select(static address => address.Address),
    ];

    private static string[] Words(string? list) => list?.Split([',', ' ', ';'], StringSplitOptions.RemoveEmptyEntries) ?? [];

    /// <summary>Only an explicit <c>false</c> excludes a family, so an IPv6 network works without <c>ms_bind_ipv6</c>.</summary>
    private static IPAddress[] Allowed(IReadOnlyList<IPAddress> own, Func<string, string?> find) =>
        [.. own.Where(address => find(address.AddressFamily == AddressFamily.InterNetwork ? "ms_bind_ipv4" : "ms_bind_ipv6") != "false")];

    private static IPEndPoint Parse(string text) =>
        EntityAddressParser.TryParse(text, EntityAddressType.Msgr2, out EntityAddress? address) && address.EndPoint is { } endPoint
            ? endPoint
            : throw new CommandLineException($"'{text}' is not a valid listen address; use IP or IP:PORT");

    /// <summary>Returns a local address in one of the networks, preferring the one that routes to the monitor.</summary>
    private static IPAddress In(string text, IPEndPoint monitor, IReadOnlyList<IPAddress> own)
    {
        var networks = Words(text).Select(word => Network(word, text)).ToArray();
        var found = networks.SelectMany(network => own.Where(network.Contains)).ToArray();
        if (found.Length == 0)
        {
            throw new CommandLineException(
                $"this host has no address in public_network = {text}; correct the option or pass --address. "
                    + "ms_bind_ipv4, ms_bind_ipv6 and public_network_interface also limit the choice",
                ExitCode.Failure);
        }

        var facing = found.Length > 1 ? LocalAddress.Towards(monitor) : found[0];
        return found.Contains(facing) ? facing : found[0];
    }

    /// <summary>Parses a network. Host bits are allowed and ignored, as in 10.0.0.5/24.</summary>
    private static IPNetwork Network(string word, string all)
    {
        var parts = word.Split('/');
        if (parts.Length == 2 && IPAddress.TryParse(parts[0], out var address)
            && int.TryParse(parts[1], NumberStyles.None, CultureInfo.InvariantCulture, out var length))
        {
            var bytes = address.GetAddressBytes();
            if (length <= bytes.Length * 8)
            {
                for (var bit = length; bit < bytes.Length * 8; bit++)
                {
                    bytes[bit / 8] &= (byte)~(0x80 >> (bit % 8));
                }

                return new IPNetwork(new IPAddress(bytes), length);
            }
        }

        throw new CommandLineException($"public_network = {all} is not a list of networks like 10.0.0.0/24", ExitCode.Failure);
    }

    private static int Port(Func<string, string?> find, string option, int otherwise)
    {
        if (find(option) is not { Length: > 0 } text)
        {
            return otherwise;
        }

        if (ushort.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var port) && port > 0)
        {
            return port;
        }

        throw new CommandLineException($"{option} = {text} is not a port number", ExitCode.Failure);
    }
}
