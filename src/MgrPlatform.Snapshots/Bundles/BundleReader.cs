using MgrPlatform.Snapshots.Reports;

namespace MgrPlatform.Snapshots.Bundles;

/// <summary>Chooses the run of a collector to read, because a bundle can hold several hosts, days or clusters.</summary>
internal static class BundleReader
{
    private const string NoHistory = "Logs, crash reports and older OSD maps are not read, so recent changes and crashes are unknown.";

    /// <exception cref="SnapshotException">The bundle does not describe exactly one cluster.</exception>
    public static ClusterSnapshot Read(BundleContent bundle)
    {
        var maps = bundle.Files.Select(FindOsdMap).OfType<SavedMap>()
            .OrderByDescending(static map => (map.File.Command == BundleLayout.Report, map.Epoch, map.Time)).ToList();
        if (maps is not [var newest, ..])
        {
            throw new SnapshotException($"{bundle.Name} {DescribeWithoutMap(bundle)}");
        }

        if (maps.Find(map => map.Fsid != newest.Fsid) is { } other)
        {
            throw new SnapshotException(
                $"{bundle.Name} has files of several clusters: {newest.File.Path} is from {newest.Fsid}, "
                + $"and {other.File.Path} is from {other.Fsid}; use a folder with only one of them");
        }

        var run = new CollectorRun(bundle.Files.Where(file => file.Run == newest.File.Run).OrderBy(file => file != newest.File));
        var snapshot = new SnapshotAssembler(run, bundle.Name).Assemble();
        List<string> notes = [$"Files used: {string.Join(", ", run.UsedNames)}.", NoHistory];
        if (maps.Exists(map => map.File.Run != newest.File.Run))
        {
            notes.Add($"The cluster was collected several times. Only {newest.File.Path} and the files collected with it were used.");
        }

        return snapshot with { Omissions = [.. notes, .. snapshot.Omissions] };
    }

    private static SavedMap? FindOsdMap(BundleFile file)
    {
        return file.Command switch
        {
            BundleLayout.Report => file.Read(report => Identify(report["osdmap"].Required, report["timestamp"])),
            BundleLayout.OsdDump => file.Read(map => Identify(map, map["modified"])),
            _ => null,
        };

        SavedMap Identify(ReportValue map, ReportValue time) =>
            new(file, SnapshotFormat.Printable(map["fsid"].Text("")), map["epoch"].Number<uint>(), time.Time().ToDateTimeOffset());
    }

    private static string DescribeWithoutMap(BundleContent bundle)
    {
        var files = new CollectorRun(bundle.Files);
        if (files.Has(BundleLayout.Report))
        {
            return $"lacks the output of 'ceph report': {files.WhyMissing(BundleLayout.Report)}; {ForeignInput.Remedy}";
        }

        if (bundle.HasSnapshotManifest)
        {
            return $"is an unpacked or repacked snapshot; it must be a tar.gz archive whose first entry is {SnapshotFormat.ManifestEntry}";
        }

        return bundle.InnerArchive is { } inner
            ? $"has no file such as ceph_report or report.json, but it contains {inner}; use that file itself, or {ForeignInput.Remedy}"
            : $"has no file such as ceph_report or report.json; use the bundle of a monitor's host, or {ForeignInput.Remedy}";
    }

    private sealed record SavedMap(BundleFile File, string Fsid, uint Epoch, DateTimeOffset Time);
}
