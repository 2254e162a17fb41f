using System.Net;
using MgrPlatform.Cli.Daemons;

namespace MgrPlatform.Cli.Tests.Daemons;

public sealed class ListenAddressChooserTests
{
    private static readonly IPEndPoint Monitor = new(IPAddress.Loopback, 3300);
    private static readonly IPAddress[] Own =
        [IPAddress.Loopback, IPAddress.Parse("192.0.2.17"), IPAddress.Parse("198.51.100.4"), IPAddress.Parse("2001:db8::4")];

    [Theory]
    [InlineData(null, "", "127.0.0.1", 6800, 7300)]
    [InlineData(null, "ms_bind_port_min=24200 ms_bind_port_max=24299", "127.0.0.1", 24200, 24299)]
    [InlineData(null, "public_network=192.0.2.0/24", "192.0.2.17", 6800, 7300)]
    [InlineData(null, "public_network=203.0.113.0/24,198.51.100.9/24", "198.51.100.4", 6800, 7300)]
    [InlineData(null, "public_network=192.0.2.0/24,127.0.0.0/8", "127.0.0.1", 6800, 7300)]
    [InlineData(null, "public_network=2001:db8::/64", "2001:db8::4", 6800, 7300)]
    [InlineData(null, "public_network=192.0.2.0/24,2001:db8::/64 ms_bind_ipv4=false", "2001:db8::4", 6800, 7300)]
    [InlineData(null, "public_network=2001:db8::/64,192.0.2.0/24 ms_bind_ipv6=false", "192.0.2.17", 6800, 7300)]
    [InlineData(null, "public_addr=198.51.100.4 public_network=192.0.2.0/24", "198.51.100.4", 6800, 7300)]
    [InlineData("192.0.2.17:6900", "public_addr=198.51.100.4", "192.0.2.17", 6900, 6900)]
    [InlineData("0.0.0.0:6900", "public_network=192.0.2.0/24", "192.0.2.17", 6900, 6900)]
    public void The_address_follows_the_command_line_or_the_options(string? given, string options, string address, int first, int last)
    {
        var place = ListenAddressChooser.Choose(given, Finder(options), Monitor, () => Own);

        Assert.Equal((address, first, last), (place.Address.ToString(), place.FirstPort, place.LastPort));
    }

    [Theory]
    [InlineData("public_network=203.0.113.0/24", "no address in public_network = 203.0.113.0/24")]
    [InlineData("public_network=eth0", "not a list of networks")]
    [InlineData("public_network=10.0.0.0/33", "not a list of networks")]
    [InlineData("ms_bind_port_min=7000 ms_bind_port_max=6900", "the range from ms_bind_port_min = 7000")]
    [InlineData("ms_bind_port_min=many", "ms_bind_port_min = many is not a port number")]
    public void Unusable_address_options_are_refused_with_the_reason(string options, string words) => Assert.Contains(
        words,
        Assert.Throws<CommandLineException>(() => ListenAddressChooser.Choose(null, Finder(options), Monitor, () => Own)).Message,
        StringComparison.Ordinal);

    private static Func<string, string?> Finder(string options)
    {
        var set = options.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(static option => option.Split('='))
            .ToDictionary(static option => option[0], static option => option[1]);
        return name => set.GetValueOrDefault(name);
    }
}
