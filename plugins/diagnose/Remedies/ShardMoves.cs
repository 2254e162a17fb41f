using MgrPlatform.PluginSdk.Placement;

namespace MgrPlatform.Plugins.Diagnose.Remedies;

/// <summary>Picks a few shards to take off OSDs that are too full. Evening out a cluster is left to <c>rebalance</c>.</summary>
internal static class ShardMoves
{
    private const int MaxMoves = 16;
    private const double Margin = 0.02;

    /// <param name="ratio">The sources should get below it, and the targets stay below it.</param>
    /// <returns>The new OSDs by PG ID.</returns>
    public static Dictionary<string, IReadOnlyList<int>> Plan(PlacementModel model, Forecast start, IEnumerable<int> sources, double ratio)
    {
        var room = model.Osds.Values.ToDictionary(static osd => osd.Id, osd => ((ratio - Margin) * osd.Size) - start.UsedBy(osd.Id));
        Dictionary<string, IReadOnlyList<int>> moved = [];
        foreach (var source in sources.OrderByDescending(start.LevelOf).Take(MaxMoves))
        {
            // Redirecting a shard that has yet to arrive costs nothing.
            var pgs = model.Pgs.Where(pg => pg.ShardBytes > 0 && start.MappingOf(pg).Contains(source))
                .OrderBy(pg => pg.Acting.Contains(source))
                .ThenByDescending(static pg => pg.ShardBytes);
            foreach (var pg in pgs.TakeWhile(_ => room[source] < 0 && moved.Count < MaxMoves))
            {
                int[] osds = [.. moved.GetValueOrDefault(pg.Id) ?? start.MappingOf(pg)];
                var position = Array.IndexOf(osds, source);
                if (pg.Targets(position, osds).Where(osd => room[osd] >= pg.ShardBytes).ToList() is [_, ..] targets)
                {
                    osds[position] = targets.MaxBy(osd => room[osd]);
                    room[osds[position]] -= pg.ShardBytes;
                    room[source] += pg.ShardBytes;
                    moved[pg.Id] = osds;
                }
            }
        }

        return moved;
    }
}
