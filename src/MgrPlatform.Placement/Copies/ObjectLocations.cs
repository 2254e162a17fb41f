using MgrPlatform.Wire.Maps.Pg;

namespace MgrPlatform.Placement.Copies;

/// <summary>Where the objects of a PG that is not clean are, according to its primary.</summary>
internal sealed class ObjectLocations
{
    private readonly HashSet<int> _needed = [];
    private readonly bool _mayNeedAnyDownOsd;
    private readonly OsdStates _osds;

    /// <param name="osds">The present states of the OSDs.</param>
    public ObjectLocations(PgInfo pg, PgShard[] acting, bool hasUnfound, int dataShards, OsdStates osds)
    {
        _osds = osds;
        var groups = pg.ObjectLocations.Where(static group => group.Objects > 0)
            .Select(static group => group.Shards)
            .ToLookup(shards => CountShards(shards, static _ => true) >= dataShards);

        // avail_no_missing can include backfill targets and old strays, so the groups have precedence.
        WithoutMissing = pg.State.HasFlag(PgState.Degraded) && pg.AvailableNoMissing.Count > 0 ? pg.AvailableNoMissing : null;
        Groups = [.. groups[true].DefaultIfEmpty(WithoutMissing ?? acting)];
        Complete = [.. Groups[0].Where(shard => Array.TrueForAll(Groups, group => group.Contains(shard)))];
        WaitsForOsds = pg.State.HasAny(PgState.Down | PgState.Incomplete);

        // The shards of unfound objects become useful when an OSD returns.
        _needed.UnionWith(groups[false].SelectMany(static shards => shards).Select(static shard => shard.Osd));
        _needed.UnionWith(WaitsForOsds ? pg.BlockedBy : []);

        // Any of a stale PG's OSDs may have accepted writes alone after the last report.
        _needed.UnionWith(pg.State.HasFlag(PgState.Stale) ? pg.Acting : []);

        // These reports do not name the OSDs that have the data.
        var hasNotPeered = pg.State == PgState.Unknown || pg.State.HasFlag(PgState.Peering);
        _mayNeedAnyDownOsd = hasNotPeered || hasUnfound || (WaitsForOsds && pg.BlockedBy.Count == 0);
    }

    /// <summary>Every object that can be read is on all shards of one of these groups. They can include OSDs that are not acting.</summary>
    public IReadOnlyList<PgShard>[] Groups { get; }

    /// <summary>The shards that have every object.</summary>
    public PgShard[] Complete { get; }

    /// <summary>What Ceph's <c>ok-to-stop</c> counts for a degraded PG.</summary>
    public IReadOnlyList<PgShard>? WithoutMissing { get; }

    /// <summary>The PG cannot peer until an OSD returns.</summary>
    public bool WaitsForOsds { get; }

    /// <summary>Whether the groups account for all data, so that recovery can finish without an OSD that is down.</summary>
    public bool IsAllFound => !_mayNeedAnyDownOsd && _needed.Count == 0;

    /// <summary>Two copies of the same erasure-coded shard count once.</summary>
    public static int CountShards(IEnumerable<PgShard> shards, Func<int, bool> counts) => shards
        .Where(shard => counts(shard.Osd))
        .DistinctBy(static shard => shard.Shard == PgShard.NoShard ? shard.Osd : shard.Shard)
        .Count();

    /// <summary>Whether an OSD may have data that no group accounts for.</summary>
    public bool MayNeed(int osd) => _needed.Contains(osd) || (_mayNeedAnyDownOsd && !_osds.IsUp(osd));
}
