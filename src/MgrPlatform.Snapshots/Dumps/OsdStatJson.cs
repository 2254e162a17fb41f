using System.Globalization;
using MgrPlatform.Snapshots.Reports;
using MgrPlatform.Wire.Maps.Pg;

namespace MgrPlatform.Snapshots.Dumps;

/// <summary>Reads an element of <c>osd_stats</c>. It is the inverse of <see cref="OsdStat.DumpMembers"/>.</summary>
internal static class OsdStatJson
{
    /// <param name="utcOffset">That of the manager, which prints the times of pings without it.</param>
    public static OsdStat Read(ReportValue json, TimeSpan utcOffset) => new()
    {
        UpFrom = json["up_from"].Number<uint>(),
        Sequence = json["seq"].Number<ulong>(),
        PgCount = json["num_pgs"].Number<uint>(),
        OsdCount = json["num_osds"].Number<int>(),
        PerPoolOsdCount = json["num_per_pool_osds"].Number<int>(),
        PerPoolOmapOsdCount = json["num_per_pool_omap_osds"].Number<int>(),
        Kb = json["kb"].Number<long>(),
        KbUsed = json["kb_used"].Number<long>(),
        KbUsedData = json["kb_used_data"].Number<long>(),
        KbUsedOmap = json["kb_used_omap"].Number<long>(),
        KbUsedMeta = json["kb_used_meta"].Number<long>(),
        KbAvailable = json["kb_avail"].Number<long>(),
        Statfs = ReadStatfs(json["statfs"]),
        HeartbeatPeers = json["hb_peers"].Numbers<int>(),
        SnapTrimQueueLength = json["snap_trim_queue_len"].Number<uint>(),
        SnapTrimming = json["num_snap_trimming"].Number<uint>(),
        ShardsRepaired = json["num_shards_repaired"].Number<long>(),
        OpQueueAgeHistogram = json["op_queue_age_hist"]["histogram"].Numbers<int>(),
        Performance = new ObjectStorePerformance(
            ObjectStorePerformance.NanosecondsVersion,
            json["perf_stat"]["commit_latency_ns"].Number<ulong>(),
            json["perf_stat"]["apply_latency_ns"].Number<ulong>()),
        Alerts = new Dictionary<int, IReadOnlyDictionary<string, string>> { [json["osd"].Number<int>()] = ReadAlerts(json["alerts"]) },
        Pings = OsdPings.Of([.. json["network_ping_times"].Items.Select(ping => ReadPing(ping, utcOffset))]),
    };

    public static StoreStatfs ReadStatfs(ReportValue json) => new(
        json["total"].Number<ulong>(),
        json["available"].Number<ulong>(),
        json["internally_reserved"].Number<ulong>(),
        json["allocated"].Number<long>(),
        json["data_stored"].Number<long>(),
        json["data_compressed"].Number<long>(),
        json["data_compressed_allocated"].Number<long>(),
        json["data_compressed_original"].Number<long>(),
        json["omap_allocated"].Number<long>(),
        json["internal_metadata"].Number<long>());

    /// <summary>Each alert has the form <c> osd: 3 NAME:text</c>.</summary>
    private static Dictionary<string, string> ReadAlerts(ReportValue json)
    {
        Dictionary<string, string> alerts = [];
        foreach (var alert in json.Items)
        {
            if (alert.Text().Split(':', 3) is not [_, var osdAndName, var text])
            {
                throw alert.Invalid("an alert");
            }

            alerts[osdAndName.Split(' ')[^1]] = text;
        }

        return alerts;
    }

    private static OsdPing ReadPing(ReportValue json, TimeSpan utcOffset)
    {
        const DateTimeStyles styles = DateTimeStyles.AllowWhiteSpaces | DateTimeStyles.AssumeUniversal;
        var update = json["last update"];
        if (!DateTimeOffset.TryParseExact(update.Text(), "ddd MMM d HH:mm:ss yyyy", CultureInfo.InvariantCulture, styles, out var local))
        {
            throw update.Invalid("a time");
        }

        var seconds = uint.CreateSaturating(local.ToUnixTimeSeconds() - utcOffset.TotalSeconds);
        return new OsdPing(json["osd"].Number<int>(), seconds, TimesOf("back"), TimesOf("front"));

        PingTimes TimesOf(string network) =>
            json["interfaces"].Items.Where(times => times["interface"].Text() == network).Select(ReadTimes).FirstOrDefault();
    }

    private static PingTimes ReadTimes(ReportValue json) =>
        new(ReadPeriods(json["average"]), ReadPeriods(json["min"]), ReadPeriods(json["max"]), Microseconds(json["last"]));

    private static uint[] ReadPeriods(ReportValue json) =>
        [Microseconds(json["1min"]), Microseconds(json["5min"]), Microseconds(json["15min"])];

    private static uint Microseconds(ReportValue milliseconds) => uint.CreateSaturating(Math.Round(milliseconds.Number<double>() * 1000));
}
