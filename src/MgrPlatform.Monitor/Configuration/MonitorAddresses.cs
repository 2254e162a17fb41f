using System.Net;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Configuration;

/// <summary>Where monitors listen.</summary>
public static class MonitorAddresses
{
    /// <summary>Ceph's ports of messenger v2 and v1 at an address that names none; else null.</summary>
    public static EntityAddressVector? Usual(string text) =>
        text.AsSpan().ContainsAny('.', ':') && IPEndPoint.TryParse(text, out var host) && host.Port == 0 && IPAddress.TryParse(text, out _)
            ? new EntityAddressVector([
                new EntityAddress(EntityAddressType.Msgr2, 0, new IPEndPoint(host.Address, 3300)),
                new EntityAddress(EntityAddressType.Legacy, 0, new IPEndPoint(host.Address, 6789))])
            : null;

    /// <summary>Whether both lead to the same monitor over messenger v2.</summary>
    internal static bool AreOfOnePort(string one, string other) => Port(one)?.Equals(Port(other)) == true;

    private static IPEndPoint? Port(string text) =>
        EntityAddressParser.TryParse(text, EntityAddressType.Msgr2, out EntityAddressVector? addresses) ? addresses.Msgr2?.EndPoint : null;
}
