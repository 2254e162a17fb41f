using System.Text.Json;
using MgrPlatform.PluginSdk.Placement;

namespace MgrPlatform.Plugins.Rebalance.Tests;

/// <summary>Describes a <see cref="FakeCluster"/> as the host would; see plugin-sdk/protocol/placement.md.</summary>
internal sealed class FakeModelWriter(FakeCluster cluster)
{
    private readonly List<FakeRule> _rules = [.. cluster.Pgs.Select(static pg => pg.Rule).Distinct()];
    private readonly List<string> _states = [];
    private readonly long[] _used = [.. cluster.Osds.Select(static osd => osd.Overhead + osd.Undeleted.Sum())];
    private readonly long[] _pgs = [.. cluster.Osds.Select(static osd => (long)osd.Undeleted.Count)];
    private readonly long[] _projected = [.. cluster.Osds.Select(static osd => osd.Overhead)];

    public PlacementModel Write()
    {
        // The pools come first, because describing them collects the states and the usage.
        var model = new
        {
            pools = cluster.Pgs.GroupBy(static pg => pg.Pool).Select(Pool).ToList(),
            epoch = 1,
            is_complete = cluster.Pgs.TrueForAll(static pg => pg.HasReported) && cluster.Osds.TrueForAll(static osd => osd.HasReported),
            nearfull_ratio = 0.85,
            backfillfull_ratio = 0.9,
            full_ratio = 0.95,
            states = _states,
            rules = _rules.Select(Rule),
            osds = cluster.Osds.Select(Osd),
            buckets = Buckets("host", static osd => osd.Host).Concat(Buckets("rack", static osd => osd.Rack)),
        };
        return new PlacementModel(null!, JsonSerializer.SerializeToElement(model));
    }

    private object Pool(IGrouping<string, FakePg> pgs, int index)
    {
        var rule = pgs.First().Rule;
        return new
        {
            id = index + 1,
            name = pgs.Key,
            size = rule.Size,
            min_size = rule.DataShards + 1,
            data_shards = rule.DataShards,
            is_erasure = rule.DataShards > 1,
            rule = _rules.IndexOf(rule),
            free = (long?)null,
            pgs = pgs.Select(Pg).ToList(),
        };
    }

    private object?[] Pg(FakePg pg)
    {
        Add(_used, pg.Acting, pg.Bytes);
        Add(_projected, pg.Mapped, pg.Bytes);
        Add(_pgs, [.. pg.Acting.Union(pg.Mapped)], 1);
        var (up, acting) = (WithoutDown(pg, pg.Mapped), WithoutDown(pg, pg.Acting));
        var isMoving = up.Where(IsUp).Except(acting).Any();
        var health = acting.Count(IsUp) < pg.Rule.Size ? "+undersized+degraded" : isMoving ? "" : "+clean";
        var state = pg.State ?? (pg.HasReported ? $"active{health}{(isMoving ? "+remapped+backfilling" : "")}" : "unknown");
        if (!_states.Contains(state))
        {
            _states.Add(state);
        }

        long? bytes = pg.HasReported ? pg.Bytes : null;
        return [_states.IndexOf(state), bytes, pg.Mapped, pg.Crush, up, acting, isMoving, pg.Pinned, pg.ObjectsToCopy];
    }

    private static void Add(long[] usage, int[] osds, long bytes)
    {
        foreach (var osd in osds.Where(static osd => osd != PlacementModel.NoOsd))
        {
            usage[osd] += bytes;
        }
    }

    private bool IsUp(int osd) => osd != PlacementModel.NoOsd && cluster.Osds[osd].IsUp;

    private int[] WithoutDown(FakePg pg, int[] osds) =>
        pg.Rule.DataShards > 1 ? Array.ConvertAll(osds, osd => IsUp(osd) ? osd : PlacementModel.NoOsd) : Array.FindAll(osds, IsUp);

    private object Rule(FakeRule rule)
    {
        var hosts = Limit("host", 1, static osd => osd.Host);
        object[] takes = rule.FirstClass is null ? [Take(0, rule.Size)] : [Take(0, 1), Take(1, rule.Size - 1)];
        object[] limits = rule.PerRack is { } shards ? [Limit("rack", shards, static osd => osd.Rack), hosts] : [hosts];
        var isSupported = rule.Unsupported is null;
        return new { name = "rule", unsupported = rule.Unsupported, takes = isSupported ? takes : [], limits = isSupported ? limits : [] };

        object Take(int first, int count) =>
            new { count, allowed = cluster.Osds.Where(osd => osd.IsUsable && rule.Reaches(first, osd)).Select(static osd => osd.Id) };

        object Limit(string type, int maxShards, Func<FakeOsd, int> bucket) => new
        {
            type,
            first = 0,
            count = rule.Size,
            max_shards = maxShards,
            max_buckets = rule.Size / maxShards,
            bucket_of = cluster.Osds.Select(osd => -2 - bucket(osd)),
        };
    }

    private object Osd(FakeOsd osd) => new
    {
        id = osd.Id,
        is_up = osd.IsUp,
        is_in = osd.IsIn,
        reweight = osd.IsIn ? osd.Reweight : 0,
        crush_weight = osd.CrushWeight,
        device_class = osd.DeviceClass,
        location = new { host = $"host-{osd.Host}", rack = $"rack-{osd.Rack}" },
        size = osd.HasReported ? osd.Size : (long?)null,
        used = osd.HasReported ? _used[osd.Id] : (long?)null,
        projected = osd.HasReported ? _projected[osd.Id] : (long?)null,
        @fixed = osd is { HasReported: true, ReportsData: true } ? Math.Max(0, osd.Overhead) : (long?)null,
        undeleted = osd is { HasReported: true, ReportsData: true } ? osd.Undeleted.Sum() : (long?)null,
        pg_count = _pgs[osd.Id],
        undeleted_pgs = osd.Undeleted.Count,
        max_pgs = osd.MaxPgs,
        is_drained = false,
    };

    private IEnumerable<object> Buckets(string type, Func<FakeOsd, int> number) => cluster.Osds.GroupBy(number).Select(osds => new
    {
        name = $"{type}-{osds.Key}",
        type,
        crush_weight = osds.Sum(static osd => osd.CrushWeight),
        osds = osds.Select(static osd => osd.Id),
    });
}
