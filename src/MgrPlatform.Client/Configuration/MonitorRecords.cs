using System.Runtime.InteropServices;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Client.Configuration;

/// <summary>
/// Monitors that DNS names in SRV records. Asked through the C library, as Ceph does: it alone follows the host's search domains.
/// </summary>
internal static partial class MonitorRecords
{
    private const int Internet = 1;

    /// <param name="option"><c>mon_dns_srv_name</c>: <c>ceph-mon</c>, or <c>ceph-mon_example.com</c> with a domain.</param>
    public static string NameFor(string option) =>
        option.Split('_', 2) is [var service, var domain] ? $"_{service}._tcp.{domain}" : $"_{option}._tcp";

    /// <summary>Each as <c>host:port</c>; none when nobody answers. Blocks for as long as resolv.conf allows.</summary>
    public static IReadOnlyList<string> Find(string option)
    {
        var reply = new byte[ushort.MaxValue];
        int length;
        try
        {
            length = Search(NameFor(option), Internet, ServiceRecords.Type, reply, reply.Length);
        }
        catch (EntryPointNotFoundException)
        {
            length = SearchWithLibresolv(NameFor(option), Internet, ServiceRecords.Type, reply, reply.Length);
        }

        return ServiceRecords.Read(reply.AsSpan(0, Math.Clamp(length, 0, reply.Length)));
    }

    [LibraryImport("libc", EntryPoint = "res_search", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Search(string name, int @class, int type, Span<byte> reply, int length);

    /// <summary>The same function before glibc 2.34.</summary>
    [LibraryImport("libresolv.so.2", EntryPoint = "__res_search", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int SearchWithLibresolv(string name, int @class, int type, Span<byte> reply, int length);
}
