using MgrPlatform.Manager.Pg;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Maps.Pg;

namespace MgrPlatform.Manager.Placement;

/// <summary>The used bytes of each OSD after some shards have moved. A shard of unknown size makes both of its OSDs unknown.</summary>
internal sealed class UsageProjection(OsdMap map, PgMapSnapshot statistics)
{
    private readonly Dictionary<int, long?> _changes = [];

    public IEnumerable<int> Osds => Enumerable.Range(0, map.Client.OsdStates.Count).Where(map.Exists);

    public StoreStatfs? Reported(int osd) => statistics.Osds.GetValueOrDefault(osd)?.Statfs is { Total: > 0 } store ? store : null;

    public long? Projected(int osd)
    {
        var bytes = (long?)Reported(osd)?.UsedRaw + _changes.GetValueOrDefault(osd, 0);
        return bytes < 0 ? 0 : bytes;
    }

    /// <summary>Adds the backfill that the map already asks for.</summary>
    public void AddPending(PgPool pool, ReadOnlySpan<int> acting, ReadOnlySpan<int> mapped, long? bytes)
    {
        foreach (var (source, target) in Shards.Moves(pool, acting, mapped))
        {
            // An OSD that is down leaves the acting set but keeps its data.
            if (map.IsUp(target))
            {
                Add(source, target, bytes);
            }
        }
    }

    public void Add(int source, int target, long? bytes)
    {
        _changes[source] = _changes.GetValueOrDefault(source, 0) - bytes;
        _changes[target] = _changes.GetValueOrDefault(target, 0) + bytes;
    }
}
