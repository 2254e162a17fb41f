using MgrPlatform.Snapshots.Reports;

namespace MgrPlatform.Snapshots.Bundles;

/// <summary>Chooses the run of a collector to read, because a bundle can hold several hosts, days or clusters.</summary>
internal static class BundleReader
{
    private const string NoHistory = "Logs, crash reports and older OSD maps are not read, so recent changes and crashes are unknown.";

    private static readonly string[] ReportSubstitutes = [BundleLayout.CrushDump, BundleLayout.PgDump];

    /// <exception cref="SnapshotException">The bundle does not describe exactly one cluster.</exception>
    public static ClusterSnapshot Read(BundleContent bundle)
    {
        var maps = bundle.Files.Select(FindOsdMap).OfType<SavedMap>()
            .OrderByDescending(static map => (map.Epoch, map.File.Command == BundleLayout.Report, map.Time)).ToList();
        var usable = WithoutUnrelated(bundle, maps);
        maps.RemoveAll(map => !usable.Contains(map.File));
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

        var files = maps.Select(static map => map.File).Union(usable).Where(file => file.Run == newest.File.Run).ToList();
        var outdated = maps.FindAll(map => files.Contains(map.File) && map.OsdStates != newest.OsdStates);
        if (ReportSubstitutes.All(command => files.Exists(file => file.Command == command && file.Problem is null)))
        {
            outdated.ForEach(map => map.File.Problem = $"was not used, because {newest.File.Path} has newer OSD states");
        }

        var run = new CollectorRun(files);
        var snapshot = new SnapshotAssembler(run, bundle.Name).Assemble();
        List<string> notes = [$"Files used: {string.Join(", ", run.UsedNames)}.", NoHistory];
        if (outdated.Exists(map => map.Epoch == snapshot.OsdMap.Epoch))
        {
            notes.Add($"The result is out of date: {newest.File.Path} has newer OSD states, but lacks the other dumps.");
        }

        if (maps.Exists(map => map.File.Run != newest.File.Run))
        {
            notes.Add($"The cluster was collected several times. Only {newest.File.Path} and the files collected with it were used.");
        }

        return snapshot with { Omissions = [.. notes, .. snapshot.Omissions] };
    }

    /// <summary>If files with the usual names describe a cluster, others count only in their folder, and only for that cluster.</summary>
    private static List<BundleFile> WithoutUnrelated(BundleContent bundle, List<SavedMap> maps)
    {
        if (maps.Find(static map => !map.File.IsRenamed) is not { } named)
        {
            // The documents of an unpacked snapshot look like dumps, but are not all that it has.
            var isSnapshot = bundle.HasSnapshotManifest && !maps.Exists(static map => map.File.Command == BundleLayout.Report);
            return isSnapshot ? [] : [.. bundle.Files];
        }

        var isMixed = maps.Exists(map => map.Fsid != named.Fsid);
        return [.. bundle.Files.Where(file => !file.IsRenamed || (file.Run == named.File.Run && !isMixed))];
    }

    private static SavedMap? FindOsdMap(BundleFile file)
    {
        return file.Command switch
        {
            BundleLayout.Report => file.Read(report => Identify(report["osdmap"].Required, report["timestamp"])),
            BundleLayout.OsdDump => file.Read(map => Identify(map, map["modified"])),
            _ => null,
        };

        SavedMap Identify(ReportValue map, ReportValue time) => new(
            file,
            SnapshotFormat.Printable(map["fsid"].Text("")),
            map["epoch"].Number<uint>(),
            time.Time().ToDateTimeOffset(),
            string.Concat(map["osds"].Items.Select(static osd => (osd["up"].Number<int>(), osd["in"].Number<int>()))));
    }

    private static string DescribeWithoutMap(BundleContent bundle)
    {
        var files = new CollectorRun(bundle.Files);
        if (files.Has(BundleLayout.Report))
        {
            return $"lacks the output of 'ceph report': {files.WhyMissing(BundleLayout.Report)}; {ForeignInput.Remedy}";
        }

        if (bundle.HasTooManyRenamed)
        {
            return "is too large: its JSON dumps exceed 1 GiB or 1000 files; use a folder with only the newest ones";
        }

        if (bundle.HasSnapshotManifest)
        {
            return $"is an unpacked or repacked snapshot; it must be a tar.gz archive whose first entry is {SnapshotFormat.ManifestEntry}";
        }

        return bundle.InnerArchive is { } inner
            ? $"has no file such as ceph_report or report.json, but it contains {inner}; use that file itself, or {ForeignInput.Remedy}"
            : $"has no file such as ceph_report or report.json; use the bundle of a monitor's host, or {ForeignInput.Remedy}";
    }

    private sealed record SavedMap(BundleFile File, string Fsid, uint Epoch, DateTimeOffset Time, string OsdStates);
}
