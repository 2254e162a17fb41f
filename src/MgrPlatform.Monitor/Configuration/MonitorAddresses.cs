using System.Net;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Configuration;

/// <summary>Builds and compares monitor addresses.</summary>
public static class MonitorAddresses
{
    internal const ushort Msgr2Port = 3300;
    public const ushort LegacyPort = 6789;

    /// <summary>
    /// For an IP address without a port, returns that address with Ceph's default v2 and v1 ports. Otherwise returns null.
    /// </summary>
    public static EntityAddressVector? Usual(string text) =>
        text.AsSpan().ContainsAny('.', ':') && IPEndPoint.TryParse(text, out var host) && host.Port == 0 && IPAddress.TryParse(text, out _)
            ? AtDefaultPorts(host.Address, usesLegacy: true)
            : null;

    /// <summary>Returns the address with Ceph's default v2 port, followed by the default v1 port if v1 is used.</summary>
    public static EntityAddressVector AtDefaultPorts(IPAddress address, bool usesLegacy)
    {
        var modern = new EntityAddress(EntityAddressType.Msgr2, 0, new IPEndPoint(address, Msgr2Port));
        var legacy = new EntityAddress(EntityAddressType.Legacy, 0, new IPEndPoint(address, LegacyPort));
        return new EntityAddressVector(usesLegacy ? [modern, legacy] : [modern]);
    }

    /// <summary>Where to listen for an address of the monmap. A port in <c>public_bind_addr</c> applies to messenger v2.</summary>
    internal static IPEndPoint ToBind(EntityAddress advertised, IPEndPoint? bind)
    {
        if (bind is null)
        {
            return advertised.EndPoint!;
        }

        return bind.Port == 0 || advertised.Type == EntityAddressType.Legacy ? new(bind.Address, advertised.EndPoint!.Port) : bind;
    }

    /// <summary>Whether both address vectors have the same v2 IP address and port.</summary>
    internal static bool HaveSameEndpoint(string one, string other) => Port(one)?.Equals(Port(other)) == true;

    private static IPEndPoint? Port(string text) =>
        EntityAddressParser.TryParse(text, EntityAddressType.Msgr2, out EntityAddressVector? addresses) ? addresses.Msgr2?.EndPoint : null;
}
