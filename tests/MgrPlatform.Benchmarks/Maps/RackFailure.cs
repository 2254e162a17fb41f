using System.Text.Json.Nodes;
using MgrPlatform.Snapshots;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Maps.Pg;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Benchmarks.Maps;

/// <summary>Changes a generated cluster to its state five minutes after a rack lost power. Its OSDs are down, and still in.</summary>
internal static class RackFailure
{
    public const string Rack = "rack-01";

    private static readonly TimeSpan Elapsed = TimeSpan.FromMinutes(5);

    public static void Write(Stream file, ClusterSnapshot healthy)
    {
        var crush = healthy.OsdMap.Client.Crush!;
        var rack = crush.BucketOf(crush.ItemNames.Single(static item => item.Value == Rack).Key)!;
        var osds = rack.Items.SelectMany(host => crush.BucketOf(host)!.Items).ToHashSet();
        var map = MarkDown(healthy.OsdMap, osds, UTime.From(healthy.Created));
        var mapper = new PgMapper(map);
        var pgs = healthy.PgMap.Pgs.ToDictionary(
            static pg => pg.Key, pg => pg.Value.Acting.Any(osds.Contains) ? Degrade(mapper, pg.Key, pg.Value) : pg.Value);
        var now = healthy.Created + Elapsed;
        var failed = healthy with { Created = now, OsdMap = map, PgMap = healthy.PgMap with { Pgs = pgs, Stamp = UTime.From(now) } };
        SnapshotWriter.Write(file, failed, [new("health", Health("OSD_DOWN", "OSD_RACK_DOWN", "PG_AVAILABILITY", "PG_DEGRADED"))]);
    }

    private static OsdMap MarkDown(OsdMap map, HashSet<int> osds, UTime time)
    {
        var epoch = map.Epoch + 1;
        T[] Change<T>(IEnumerable<T> values, Func<T, T> change) =>
            [.. values.Select((value, osd) => osds.Contains(osd) ? change(value) : value)];

        return map with
        {
            Client = map.Client with { Epoch = epoch, OsdStates = Change(map.Client.OsdStates, static _ => (uint)OsdState.Exists) },
            Daemons = map.Daemons with
            {
                Infos = Change(map.Daemons.Infos, info => info with { DownAt = epoch }),
                ExtraInfos = Change(map.Daemons.ExtraInfos, info => info with { DownStamp = time }),
            },
        };
    }

    private static PgStat Degrade(PgMapper mapper, PgId id, PgStat before)
    {
        var map = mapper.OsdMap;
        var pool = map.Client.Pools[id.Pool];
        var left = before.Acting.Count(map.IsUp);
        if (left == 0)
        {
            return before with { State = before.State | PgState.Stale };
        }

        var placement = mapper.Map(id);
        var after = before with
        {
            Up = placement.Up,
            UpPrimary = placement.UpPrimary,
            Acting = placement.Acting,
            ActingPrimary = placement.ActingPrimary,
        };
        return left < PgEstimates.DataShardsOf(map, pool)
            ? after with { State = PgState.Down, BlockedBy = [.. before.Acting.Where(osd => !map.IsUp(osd))] }
            : after with { State = PgState.Undersized | PgState.Degraded | (left < pool.MinSize ? PgState.Peered : PgState.Active) };
    }

    private static byte[] Health(params string[] codes)
    {
        var checks = new JsonObject();
        foreach (var code in codes)
        {
            checks[code] = new JsonObject
            {
                ["severity"] = "HEALTH_WARN",
                ["summary"] = new JsonObject { ["message"] = $"{Rack} is down", ["count"] = 1 },
                ["detail"] = new JsonArray(),
                ["muted"] = false,
            };
        }

        var health = new JsonObject { ["status"] = "HEALTH_WARN", ["checks"] = checks, ["mutes"] = new JsonArray() };
        return System.Text.Encoding.UTF8.GetBytes(new JsonObject { ["json"] = health.ToJsonString() }.ToJsonString());
    }
}
