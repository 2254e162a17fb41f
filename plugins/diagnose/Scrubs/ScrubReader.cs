using System.Text.Json;
using MgrPlatform.PluginSdk.Placement;

namespace MgrPlatform.Plugins.Diagnose.Scrubs;

/// <summary>Reads the pools and their PGs for the scrub analysis.</summary>
internal static class ScrubReader
{
    /// <exception cref="MissingDataException">There are no scrub stamps.</exception>
    public static async Task<ScrubState> ReadAsync(ClusterData cluster)
    {
        if ((await cluster.GetAsync("data_source")).Text("kind") == "report")
        {
            throw new MissingDataException("the output of 'ceph report' has no scrub stamps");
        }

        if ((await cluster.GetPlacementAsync()).StatisticsError is { } error)
        {
            throw new MissingDataException(error);
        }

        var statistics = await cluster.GetPgStatsAsync<ReportedPg>();
        var now = await cluster.GetNowAsync();

        // A PG that no OSD has reported has no stamps, so it is neither late nor on time.
        var pgs = statistics.Where(static pg => pg.State != "unknown")
            .ToLookup(static pg => pg.Pgid[..pg.Pgid.IndexOf('.', StringComparison.Ordinal)], pg => ReadPg(pg, now));

        var map = await cluster.GetAsync("osd_map");
        var pools = map.Items("pools").Select(pool => ReadPool(pool, [.. pgs[pool.Text("pool")]], now))
            .Where(static pool => pool.Pgs.Count > 0).ToList();
        return new ScrubState(now, Flags(map.Text("flags")), pools, await ScrubOptionReader.ReadAsync(cluster, pools));
    }

    private static ScrubPool ReadPool(JsonElement pool, List<ScrubPg> pgs, DateTimeOffset now) => new(pool.Text("pool_name"), pgs)
    {
        Flags = Flags(pool.Text("flags_names")),
        Options = pool.At("options").Members()
            .Where(static option => option.Value.ValueKind == JsonValueKind.Number && option.Value.GetDouble() > 0)
            .ToDictionary(static option => option.Name, static option => option.Value.GetDouble()),
        Age = Age(CephTime.Parse(pool.Text("create_time")), now),
    };

    private static ScrubPg ReadPg(ReportedPg pg, DateTimeOffset now)
    {
        var acting = Osds(pg.Acting);
        if (acting is [var first, ..] && first != pg.ActingPrimary)
        {
            acting = [.. acting.OrderBy(osd => osd != pg.ActingPrimary)];
        }

        return new ScrubPg(pg.State, acting, Age(pg.LastScrubStamp, now), Age(pg.LastDeepScrubStamp, now))
        {
            Bytes = (pg.NumBytes ?? 0) + (pg.NumOmapBytes ?? 0),
            Schedule = pg.ScrubSchedule ?? "",
            Targets = [.. Osds(pg.Up).Where(osd => !acting.Contains(osd))],
        };
    }

    /// <summary>Most sets have no gap, and are not copied.</summary>
    private static int[] Osds(int[]? set) =>
        set.AsSpan().ContainsAny(int.MaxValue, PlacementModel.NoOsd)
            ? Array.FindAll(set!, static osd => osd is not (int.MaxValue or PlacementModel.NoOsd))
            : set ?? [];

    private static HashSet<string> Flags(string list) => [.. list.Split(',')];

    private static double Age(DateTimeOffset? time, DateTimeOffset now) => (now - (time ?? DateTimeOffset.UnixEpoch)).TotalSeconds;

    private sealed record ReportedPg(
        string Pgid,
        string State,
        int[]? Up,
        int[]? Acting,
        int? ActingPrimary,
        DateTimeOffset? LastScrubStamp,
        DateTimeOffset? LastDeepScrubStamp,
        string? ScrubSchedule,
        long? NumBytes,
        long? NumOmapBytes);
}
