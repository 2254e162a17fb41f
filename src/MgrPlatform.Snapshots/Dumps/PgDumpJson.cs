using MgrPlatform.Snapshots.Reports;
using MgrPlatform.Wire.Maps.Pg;

namespace MgrPlatform.Snapshots.Dumps;

/// <summary>Reads the output of <c>ceph pg dump -f json</c>.</summary>
internal static class PgDumpJson
{
    public static PgMapImage Read(ReportValue json)
    {
        if (json["pg_ready"] is { Exists: true, IsTrue: false })
        {
            throw new InvalidDataException("the manager had just started and lacked the reports of some OSDs");
        }

        var map = json["pg_map"].Required;
        var offset = map["stamp"].UtcOffset();
        return new PgMapImage
        {
            MapVersion = map["version"].Number<ulong>(),
            Stamp = map["stamp"].Time(),
            LastOsdMapEpoch = map["last_osdmap_epoch"].Number(0u),
            LastScan = map["last_pg_scan"].Number(0u),
            Pgs = map["pg_stats"].Required.ById(static pg => pg["pgid"].Pg(), PgStatJson.Read),
            Osds = map["osd_stats"].Required.ById(static osd => osd["osd"].Number<int>(), ReadOsd),
            PoolStatfs = map["pool_statfs"]
                .ById(static usage => (usage["poolid"].Number<long>(), usage["osd"].Number<int>()), OsdStatJson.ReadStatfs),
        };

        // Older dumps lack the usage by pool. With these counts, it is computed from the PGs, as for OSDs that do not report it.
        OsdStat ReadOsd(ReportValue osd) => map["pool_statfs"].Exists
            ? OsdStatJson.Read(osd, offset)
            : OsdStatJson.Read(osd, offset) with { PerPoolOsdCount = 0, PerPoolOmapOsdCount = 0 };
    }
}
