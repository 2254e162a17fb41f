using System.Globalization;
using System.Net;
using System.Net.Sockets;
using MgrPlatform.Commands;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Client.Configuration;

/// <summary>
/// Finds the initial monitor addresses: from <c>mon_host</c>, or else from the <c>[mon.x]</c> sections, or else from DNS SRV
/// records. Only msgr2 addresses are returned. A host that is listed only with port 6789 is tried on port 3300.
/// </summary>
public static class MonitorHosts
{
    public const int DefaultPort = 3300;

    private const int LegacyPort = 6789;

    /// <summary>Resolves a host name to its addresses.</summary>
    public delegate Task<IPAddress[]> Resolve(string host, CancellationToken cancellationToken);

    /// <exception cref="ClientException">
    /// No monitor is configured, an entry cannot be parsed or resolved, or no entry yields a msgr2 address.
    /// </exception>
    public static Task<IReadOnlyList<EntityAddress>> FindAsync(CephConfiguration configuration, CancellationToken cancellationToken) =>
        FindAsync(configuration, Dns.GetHostAddressesAsync, cancellationToken, MonitorRecords.Find);

    /// <inheritdoc cref="FindAsync(CephConfiguration, CancellationToken)"/>
    public static async Task<IReadOnlyList<EntityAddress>> FindAsync(
        CephConfiguration configuration,
        Resolve resolve,
        CancellationToken cancellationToken,
        Func<string, IReadOnlyList<string>>? findRecords = null)
    {
        var hosts = configuration.Get("mon_host_override", configuration.Get("mon_host", ""));
        var text = hosts.Length > 0 ? hosts : string.Join(' ', configuration.MonitorSections());
        var isFromDns = string.IsNullOrWhiteSpace(text);
        var service = configuration.Get("mon_dns_srv_name", "ceph-mon");
        if (isFromDns && findRecords is not null)
        {
            text = string.Join(' ', await Task.Run(() => findRecords(service), cancellationToken).WaitAsync(cancellationToken));
        }

        if (string.IsNullOrWhiteSpace(text))
        {
            throw new ClientException(
                Errno.NotFound,
                configuration.Path.Length > 0
                    ? $"{configuration.Path} lists no monitor: add mon_host = ADDRESS to [global]"
                    : "no ceph.conf found in /etc/ceph, ~/.ceph or the current directory; pass one with -c, or a monitor with -m");
        }

        List<EntityAddress> found = [];
        List<IPEndPoint> legacy = [];
        foreach (var part in Split(text))
        {
            var reading = isFromDns ? ReadTargetAsync(part, resolve, cancellationToken) : ReadAsync(part, resolve, cancellationToken);
            foreach (var address in await reading)
            {
                if (address is { Type: EntityAddressType.Legacy, EndPoint: { } endPoint })
                {
                    legacy.Add(endPoint);
                }
                else if (!found.Contains(address))
                {
                    found.Add(address);
                }
            }
        }

        // With any other v1 port, the monitor on port 3300 of that host is likely to belong to another cluster.
        foreach (var endPoint in legacy.Where(static endPoint => endPoint.Port is LegacyPort or 0))
        {
            if (!found.Exists(address => endPoint.Address.Equals(address.EndPoint?.Address)))
            {
                found.Add(new EntityAddress(EntityAddressType.Msgr2, 0, new IPEndPoint(endPoint.Address, DefaultPort)));
            }
        }

        if (found.Count == 0 && isFromDns)
        {
            throw new ClientException(
                Errno.NotFound,
                $"no target of the DNS SRV records {MonitorRecords.NameFor(service)} has an address ({text}); fix them, or set mon_host");
        }

        return found.Count > 0 ? found : throw new ClientException(
            Errno.NotSupported,
            legacy.Count > 0
                ? $"mon_host = {text} has only legacy (v1) addresses; mgrp connects only over msgr2: add v2:HOST:PORT"
                : $"mon_host = {text} lists no monitor");
    }

    /// <summary>Splits at commas, semicolons and white space, except inside brackets.</summary>
    public static IEnumerable<string> Split(string text)
    {
        var depth = 0;
        var start = 0;
        for (var i = 0; i <= text.Length; i++)
        {
            var letter = i < text.Length ? text[i] : ',';
            depth += letter switch { '[' => 1, ']' => -1, _ => 0 };
            if ((depth <= 0 && letter is ',' or ';' or ' ' or '\t') || i == text.Length)
            {
                if (i > start)
                {
                    yield return text[start..i];
                }

                start = i + 1;
            }
        }
    }

    /// <summary>As in Ceph, an SRV record whose target has no address is skipped, because records outlive retired monitors.</summary>
    private static async Task<IReadOnlyList<EntityAddress>> ReadTargetAsync(
        string target, Resolve resolve, CancellationToken cancellationToken)
    {
        try
        {
            return await ReadAsync(target, resolve, cancellationToken);
        }
        catch (ClientException)
        {
            return [];
        }
    }

    private static async Task<IReadOnlyList<EntityAddress>> ReadAsync(string part, Resolve resolve, CancellationToken cancellationToken)
    {
        if (EntityAddressParser.TryParse(part, EntityAddressType.Any, out EntityAddressVector? vector))
        {
            return [.. vector.Addresses.Select(Settle)];
        }

        var (host, port) = SplitPort(part);
        try
        {
            var addresses = await resolve(host, cancellationToken);
            if (addresses.Length > 0)
            {
                return [.. addresses.Select(ip => Settle(new EntityAddress(EntityAddressType.Any, 0, new IPEndPoint(ip, port))))];
            }
        }
        catch (Exception error) when (error is SocketException or ArgumentException)
        {
            throw new ClientException(
                Errno.NotFound, $"mon_host: \"{part}\" is not an address or a resolvable host name: {error.Message}", error);
        }

        throw new ClientException(Errno.NotFound, $"mon_host: the host \"{host}\" has no address");
    }

    private static (string Host, int Port) SplitPort(string part)
    {
        var colon = part.LastIndexOf(':');
        return colon > 0 && ushort.TryParse(part.AsSpan(colon + 1), NumberStyles.None, CultureInfo.InvariantCulture, out var port)
            ? (part[..colon], port)
            : (part, 0);
    }

    /// <summary>
    /// Fills in a missing protocol and port. Without a prefix, port 6789 means v1 and any other port means v2. The default v2 port
    /// is 3300.
    /// </summary>
    private static EntityAddress Settle(EntityAddress address)
    {
        var port = address.EndPoint?.Port ?? 0;
        var type = address.Type;
        if (type == EntityAddressType.Any)
        {
            type = port == LegacyPort ? EntityAddressType.Legacy : EntityAddressType.Msgr2;
        }

        var settled = address with { Type = type };
        return port == 0 && type == EntityAddressType.Msgr2 && address.EndPoint is { } endPoint
            ? settled with { EndPoint = new IPEndPoint(endPoint.Address, DefaultPort) }
            : settled;
    }
}
