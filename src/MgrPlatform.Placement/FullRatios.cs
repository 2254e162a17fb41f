using MgrPlatform.Wire.Maps.Osd;

namespace MgrPlatform.Placement;

/// <summary>The fullness thresholds of an OSD map. One that osdmaptool created has zeros, which stand for Ceph's defaults.</summary>
internal readonly record struct FullRatios(double NearFull, double BackfillFull, double Full)
{
    public bool IsAscending => NearFull <= BackfillFull && BackfillFull <= Full;

    public static FullRatios Of(OsdMap map) =>
        new(Or(map.Daemons.NearFullRatio, 0.85), Or(map.Daemons.BackfillFullRatio, 0.90), Or(map.Daemons.FullRatio, 0.95));

    /// <summary>What the OSDs enforce: backfillfull is at least nearfull, and full is at least backfillfull.</summary>
    public static FullRatios Effective(OsdMap map)
    {
        var configured = Of(map);
        var backfillFull = Math.Max(configured.NearFull, configured.BackfillFull);
        return new FullRatios(configured.NearFull, backfillFull, Math.Max(backfillFull, configured.Full));
    }

    private static double Or(float ratio, double fallback) => ratio > 0 ? ratio : fallback;
}
