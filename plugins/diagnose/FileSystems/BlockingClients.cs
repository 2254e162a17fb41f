using System.Text.RegularExpressions;

namespace MgrPlatform.Plugins.Diagnose.FileSystems;

/// <summary>Finds the clients that hold up an MDS or other clients.</summary>
internal static partial class BlockingClients
{
    private const string Eviction = "https://docs.ceph.com/en/latest/cephfs/eviction/";

    private static readonly Kind[] Kinds =
    [
        new(MdsReports.LateRelease, Harm.BlockedIo, "does not release capabilities that other clients need", MdsReports.SlowRequest),
        new("MDS_CLIENT_RECALL", Harm.Slowness, "does not shrink its cache, so the MDS cannot shrink its own", "MDS_CACHE_OVERSIZED"),
        new("MDS_CLIENT_OLDEST_TID", Harm.Slowness, "does not acknowledge completed requests, so the MDS must keep them", MdsReports.Trim),
    ];

    public static IEnumerable<Finding> Find(FileSystem system, Mds mds, MdsReports reports) =>
        from kind in Kinds
        from detail in reports.Of(mds, kind.Code)
        let match = Pattern().Match(detail)
        where match.Success
        let id = match.Groups["id"].Value
        select new Finding("MDS_CLIENT_BLOCKING", kind.Harm, $"client.{id}", $"client.{id} ({match.Groups["name"]}) {kind.Fault}.")
        {
            Evidence = [detail, .. reports.Of(mds, kind.Consequence)],
            Affects = $"It holds up rank {mds.Rank} of file system {system.Name}.",
            Advice = "Check the client's host, and its connection to the OSDs. Eviction loses the data that it has not written yet. "
                + "Its session shows its address and mount point, and reading that needs the capability mds 'allow *'.",
            Fix = Wording.Ceph("tell", mds.Name, "session", "ls", $"id={id}"),
            Link = Eviction,
            Explains = reports.Explain(mds, kind.Code, kind.Consequence),
        };

    [GeneratedRegex(@"\): Client (?<name>.*) failing to .*client_id: (?<id>[0-9]+)")]
    private static partial Regex Pattern();

    private sealed record Kind(string Code, Harm Harm, string Fault, string Consequence);
}
