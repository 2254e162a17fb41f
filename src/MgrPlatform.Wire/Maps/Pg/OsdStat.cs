using System.Collections.ObjectModel;
using System.Globalization;
using System.Text.Json;
using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Wire.Maps.Pg;

/// <summary>The statistics that an OSD reports about itself: usage, load and heartbeat peers (Ceph's <c>osd_stat_t</c>).</summary>
public sealed record OsdStat : IWireType<OsdStat>
{
    private const byte Version = 14;
    private const byte OldestReader = 2;
    private const byte HistogramVersion = 1;

    private static readonly Codec<IReadOnlyDictionary<string, string>> AlertTexts = new(
        static (ref r) => r.ReadMap(Codecs.String, Codecs.String),
        static (w, texts) => w.WriteMap(texts, Codecs.String, Codecs.String),
        4);

    private static readonly IReadOnlyDictionary<int, IReadOnlyDictionary<string, string>> NoAlerts =
        ReadOnlyDictionary<int, IReadOnlyDictionary<string, string>>.Empty;

    public static readonly OsdStat Zero = new();

    private IReadOnlyList<int> _heartbeatPeers = [];
    private StoreStatfs _statfs = StoreStatfs.Zero;
    private IReadOnlyDictionary<int, IReadOnlyDictionary<string, string>> _alerts = NoAlerts;

    public static int MinimumSize => 6;

    public long Kb { get; init; }

    public long KbUsed { get; init; }

    public long KbAvailable { get; init; }

    public uint SnapTrimQueueLength { get; init; }

    public uint SnapTrimming { get; init; }

    public IReadOnlyList<int> HeartbeatPeers { get => _heartbeatPeers; init => _heartbeatPeers = value; }

    /// <summary>Unused by Ceph, but still part of the encoding.</summary>
    public IReadOnlyList<int> HeartbeatOut { get; init; } = [];

    /// <summary>A histogram of the ages of queued operations, with buckets in powers of two.</summary>
    public IReadOnlyList<int> OpQueueAgeHistogram { get; init; } = [];

    public ObjectStorePerformance Performance { get; init; } = new(ObjectStorePerformance.MillisecondsVersion, 0, 0);

    public uint UpFrom { get; init; }

    public ulong Sequence { get; init; }

    public uint PgCount { get; init; }

    public long KbUsedData { get; init; }

    public long KbUsedOmap { get; init; }

    public long KbUsedMeta { get; init; }

    public StoreStatfs Statfs { get => _statfs; init => _statfs = value; }

    /// <summary>The object store's alerts: for each OSD, the name and text of each alert.</summary>
    public IReadOnlyDictionary<int, IReadOnlyDictionary<string, string>> Alerts { get => _alerts; init => _alerts = value; }

    public long ShardsRepaired { get; init; }

    /// <summary>The number of OSDs that a sum covers. It is 1 in an OSD's report.</summary>
    public int OsdCount { get; init; }

    public int PerPoolOsdCount { get; init; }

    public int PerPoolOmapOsdCount { get; init; }

    public OsdPings Pings { get; init; } = OsdPings.None;

    public static OsdStat Decode(ref WireReader reader)
    {
        var scope = reader.BeginStruct(Version, Version);
        var stat = new OsdStat
        {
            Kb = reader.ReadInt64(),
            KbUsed = reader.ReadInt64(),
            KbAvailable = reader.ReadInt64(),
            SnapTrimQueueLength = reader.ReadUInt32(),
            SnapTrimming = reader.ReadUInt32(),
            HeartbeatPeers = reader.ReadList(Codecs.Int32),
            HeartbeatOut = reader.ReadList(Codecs.Int32),
            OpQueueAgeHistogram = ReadHistogram(ref reader),
            Performance = reader.Read<ObjectStorePerformance>(),
            UpFrom = reader.ReadUInt32(),
            Sequence = reader.ReadUInt64(),
            PgCount = reader.ReadUInt32(),
            KbUsedData = reader.ReadInt64(),
            KbUsedOmap = reader.ReadInt64(),
            KbUsedMeta = reader.ReadInt64(),
            Statfs = reader.Read<StoreStatfs>(),
            Alerts = ReadAlerts(ref reader),
            ShardsRepaired = reader.ReadInt64(),
            OsdCount = reader.ReadInt32(),
            PerPoolOsdCount = reader.ReadInt32(),
            PerPoolOmapOsdCount = reader.ReadInt32(),
            Pings = OsdPings.Decode(ref reader),
        };
        reader.EndStruct(scope);
        return stat;
    }

    /// <summary>Reuses the unchanged objects of the OSD's earlier report, so that the new copies can be collected at once.</summary>
    public void Share(OsdStat earlier)
    {
        _heartbeatPeers = earlier._heartbeatPeers.SequenceEqual(_heartbeatPeers) ? earlier._heartbeatPeers : _heartbeatPeers;
        _statfs = earlier._statfs == _statfs ? earlier._statfs : _statfs;
        _alerts = OsdWithoutAlerts() is { } osd && osd == earlier.OsdWithoutAlerts() ? earlier._alerts : _alerts;
    }

