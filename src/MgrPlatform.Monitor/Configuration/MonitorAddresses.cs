using System.Net;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Configuration;

/// <summary>Where monitors listen.</summary>
public static class MonitorAddresses
{
    internal const ushort Msgr2Port = 3300;
    public const ushort LegacyPort = 6789;

    /// <summary>Ceph's ports of messenger v2 and v1 at an address that names none; else null.</summary>
    public static EntityAddressVector? Usual(string text) =>
        text.AsSpan().ContainsAny('.', ':') && IPEndPoint.TryParse(text, out var host) && host.Port == 0 && IPAddress.TryParse(text, out _)
            ? AtDefaultPorts(host.Address, usesLegacy: true)
            : null;

    /// <summary>Ceph's port of messenger v2 at this address, followed by that of v1 if it is used.</summary>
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

    /// <summary>Whether both lead to the same monitor over messenger v2.</summary>
    internal static bool AreOfOnePort(string one, string other) => Port(one)?.Equals(Port(other)) == true;

    private static IPEndPoint? Port(string text) =>
        EntityAddressParser.TryParse(text, EntityAddressType.Msgr2, out EntityAddressVector? addresses) ? addresses.Msgr2?.EndPoint : null;
}
