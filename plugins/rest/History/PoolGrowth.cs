using System.Text.Json;
using System.Text.Json.Nodes;
using MgrPlatform.PluginSdk;

namespace MgrPlatform.Plugins.Rest.History;

/// <summary>
/// The usage of each pool, sampled every three hours for 14 days. It is in the cluster's store, so a failover loses nothing: a key for each
/// pool, of <c>SECONDS:BYTES</c> separated by spaces. Ceph overstates what a pool stores while it has degraded objects, and
/// understates it while PGs have not reported, so those samples are left out.
/// </summary>
internal sealed class PoolGrowth(ModuleStore store, TimeProvider time)
{
    private const string Prefix = "growth/";
    private const int ErasureCoded = 3;
    private const long Hour = 3600;
    private const long Day = 24 * Hour;

    public async Task KeepAsync(ClusterView cluster, CancellationToken cancellationToken)
    {
        var pools = (await cluster.GetAsync("df", cancellationToken)).GetProperty("pools").EnumerateArray().ToDictionary(KeyOf);
        var degraded = await FindDegradedAsync(cluster, cancellationToken);
        HashSet<string> unreliable = [.. degraded, .. await FindIncompleteAsync(cluster, cancellationToken)];
        foreach (var (key, pool) in pools.Where(pool => !unreliable.Contains(pool.Value.Text("id"))))
        {
            var points = PointsOf(pool);
            if (points is not [.., var last, var now] || now.Time - last.Time >= 3 * Hour)
            {
                await store.SetAsync(
                    key, string.Join(' ', points.Select(static point => $"{point.Time}:{point.Bytes}")), cancellationToken);
            }
        }

        foreach (var gone in store.WithPrefix(Prefix).Keys.Except(pools.Keys))
        {
            await store.RemoveAsync(gone, cancellationToken);
        }
    }

    public async Task<JsonArray> DescribeAsync(ClusterView cluster, CancellationToken cancellationToken)
    {
        var pools = (await cluster.GetAsync("df", cancellationToken)).GetProperty("pools");
        var settings = (await cluster.GetAsync("osd_map", cancellationToken)).Items("pools").ToDictionary(static pool => pool.Text("pool"));
        var degraded = await FindDegradedAsync(cluster, cancellationToken);
        var incomplete = await FindIncompleteAsync(cluster, cancellationToken);
        return ClusterView.Select(pools, pool =>
        {
            var id = pool.Text("id");
            return Describe(pool, settings.GetValueOrDefault(id), degraded.Contains(id), isComplete: !incomplete.Contains(id));
        });
    }

    /// <returns>The IDs of the pools that have degraded objects.</returns>
    private static async Task<HashSet<string>> FindDegradedAsync(ClusterView cluster, CancellationToken cancellationToken) =>
    [
        .. (await cluster.FindAsync("pool_stats", cancellationToken) ?? default).Items("pool_stats")
            .Where(static pool => pool.At("stat_sum").Number("num_objects_degraded") > 0).Select(static pool => pool.Text("poolid")),
    ];

    /// <returns>The IDs of the pools that have PGs without statistics.</returns>
    private static async Task<HashSet<string>> FindIncompleteAsync(ClusterView cluster, CancellationToken cancellationToken) =>
    [
        .. (await cluster.FindAsync("pg_summary", cancellationToken) ?? default).At("by_pool").Members()
            .Where(static pool => pool.Value.Number("unknown") > 0).Select(static pool => pool.Name),
    ];

    /// <summary>What the quotas still allow; null without that quota.</summary>
    private static (long? Bytes, long? Objects) QuotaLeft(JsonElement stats)
    {
        return (Left("quota_bytes", "stored"), Left("quota_objects", "objects"));

        long? Left(string quota, string used) =>
            stats.Number(quota) is > 0 and var max ? (long)Math.Max(0, max - stats.Number(used)) : null;
    }

    private JsonObject Describe(JsonElement pool, JsonElement settings, bool isDegraded, bool isComplete)
    {
        var points = PointsOf(pool);
        var (now, stored) = points[^1];
        if ((isDegraded || !isComplete) && points.Count > 1)
        {
            points.RemoveAt(points.Count - 1);
        }

        var (free, objects) = (Figure(pool, "max_avail"), pool.At("stats").Number("objects"));
        var left = QuotaLeft(pool.At("stats"));
        var isFull = settings.Text("flags_names").Split(',').Contains("full");

        // Further objects are assumed to have the average size of the present ones.
        var forObjects = left.Objects is { } count && objects > 0 ? count * (stored / objects) : free;
        var room = isFull ? 0 : (long)Math.Min(Math.Min(free, left.Bytes ?? free), forObjects);
        var isRoomKnown = isFull || (isComplete && free > 0);
        var growth = Slope(points) * Day;
        return new JsonObject
        {
            ["id"] = pool.GetProperty("id").GetInt64(),
            ["name"] = pool.GetProperty("name").GetString(),
            ["type"] = settings.Number("type") == ErasureCoded ? "erasure" : "replicated",
            ["size"] = (int)settings.Number("size"),
            ["pg_num"] = (int)settings.Number("pg_num"),
            ["applications"] = new JsonArray([.. settings.At("application_metadata").Members().Select(static use => use.Name)]),
            ["degraded"] = isDegraded,
            ["complete"] = isComplete,
            ["full"] = isFull,
            ["stored"] = stored,
            ["max_avail"] = free,
            ["quota_bytes_left"] = left.Bytes,
            ["quota_objects_left"] = left.Objects,
            ["room"] = room,
            ["growth_per_day"] = growth,
            ["full_at"] = isRoomKnown && growth > 0 && room / growth < 3650 ? now + (long)Math.Round(room / growth.Value * Day) : null,
            ["history"] = new JsonArray([.. points.Select(static point => new JsonArray(point.Time, point.Bytes))]),
        };
    }

    private static string KeyOf(JsonElement pool) => $"{Prefix}{pool.GetProperty("id")}";

    private static long Figure(JsonElement pool, string name) => pool.GetProperty("stats").GetProperty(name).GetInt64();

    /// <summary>The least-squares slope in bytes per second; null if the samples cover less than an hour.</summary>
    private static double? Slope(List<(long Time, long Bytes)> points)
    {
        var (time, bytes) = (points.Average(static point => (double)point.Time), points.Average(static point => (double)point.Bytes));
        return points[^1].Time - points[0].Time < Hour ? null
            : points.Sum(point => (point.Time - time) * (point.Bytes - bytes)) / points.Sum(point => Math.Pow(point.Time - time, 2));
    }

    /// <summary>The stored samples that can be parsed, plus the current usage.</summary>
    private List<(long Time, long Bytes)> PointsOf(JsonElement pool)
    {
        var now = time.GetUtcNow().ToUnixTimeSeconds();
        List<(long, long)> points = [];
        foreach (var word in store.Get(KeyOf(pool))?.Split(' ') ?? [])
        {
            if (word.Split(':') is [var first, var second] && long.TryParse(first, out var at) && long.TryParse(second, out var bytes)
                && at <= now && at >= now - (14 * Day))
            {
                points.Add((at, bytes));
            }
        }

        return [.. points, (now, Figure(pool, "stored"))];
    }
}
