using System.Globalization;
using MgrPlatform.Wire.Maps.Crush;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Maps.Pg;

namespace MgrPlatform.Snapshots.Bundles;

/// <summary>Decides whether a PG dump, which has no FSID, describes the same cluster and moment as the maps.</summary>
internal sealed class PgDumpFit(ClusterSnapshot maps, PgMapImage dump)
{
    /// <summary>A collector queries many daemons between the two commands, and some of them time out.</summary>
    private static readonly TimeSpan MaxGap = TimeSpan.FromHours(1);

    private static readonly TimeSpan NotableGap = TimeSpan.FromMinutes(1);

    private readonly EpochMatch _match = EpochMatch.Of(maps.OsdMap, dump);

    public PgMapImage Statistics => _match.PgMap;

    private OsdMap Map => maps.OsdMap;

    /// <summary>An OSD dump has only the time of the last change, which can be long before a matching PG dump.</summary>
    private TimeSpan Gap => maps.IsFromReport
        ? (maps.Created - dump.Stamp.ToDateTimeOffset()).Duration()
        : Map.Client.Modified.ToDateTimeOffset() - dump.Stamp.ToDateTimeOffset();

    private int DifferingPgs => _match.LaggingPgs + dump.Pgs.Count - Statistics.Pgs.Count;

    /// <summary>Returns why the dump must not be used, or null.</summary>
    public string? FindMismatch()
    {
        if (Gap > MaxGap)
        {
            return string.Create(CultureInfo.InvariantCulture, $"it was taken {Gap.TotalHours:0.#} h apart from the maps");
        }

        // The epochs in which the OSDs started are a fingerprint of the cluster.
        var started = dump.Osds.Where(static osd => osd.Value.UpFrom > 0).ToList();
        var foreign = started.Count(osd => !Map.Exists(osd.Key) || Map.Daemons.Infos[osd.Key].UpFrom != osd.Value.UpFrom);
        if (foreign * 2 > started.Count)
        {
            return $"it is from another cluster or time: {foreign} of its {started.Count} OSDs do not match the OSD map";
        }

        if (DifferingPgs * 2 > dump.Pgs.Count)
        {
            return $"it is from another cluster or time: {DifferingPgs} PGs do not match the OSD map";
        }

        var members = Statistics.Pgs.Values.SelectMany(static pg => pg.Up.Concat(pg.Acting));
        return members.Any(osd => osd != CrushMapper.NoDevice && (osd < 0 || osd >= Map.Client.MaxOsd))
            ? "it has PGs on an OSD that the OSD map lacks"
            : null;
    }

    public IEnumerable<string> Notes()
    {
        if (Gap > NotableGap)
        {
            yield return $"The PG dump was taken {(int)Gap.TotalSeconds} s apart from the maps and health checks.";
        }

        if (DifferingPgs > 0)
        {
            yield return $"PGs that changed between the PG dump and OSD map epoch {Map.Epoch} may have the wrong state: {DifferingPgs}.";
        }

        if (Statistics.Osds.Values.All(static osd => osd.Pings.Count == 0))
        {
            yield return "The PG dump has no ping times between OSDs.";
        }
    }
}
