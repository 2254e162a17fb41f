using MgrPlatform.Snapshots.Dumps;
using MgrPlatform.Snapshots.Privacy;
using MgrPlatform.Snapshots.Reports;
using MgrPlatform.Wire.Maps.Fs;
using MgrPlatform.Wire.Maps.Mgr;
using MgrPlatform.Wire.Maps.Mon;
using MgrPlatform.Wire.Maps.Pg;

namespace MgrPlatform.Snapshots.Bundles;

/// <summary>Combines the files of one run. The maps come from the report if possible, because it has all of them at one moment.</summary>
internal sealed class SnapshotAssembler(CollectorRun run, string name)
{
    private readonly List<string> _notes = [];

    public ClusterSnapshot Assemble()
    {
        var snapshot = run.Read(BundleLayout.Report, FromReport) ?? FromDumps();
        snapshot = AddMetadata(snapshot, "mon");
        snapshot = AddMetadata(snapshot, "mgr");
        snapshot = snapshot.FsMap.Filesystems.Count > 0 ? AddMetadata(snapshot, "mds") : snapshot;
        snapshot = AddManagersAndOptions(snapshot);
        return snapshot with { Omissions = [.. _notes, .. snapshot.Omissions] };
    }

    private static List<SnapshotOption> ReadOptions(ReportValue rows) =>
    [
        .. rows.Items.Select(static row =>
            new SnapshotOption(row["section"].Text(), row["mask"].Text(""), row["name"].Text(), row["value"].Text())),
    ];

    private ClusterSnapshot FromReport(ReportValue report)
    {
        var maps = ReportReader.ReadMaps(report);
        if (AddStatistics(maps) is { } exact)
        {
            return exact;
        }

        _notes.Add(run.DescribeMissing(BundleLayout.PgDump));
        return ReportReader.EstimateStatistics(report, maps);
    }

    private ClusterSnapshot FromDumps()
    {
        if (run.Has(BundleLayout.Report))
        {
            _notes.Add(run.DescribeMissing(BundleLayout.Report));
        }

        var crush = run.Read(BundleLayout.CrushDump, CrushJson.Read) ?? throw Lacks(BundleLayout.CrushDump);
        var maps = run.Read(BundleLayout.OsdDump, json => ReportReader.Checked(new ClusterSnapshot
        {
            OsdMap = OsdMapJson.Read(json, crush),
            PgMap = new PgMapImage(),
            Omissions = [.. OsdMapJson.UnknownReleases(json)],
        })) ?? throw Lacks(BundleLayout.OsdDump);
        var snapshot = AddMetadata(AddStatistics(maps) ?? throw Lacks(BundleLayout.PgDump), "osd");

        // Modules would take an empty map for a cluster without file systems.
        var usesCephFs = maps.OsdMap.Client.Pools.Values.Any(static pool => pool.Applications.ContainsKey("cephfs"));
        return snapshot with
        {
            Created = snapshot.PgMap.Stamp.ToDateTimeOffset(),
            FsMap = run.Read(BundleLayout.FsDump, ReadFileSystems) ?? (usesCephFs ? throw Lacks(BundleLayout.FsDump) : new FsMap()),
            MonMap = Optional(BundleLayout.MonDump, ReadMonitors) ?? new MonMap(),
            Health = Optional(BundleLayout.Health, static json => json.Having("checks").Text()) ?? "",
        };

        static FsMap ReadFileSystems(ReportValue json) => FsMapJson.Read(json.Having("filesystems"));

        MonMap ReadMonitors(ReportValue json) => json.Having("fsid")["fsid"].Uuid() == maps.OsdMap.Client.Fsid
            ? MonMapJson.Read(json)
            : throw new SnapshotException($"{name} has files of several clusters: 'mon dump' and 'osd dump' have different FSIDs");
    }

    /// <returns>Null if no PG dump fits the maps.</returns>
    private ClusterSnapshot? AddStatistics(ClusterSnapshot maps)
    {
        List<BundleFile> strays = [];
        var snapshot = run.Read(BundleLayout.PgDump, (file, json) =>
        {
            var fit = new PgDumpFit(maps, PgDumpJson.Read(json));
            if (fit.FindMismatch() is { } mismatch)
            {
                strays.Add(file);
                throw new InvalidDataException(mismatch);
            }

            return maps with { IsFromReport = false, PgMap = fit.Statistics, Omissions = [.. maps.Omissions, .. fit.Notes()] };
        });

        // Options have neither an FSID nor a time, so only their neighbors can show that they belong to the maps.
        foreach (var stray in strays)
        {
            run.RejectNeighbors(stray, "was not used, because a PG dump next to it does not fit the maps");
        }

        return snapshot;
    }

    private ClusterSnapshot AddMetadata(ClusterSnapshot snapshot, string type) => Optional(BundleLayout.Metadata(type), json =>
    {
        var metadata = snapshot.Metadata.ToDictionary();
        foreach (var daemon in json.Items.Where(daemon => type != "osd" || snapshot.OsdMap.Exists(daemon["id"].Number<int>())))
        {
            metadata[$"{type}.{daemon[type == "osd" ? "id" : "name"].Text()}"] = MetadataFilter.RemoveUnknown(daemon.Texts());
        }

        return snapshot with { Metadata = metadata };
    }) ?? snapshot;

    private ClusterSnapshot AddManagersAndOptions(ClusterSnapshot snapshot)
    {
        var managers = Optional(BundleLayout.MgrDump, MgrMapJson.Read);
        var options = Optional(BundleLayout.ConfigDump, ReadOptions) ?? [];
        var captured = new CapturedCluster(snapshot with { Options = options }, managers ?? new MgrMap(), Health: null);
        var filtered = SecretFilter.FilterSettings(captured, modules: [], hideCustomNames: false);
        return filtered.Snapshot with
        {
            MgrMapJson = managers is null ? null : MgrMapJson.Write(filtered.MgrMap, snapshot.OsdMap.Daemons.RequireOsdRelease),
            Modules = [.. CapturedCluster.EnabledModules(filtered.MgrMap, snapshot.MonMap).Select(SnapshotFormat.Printable)],
        };
    }

    private T? Optional<T>(string command, Func<ReportValue, T> convert)
        where T : class
    {
        var value = run.Read(command, convert);
        if (value is null)
        {
            _notes.Add(run.DescribeMissing(command));
        }

        return value;
    }

    private SnapshotException Lacks(string command) => new(
        $"{name} lacks the output of 'ceph report' ({run.WhyMissing(BundleLayout.Report)}), "
        + $"and without it needs that of 'ceph {command} -f json' ({run.WhyMissing(command)}); {ForeignInput.Remedy}");
}
