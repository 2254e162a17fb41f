using System.Collections.Immutable;
using MgrPlatform.Plugins.Rebalance.Planning;
using MgrPlatform.PluginSdk.Placement;

namespace MgrPlatform.Plugins.Rebalance.Steps;

/// <summary>What the state and the OSD lists of a PG mean for a job.</summary>
internal static class PgFacts
{
    /// <summary>False also while its statistics lag behind the map.</summary>
    public static bool IsActive(this PlacementPg pg) => pg.Has("active") && !pg.Has("stale");

    /// <summary>Whether it can recover, although it may have too few shards for I/O.</summary>
    public static bool IsPeered(this PlacementPg pg) => pg.IsActive() || (pg.Has("peered") && !pg.Has("stale"));

    /// <summary>Whether it waits for its OSDs to accept a new mapping. No OSD reports a PG that its new primary does not create.</summary>
    public static bool IsPeering(this PlacementPg pg) =>
        pg.Has("activating") || pg.Has("peering") || (pg.IsUnreported() && pg.Up.Any(static osd => osd != PlacementModel.NoOsd));

    public static bool IsUnreported(this PlacementPg pg) => pg.State == "unknown";

    public static bool IsInconsistent(this PlacementPg pg) => pg.Has("inconsistent");

    /// <summary>Whether its OSDs have accepted the mapping and have all the data that they can get.</summary>
    public static bool HasArrived(this PlacementPg pg) => pg.IsActive() && !pg.IsMoving && !pg.Has("recover");

    public static bool NeedsRecovery(this PlacementPg pg) => pg.Has("degraded") || pg.Has("undersized") || pg.Has("recover");

    public static bool IsCopying(this PlacementPg pg) => pg.Has("backfilling") || pg.Has("recovering");

    public static bool IsTooFull(this PlacementPg pg) => pg.Has("toofull");

    public static bool IsReadyToMove(this PlacementPg pg) => pg.Has("clean") && !pg.IsInconsistent() && pg.IsMappedTo(pg.Acting);

    public static bool IsMappedTo(this PlacementPg pg, ImmutableArray<int> osds) => pg.Transfers(osds, pg.Mapped).Length == 0;

    public static bool Uses(this PlacementPg pg, IReadOnlySet<int> osds) => pg.Mapped.Any(osds.Contains) || pg.Acting.Any(osds.Contains);

    /// <summary>The OSDs that have its data or are getting it.</summary>
    public static IEnumerable<int> Osds(this PlacementPg pg) => pg.Acting.Union(pg.Mapped).Where(static osd => osd != PlacementModel.NoOsd);

    /// <summary>The OSD that holds the reservation and sends the data of every backfill.</summary>
    public static int Primary(this PlacementPg pg) =>
        pg.Acting.FirstOrDefault(static osd => osd != PlacementModel.NoOsd, PlacementModel.NoOsd);

    /// <summary>A shard's size for shares and progress, in which empty PGs must count too.</summary>
    public static long Weight(this PlacementPg pg) => Math.Max(1, pg.ShardBytes ?? 0);

    /// <summary>The copies that the map already asks for.</summary>
    public static Transfer[] PendingTransfers(this PlacementPg pg) => pg.Transfers(pg.Acting, pg.Mapped);

    /// <summary>Replicas are interchangeable, but erasure-coded shards are not. A missing shard has no source.</summary>
    public static Transfer[] Transfers(this PlacementPg pg, ImmutableArray<int> from, ImmutableArray<int> to)
    {
        if (from.AsSpan().SequenceEqual(to.AsSpan()))
        {
            return [];
        }

        var sources = pg.Pool.IsErasure ? from : from.RemoveRange(to);
        var targets = pg.Pool.IsErasure ? to : to.RemoveRange(from);
        var pairs = targets.Select((target, at) => new Transfer(at < sources.Length ? sources[at] : PlacementModel.NoOsd, target));
        return [.. pairs.Where(static pair => pair.Target != pair.Source && pair.Target != PlacementModel.NoOsd)];
    }

    private static bool Has(this PlacementPg pg, string state) => pg.State.Contains(state, StringComparison.Ordinal);
}
