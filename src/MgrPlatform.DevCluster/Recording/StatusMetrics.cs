using System.Collections.Immutable;
using System.Globalization;
using System.Text.RegularExpressions;

namespace MgrPlatform.DevCluster.Recording;

/// <summary>
/// The values in the two tables that Ceph's status module printed for a recorded moment. The moment's commands ran seconds apart, so these
/// values take precedence over the other files, and the same tables are reproduced.
/// </summary>
internal sealed partial class StatusMetrics
{
    /// <param name="WriteOps">Per second, like the other rates.</param>
    public sealed record Osd(long WriteOps, long WriteBytes, long ReadOps, long ReadBytes);

    private StatusMetrics(ImmutableArray<Osd> osds, long requests, ImmutableDictionary<string, long> mds)
    {
        Osds = osds;
        Requests = requests;
        Mds = mds;
    }

    public ImmutableArray<Osd> Osds { get; }

    /// <summary>Requests a second of the active MDS.</summary>
    public long Requests { get; }

    /// <summary>Counters of the active MDS that the table shows.</summary>
    public ImmutableDictionary<string, long> Mds { get; }

    public static StatusMetrics Read(string moment)
    {
        var osds = RecordedFiles.Text(moment, "osd_status.txt").Split('\n')
            .Select(line => line.Split(' ', StringSplitOptions.RemoveEmptyEntries))
            .Where(cells => cells.Length >= 9 && char.IsAsciiDigit(cells[0][0]))
            .Select(cells => new Osd(Count(cells[4]), Bytes(cells[5]), Count(cells[6]), Bytes(cells[7])))
            .ToImmutableArray();
        var table = ColourCode().Replace(RecordedFiles.Text(moment, "fs_status.txt"), "").Split('\n');
        var rank = table.First(line => line.Contains("Reqs:", StringComparison.Ordinal)).Split(' ', StringSplitOptions.RemoveEmptyEntries);
        var clients = table[0].Split(' ')[2];
        var mds = new Dictionary<string, long>
        {
            ["mds_mem.dn"] = Count(rank[6]),
            ["mds_mem.ino"] = Count(rank[7]),
            ["mds_mem.dir"] = Count(rank[8]),
            ["mds_mem.cap"] = Count(rank[9]),
            ["mds_sessions.session_count"] = Count(clients),
        };
        return new StatusMetrics(osds, Count(rank[4]), mds.ToImmutableDictionary());
    }

    private static long Count(string cell) => Scaled(cell, 1000);

    // The table cuts digits off, so the smallest size that prints like this is rounded up.
    private static long Bytes(string cell) => Scaled(cell, 1024);

    private static long Scaled(string cell, long factor)
    {
        var power = " kMGTPE".IndexOf(cell[^1], StringComparison.Ordinal);
        var number = power > 0 ? cell[..^1] : cell;
        var exact = decimal.Parse(number, CultureInfo.InvariantCulture);
        for (var i = 0; i < power; i++)
        {
            exact *= factor;
        }

        return (long)Math.Ceiling(exact);
    }

    [GeneratedRegex("\u001b\\[[0-9;]*m")]
    private static partial Regex ColourCode();
}
