using System.Globalization;
using System.Numerics;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Maps.Pg;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Snapshots;

/// <summary>What the OSD map alone implies about a PG's data.</summary>
public static class PgEstimates
{
    private const uint FullWeight = 0x10000;

    /// <summary>The fraction of a pool's objects in one PG. Unless the count is a power of two, some PGs are twice as large.</summary>
    public static double WidthOf(uint seed, uint pgCount)
    {
        var slots = BitOperations.RoundUpToPowerOf2(pgCount);
        var isUnsplit = seed < slots / 2 && seed + (slots / 2) >= pgCount;
        return (isUnsplit ? 2.0 : 1.0) / slots;
    }

    /// <summary>How many copies or shards are needed to read an object. Each of them stores this fraction of it.</summary>
    public static int DataShardsOf(OsdMap map, PgPool pool)
    {
        if (pool.Type != PoolType.Erasure)
        {
            return 1;
        }

        const int DefaultStripeUnit = 4096;
        var profile = map.Client.ErasureCodeProfiles.GetValueOrDefault(pool.ErasureCodeProfile);
        if (int.TryParse(profile?.GetValueOrDefault("k"), CultureInfo.InvariantCulture, out var k) && k > 0)
        {
            return k;
        }

        // An LRC profile may have a mapping instead of k.
        var count = profile?.GetValueOrDefault("mapping")?.Count(static chunk => chunk == 'D');
        return Math.Max(1, count ?? (int)(pool.StripeWidth / DefaultStripeUnit));
    }

    /// <summary>Maps PGs as before the OSDs that are down were marked out. An inactive PG's data has not moved since.</summary>
    public static PgMapper MapBeforeFailures(OsdMap map)
    {
        var weights = map.Client.OsdWeights.ToArray();
        foreach (var osd in Enumerable.Range(0, weights.Length).Where(osd => map.Exists(osd) && !map.IsUp(osd) && !map.IsIn(osd)))
        {
            weights[osd] = map.Daemons.ExtraInfos[osd].OldWeight is > 0 and var old ? old : FullWeight;
        }

        return new PgMapper(map with { Client = map.Client with { OsdWeights = weights } });
    }

    /// <summary>The statistics of an empty PG that is clean and has just been scrubbed.</summary>
    public static PgStat CleanStat(PgPlacement placement, uint epoch, UTime now) => new()
    {
        State = PgState.Active | PgState.Clean,
        ReportedEpoch = epoch,
        ReportedSequence = 1,
        Created = epoch,
        MappingEpoch = epoch,
        LastEpochClean = epoch,
        Up = placement.Up,
        UpPrimary = placement.UpPrimary,
        Acting = placement.Acting,
        ActingPrimary = placement.ActingPrimary,
        LastFresh = now,
        LastChange = now,
        LastActive = now,
        LastBecameActive = now,
        LastPeered = now,
        LastBecamePeered = now,
        LastClean = now,
        LastUnstale = now,
        LastUndegraded = now,
        LastFullsized = now,
        LastScrubStamp = now,
        LastDeepScrubStamp = now,
        LastCleanScrubStamp = now,
    };
}
