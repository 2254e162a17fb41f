using MgrPlatform.Linux;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Client.Configuration;

/// <summary>
/// Finds monitors in DNS SRV records. Like Ceph, it uses the C library, which follows the host's search domains.
/// </summary>
internal static class MonitorRecords
{
    /// <param name="option"><c>mon_dns_srv_name</c>: <c>ceph-mon</c>, or <c>ceph-mon_example.com</c> with a domain.</param>
    public static string NameFor(string option) =>
        option.Split('_', 2) is [var service, var domain] ? $"_{service}._tcp.{domain}" : $"_{option}._tcp";

    /// <summary>Each as <c>host:port</c>; none if the query fails. Blocks for as long as resolv.conf allows.</summary>
    public static IReadOnlyList<string> Find(string option) =>
        ServiceRecords.Read(DnsResolver.Search(NameFor(option), ServiceRecords.Type));
}
