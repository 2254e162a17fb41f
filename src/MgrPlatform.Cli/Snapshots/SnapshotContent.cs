using MgrPlatform.Client.Monitors;
using MgrPlatform.Commands;
using MgrPlatform.Manager.Pg.Documents;
using MgrPlatform.Manager.State;
using MgrPlatform.Snapshots;
using MgrPlatform.Snapshots.Privacy;

namespace MgrPlatform.Cli.Snapshots;

/// <summary>What goes into the file. The documents are made from the filtered maps, so they contain nothing that the maps lack.</summary>
internal sealed record SnapshotContent(ClusterSnapshot Snapshot, IReadOnlyDictionary<string, ReadOnlyMemory<byte>> Documents)
{
    /// <summary><c>pg_dump</c> and <c>pg_stats</c> take up to 3 KiB per PG. With more PGs, they exceed a document's limit.</summary>
    private const int MaxDumpedPgs = 80_000;

    private static readonly string[] DocumentNames =
    [
        "osd_map", "osd_map_tree", "osd_map_crush", "fs_map", "mon_map", "mgr_map", "health", "osd_metadata", "mds_metadata", "devices",
        "data_source", .. PgDocuments.Names.Order(StringComparer.Ordinal),
    ];

    /// <exception cref="SnapshotException">A reader would refuse the result.</exception>
    public static SnapshotContent Of(CapturedCluster captured, bool anonymize, params string[] modules)
    {
        if (modules.Except(captured.MgrMap.AvailableModules.Select(static module => module.Name)).FirstOrDefault() is { } unknown)
        {
            throw new SnapshotException($"--module-options: the manager has no module '{unknown}'; see 'ceph mgr module ls'");
        }

        var cluster = SecretFilter.Apply(captured, modules, hideCustomNames: anonymize);
        cluster = anonymize ? Anonymizer.Apply(cluster) : cluster;
        if (SnapshotCheck.FindProblem(cluster.Snapshot) is { } problem)
        {
            throw new SnapshotException($"cannot take a snapshot of this cluster: {problem}");
        }

        var source = DocumentsOf(cluster);
        var hasManyPgs = cluster.Snapshot.PgMap.Pgs.Count > MaxDumpedPgs;
        var documents = new OrderedDictionary<string, ReadOnlyMemory<byte>>();
        foreach (var name in DocumentNames.Where(name => name != "health" || captured.Health is not null))
        {
            var isTooLarge = hasManyPgs && name is "pg_dump" or "pg_stats";
            var document = isTooLarge ? null : source.Find(name);
            if (isTooLarge || document?.Json.Length > SnapshotFormat.MaxDocumentBytes)
            {
                cluster = cluster.WithOmission($"The document {name} is too large for the test hosts. A replica has it.");
            }
            else if (document is not null)
            {
                documents[name] = document.Json;
            }
        }

        return new SnapshotContent(cluster.Snapshot, documents);
    }

    private static OfflineDocuments DocumentsOf(CapturedCluster cluster)
    {
        var snapshot = cluster.Snapshot;
        MonitorEvent[] maps =
        [
            new MonitorEvent.MonMapChanged(snapshot.MonMap),
            new MonitorEvent.FsMapChanged(snapshot.FsMap),
            new MonitorEvent.MgrMapChanged(cluster.MgrMap),
            new MonitorEvent.DigestArrived(MonStatus: "", cluster.Health is { } health ? JsonBytes.Text(json => health.WriteTo(json)) : ""),
        ];
        return new OfflineDocuments(snapshot.OsdMap, snapshot.PgMap, maps, snapshot.Metadata, DataSource.Of(snapshot));
    }
}
