using System.Text.Json;
using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Maps.Pg;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Snapshots.Reports;

/// <summary>Converts the output of <c>ceph report</c> to a snapshot. Its maps are exact, and its statistics are estimates.</summary>
internal static class ReportReader
{
    private const string NoOptions =
        "A report has no options, so Ceph's defaults are assumed. 'mgrp snapshot' saves options and exact sizes.";

    public static ClusterSnapshot Read(Stream file, string name)
    {
        try
        {
            using var document = DumpJson.Parse(ReportText.ReadJson(file, name));
            var report = new ReportValue(document.RootElement);
            if (!report["crushmap"].Exists)
            {
                throw new SnapshotException($"{name} {ForeignInput.DescribeJson(key => report[key].Exists)}");
            }

            return EstimateStatistics(report, ReadMaps(report), NoOptions);
        }
        catch (JsonException error)
        {
            throw new SnapshotException(
                $"{name} has invalid JSON in line {error.LineNumber + 1}, column {error.BytePositionInLine + 1}; "
                + "save the report again with 'ceph report > FILE'",
                error);
        }
        catch (Exception error) when (error is InvalidDataException or WireFormatException or InvalidOperationException)
        {
            // JsonElement throws the last one for a string with half a surrogate pair.
            throw new SnapshotException($"{name} is not a valid report: {SnapshotFormat.Printable(error.Message)}", error);
        }
    }

    /// <summary>Reads everything but the statistics.</summary>
    public static ClusterSnapshot ReadMaps(ReportValue report)
    {
        var map = OsdMapJson.Read(report["osdmap"].Required, CrushJson.Read(report["crushmap"]));
        var time = report["timestamp"].Time() is { IsZero: false } stamp ? stamp : map.Client.Modified;
        return Checked(new ClusterSnapshot
        {
            IsFromReport = true,
            Created = time.ToDateTimeOffset(),
            CephVersion = SnapshotFormat.Printable(report["version"].Text("")),
            OsdMap = map,
            PgMap = new PgMapImage(),
            FsMap = FsMapJson.Read(report["fsmap"].Required),
            MonMap = MonMapJson.Read(report["monmap"].Required),
            Health = report["health"].Text(""),
            OldestOsdEpoch = report["osdmap_first_committed"] is { Exists: true } oldest ? oldest.Number<uint>() : null,
            Metadata = MetadataOf(report).Where(osd => map.Exists(osd.Key))
                .ToDictionary(static osd => $"osd.{osd.Key}", static IReadOnlyDictionary<string, string> (osd) => FieldsOf(osd.Value)),
            Omissions = [.. OsdMapJson.UnknownReleases(report["osdmap"])],
        });
    }

    /// <summary>Must be called before memory is allocated for each PG.</summary>
    public static ClusterSnapshot Checked(ClusterSnapshot maps) =>
        SnapshotCheck.FindProblem(maps) is { } problem ? throw new InvalidDataException(problem) : maps;

    /// <param name="limits">Further omissions of the source.</param>
    public static ClusterSnapshot EstimateStatistics(ReportValue report, ClusterSnapshot maps, params string[] limits)
    {
        const string estimated =
            "PG sizes and OSD usage are estimated, because a report has only the totals of each pool and device class.";
        var map = maps.OsdMap;
        var pgs = EstimatedPg.PlaceAll(map);
        var guessed = PgStateEstimator.Assign(report, map, pgs);
        var statistics = new UsageEstimator(report, map, MetadataOf(report)).Estimate(pgs, UTime.From(maps.Created));
        var notes = Notes(guessed, CountMismatches(report, map, pgs));
        return maps with { PgMap = statistics, Omissions = [.. maps.Omissions, estimated, .. limits, .. notes] };
    }

    private static OrderedDictionary<int, ReportValue> MetadataOf(ReportValue report) =>
        report["osd_metadata"].ById(static osd => osd["id"].Number<int>(), static osd => osd);

    private static OrderedDictionary<string, string> FieldsOf(ReportValue osd) =>
        new(osd.Texts().Where(static field => field.Key != "id"));

    /// <summary>The report's PG count for each OSD is an independent check of the computed placement.</summary>
    private static int CountMismatches(ReportValue report, OsdMap map, List<EstimatedPg> pgs)
    {
        var acting = pgs.SelectMany(static pg => pg.Placement.Acting).CountBy(static osd => osd).ToDictionary();
        var primary = pgs.CountBy(static pg => pg.Placement.UpPrimary).ToDictionary();
        return report["num_pg_by_osd"].Items.Count(counts =>
        {
            var osd = counts["osd"].Number<int>();
            var reported = (counts["num_acting_pg"].Number<int>(), counts["num_primary_pg"].Number<int>());
            return map.Exists(osd) && reported != (acting.GetValueOrDefault(osd), primary.GetValueOrDefault(osd));
        });
    }

    private static IEnumerable<string> Notes(int guessedPgs, int mismatchedOsds)
    {
        if (guessedPgs > 0)
        {
            yield return $"The report does not name {guessedPgs} of its inactive or damaged PGs, so the most likely ones were chosen.";
        }

        if (mismatchedOsds > 0)
        {
            yield return $"The report's PG counts differ from the computed placement on {mismatchedOsds} of the OSDs; "
                + "PGs may have been peering or stale.";
        }
    }
}