    public void Encode(WireWriter writer)
    {
        var scope = writer.BeginStruct(Version, OldestReader);
        writer.WriteInt64(Kb);
        writer.WriteInt64(KbUsed);
        writer.WriteInt64(KbAvailable);
        writer.WriteUInt32(SnapTrimQueueLength);
        writer.WriteUInt32(SnapTrimming);
        writer.WriteList(HeartbeatPeers, Codecs.Int32);
        writer.WriteList(HeartbeatOut, Codecs.Int32);
        WriteHistogram(writer, OpQueueAgeHistogram);
        writer.Write(Performance);
        writer.WriteUInt32(UpFrom);
        writer.WriteUInt64(Sequence);
        writer.WriteUInt32(PgCount);
        writer.WriteInt64(KbUsedData);
        writer.WriteInt64(KbUsedOmap);
        writer.WriteInt64(KbUsedMeta);
        writer.Write(Statfs);
        writer.WriteMap(Alerts, Codecs.Int32, AlertTexts);
        writer.WriteInt64(ShardsRepaired);
        writer.WriteInt32(OsdCount);
        writer.WriteInt32(PerPoolOsdCount);
        writer.WriteInt32(PerPoolOmapOsdCount);
        Pings.Encode(writer);
        writer.EndStruct(scope);
    }

    /// <summary>
    /// Writes the members of an <c>osd_stats</c> element or of <c>osd_stats_sum</c> in <c>ceph pg dump</c>. The caller writes the enclosing
    /// object and the OSD's ID.
    /// </summary>
    public void DumpMembers(Utf8JsonWriter json, Release release, bool withPings = true)
    {
        json.WriteNumber("up_from", UpFrom);
        json.WriteNumber("seq", Sequence);
        json.WriteNumber("num_pgs", PgCount);
        json.WriteNumber("num_osds", OsdCount);
        json.WriteNumber("num_per_pool_osds", PerPoolOsdCount);
        json.WriteNumber("num_per_pool_omap_osds", PerPoolOmapOsdCount);
        json.WriteNumber("kb", Kb);
        json.WriteNumber("kb_used", KbUsed);
        json.WriteNumber("kb_used_data", KbUsedData);
        json.WriteNumber("kb_used_omap", KbUsedOmap);
        json.WriteNumber("kb_used_meta", KbUsedMeta);
        json.WriteNumber("kb_avail", KbAvailable);
        Statfs.Dump(json, "statfs");
        json.WriteNumbers("hb_peers", HeartbeatPeers);
        json.WriteNumber("snap_trim_queue_len", SnapTrimQueueLength);
        json.WriteNumber("num_snap_trimming", SnapTrimming);
        json.WriteNumber("num_shards_repaired", ShardsRepaired);
        json.WriteStartObject("op_queue_age_hist");
        json.WriteNumbers("histogram", OpQueueAgeHistogram);
        json.WriteNumber("upper_bound", 1L << Math.Min(OpQueueAgeHistogram.Count, 62));
        json.WriteEndObject();
        Performance.Dump(json, "perf_stat");
        DumpAlerts(json);
        if (withPings && release < ReleaseTraits.NoPingTimes)
        {
            DumpPings(json);
        }
    }

    /// <summary>
    /// Returns the OSD's ID if the alerts are one empty entry, which is what a healthy OSD sends. Otherwise returns null.
    /// </summary>
    private int? OsdWithoutAlerts() => _alerts.Count == 1 && _alerts.First() is (var osd, { Count: 0 }) ? osd : null;

    private static IReadOnlyDictionary<int, IReadOnlyDictionary<string, string>> ReadAlerts(ref WireReader reader)
    {
        var alerts = reader.ReadMap(Codecs.Int32, AlertTexts);
        return alerts.Count == 0 ? NoAlerts : alerts;
    }

    private static int[] ReadHistogram(ref WireReader reader)
    {
        var scope = reader.BeginStruct(HistogramVersion);
        var counts = reader.ReadList(Codecs.Int32);
        reader.EndStruct(scope);
        return counts;
    }

    private static void WriteHistogram(WireWriter writer, IReadOnlyList<int> counts)
    {
        var scope = writer.BeginStruct(HistogramVersion, HistogramVersion);
        writer.WriteList(counts, Codecs.Int32);
        writer.EndStruct(scope);
    }

    private void DumpAlerts(Utf8JsonWriter json)
    {
        json.WriteStartArray("alerts");
        foreach (var (osd, texts) in Alerts)
        {
            foreach (var (name, text) in texts)
            {
                json.WriteStringValue(string.Create(CultureInfo.InvariantCulture, $" osd: {osd} {name}:{text}"));
            }
        }

        json.WriteEndArray();
    }

    /// <summary>Writes only the member <c>network_ping_times</c>.</summary>
    public void DumpPings(Utf8JsonWriter json)
    {
        json.WriteStartArray("network_ping_times");
        foreach (var ping in Pings)
        {
            ping.Dump(json);
        }

        json.WriteEndArray();
    }
}
