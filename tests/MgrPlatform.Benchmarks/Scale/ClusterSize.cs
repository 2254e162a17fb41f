using System.Globalization;
using System.Numerics;
using System.Text;

namespace MgrPlatform.Benchmarks.Scale;

/// <summary>The shape of a simulated cluster: 20 OSDs per host, 10 hosts per rack, and pools of at most 65,536 PGs.</summary>
internal sealed record ClusterSize(int Osds, int Pgs)
{
    public const int OsdsPerHost = 20;
    public const int HostsPerRack = 10;
    public const int OsdsPerRack = OsdsPerHost * HostsPerRack;
    public const double OsdWeight = 3.6; // The root of 10,000 OSDs must weigh less than 65,536.
    private const int MaxPgsPerPool = 65536;

    public int PgsPerPool { get; init; } = Math.Min(Pgs, MaxPgsPerPool);

    public int Pools => Pgs / PgsPerPool;

    /// <summary>With a power of two of PGs, and up to 100 PG copies per OSD.</summary>
    public static ClusterSize Of(int osds) => new(osds, 1 << BitOperations.Log2((uint)osds * 100 / 3));

    /// <param name="text">"OSDS", "OSDS,PGS", or null.</param>
    public static ClusterSize? Parse(string? text) => text?.Split(',') switch
    {
        null => null,
        [var osds] => Of(int.Parse(osds, CultureInfo.InvariantCulture)),
        [var osds, var pgs] => new(int.Parse(osds, CultureInfo.InvariantCulture), int.Parse(pgs, CultureInfo.InvariantCulture)),
        _ => throw new FormatException($"'{text}' is not OSDS or OSDS,PGS"),
    };

    public static string HostOf(int osd) => $"host{osd / OsdsPerHost}";

    /// <summary>The CRUSH map as input for <c>crushtool</c>.</summary>
    public string CrushText()
    {
        var text = new StringBuilder("""
            tunable choose_local_tries 0
            tunable choose_local_fallback_tries 0
            tunable choose_total_tries 50
            tunable chooseleaf_descend_once 1
            tunable chooseleaf_vary_r 1
            tunable chooseleaf_stable 1
            tunable straw_calc_version 1
            tunable allowed_bucket_algs 54

            """);
        for (var osd = 0; osd < Osds; osd++)
        {
            text.AppendLine(CultureInfo.InvariantCulture, $"device {osd} osd.{osd} class hdd");
        }

        text.AppendLine("type 0 osd\ntype 1 host\ntype 3 rack\ntype 11 root");
        var hosts = Enumerable.Range(0, Osds).GroupBy(HostOf).ToList();
        foreach (var host in hosts)
        {
            AppendBucket(text, "host", host.Key, host.Select(static osd => FormattableString.Invariant($"osd.{osd} weight {OsdWeight}")));
        }

        var racks = hosts.Select(static host => host.Key).Chunk(HostsPerRack).ToList();
        for (var rack = 0; rack < racks.Count; rack++)
        {
            AppendBucket(text, "rack", $"rack{rack}", racks[rack]);
        }

        AppendBucket(text, "root", "default", Enumerable.Range(0, racks.Count).Select(static rack => $"rack{rack}"));
        text.AppendLine("""
            rule replicated_rule {
            id 0
            type replicated
            min_size 1
            max_size 10
            step take default
            step chooseleaf firstn 0 type host
            step emit
            }
            """);
        return text.ToString();
    }

    private static void AppendBucket(StringBuilder text, string type, string name, IEnumerable<string> items)
    {
        text.AppendLine(CultureInfo.InvariantCulture, $"{type} {name} {{\nalg straw2\nhash 0");
        foreach (var item in items)
        {
            text.Append("item ").AppendLine(item);
        }

        text.AppendLine("}");
    }
}
