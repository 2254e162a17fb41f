using System.Globalization;
using System.Net;
using MgrPlatform.Cli.Daemons;
using MgrPlatform.Client.Configuration;
using MgrPlatform.Wire.Primitives;
using static MgrPlatform.Monitor.Configuration.MonitorAddresses;

namespace MgrPlatform.Cli.AsCeph;

/// <summary>The members of a new store's monmap when <c>--mkfs</c> gets no <c>--monmap</c>, as under Rook and cephadm.</summary>
/// <param name="Members">In order of rank.</param>
/// <param name="CanOnlyJoin">The new monitor is not among them, so it can join a quorum but never form one.</param>
internal sealed record InitialMonitors(IReadOnlyList<(string Name, EntityAddressVector Addresses)> Members, bool CanOnlyJoin)
{
    /// <summary>
    /// A monitor may help to form a new cluster only if it knows the name of every member. Otherwise two of them could start two clusters
    /// with different monmaps.
    /// </summary>
    /// <param name="own">Empty if no option gives this monitor's address.</param>
    /// <param name="hosts">The monitors in <c>mon_host</c>.</param>
    /// <param name="names"><c>mon_initial_members</c>.</param>
    /// <exception cref="CommandLineException">The monitor could neither form a cluster nor join one.</exception>
    public static InitialMonitors Choose(
        string id, EntityAddressVector own, IReadOnlyList<EntityAddressVector> hosts, IReadOnlyList<string> names)
    {
        var isNamed = names.Count == hosts.Count && names.Distinct(StringComparer.Ordinal).Count() == names.Count;
        var rankByName = isNamed ? names.ToList().IndexOf(id) : -1;
        var rank = own.Msgr2 is null ? rankByName : FindOwn(own, hosts, rankByName);
        if (rank >= 0 && rank == rankByName)
        {
            return new InitialMonitors([.. names.Zip(hosts)], CanOnlyJoin: false);
        }

        if (own.Msgr2 is null)
        {
            throw new CommandLineException(
                $"--mkfs cannot find the address of mon.{id}; set public_addr or public_network, or pass --monmap FILE", ExitCode.Failure);
        }

        var others = hosts.Where((_, index) => index != rank).ToList();
        if (others.Count > 0)
        {
            var unnamed = others.Select(static (host, index) => (string.Create(CultureInfo.InvariantCulture, $"noname-{index}"), host));
            return new InitialMonitors([.. unnamed], CanOnlyJoin: true);
        }

        return names.All(name => name == id)
            ? new InitialMonitors([(id, rank >= 0 ? hosts[rank] : own)], CanOnlyJoin: false)
            : throw new CommandLineException(
                $"mon_initial_members lists {string.Join(", ", names)}, but mon_host has no address other than that of mon.{id}; "
                    + "list every monitor in both options, in the same order",
                ExitCode.Failure);
    }

    /// <summary>Returns this monitor's addresses from its options; empty if they specify none.</summary>
    /// <exception cref="CommandLineException">An option is not an address.</exception>
    public static EntityAddressVector FindOwnAddresses(CephConfiguration configuration)
    {
        var usesLegacy = configuration.Find("ms_bind_msgr1") != "false";
        var text = configuration.Get("public_addrv", configuration.Get("public_addr", ""));
        if (text is "" or "-" or "[]")
        {
            var address = ListenAddressChooser.FindInPublicNetwork(configuration.Find);
            return address is null ? EntityAddressVector.Empty : AtDefaultPorts(address, usesLegacy);
        }

        if (!EntityAddressParser.TryParse(text, EntityAddressType.Msgr2, out EntityAddressVector? given))
        {
            throw new CommandLineException($"'{text}' is not an address; use IP or IP:PORT", ExitCode.Failure);
        }

        return given.Addresses is [{ EndPoint: { Port: 0 or LegacyPort } host }] ? AtDefaultPorts(host.Address, usesLegacy) : given;
    }

    /// <summary>The monitors in <c>mon_host</c>, each with its v1 address if it has one.</summary>
    public static async Task<IReadOnlyList<EntityAddressVector>> FindHostsAsync(
        CephConfiguration configuration, CancellationToken cancellationToken)
    {
        var usesLegacy = configuration.Find("ms_bind_msgr1") != "false";
        Dictionary<IPEndPoint, EntityAddressVector> spelledOut = [];
        foreach (var part in MonitorHosts.Split(configuration.Get("mon_host", "")))
        {
            if (part.Contains("v2:", StringComparison.Ordinal)
                && EntityAddressParser.TryParse(part, EntityAddressType.Msgr2, out EntityAddressVector? vector)
                && vector.Msgr2?.EndPoint is { } endPoint)
            {
                spelledOut[endPoint] = vector;
            }
        }

        return [.. (await MonitorHosts.FindAsync(configuration, cancellationToken)).Select(Complete)];

        EntityAddressVector Complete(EntityAddress address) => spelledOut.GetValueOrDefault(address.EndPoint!)
            ?? (address.EndPoint!.Port == MonitorHosts.DefaultPort ? AtDefaultPorts(address.EndPoint.Address, usesLegacy) : new([address]));
    }

    // Returns this monitor's index in mon_host, or -1. public_addr usually has no port, so an entry with this monitor's name and
    // IP address matches on any port.
    private static int FindOwn(EntityAddressVector own, IReadOnlyList<EntityAddressVector> hosts, int rankByName)
    {
        var endPoint = own.Msgr2!.EndPoint!;
        var exact = hosts.ToList().FindIndex(host => endPoint.Equals(host.Msgr2?.EndPoint));
        var isOwnByName = rankByName >= 0 && endPoint.Address.Equals(hosts[rankByName].Msgr2?.EndPoint?.Address);
        return exact < 0 && isOwnByName ? rankByName : exact;
    }
}
