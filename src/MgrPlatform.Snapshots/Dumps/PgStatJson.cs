using System.Buffers;
using System.Globalization;
using System.Text.Json;
using MgrPlatform.Snapshots.Reports;
using MgrPlatform.Wire.Maps.Crush;
using MgrPlatform.Wire.Maps.Pg;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Snapshots.Dumps;

/// <summary>Reads an element of <c>pg_stats</c>. It is the inverse of <see cref="PgStat.Dump"/>.</summary>
internal static class PgStatJson
{
    private static readonly OrderedDictionary<string, int> CounterIndexes = FindCounterIndexes();

    public static PgStat Read(ReportValue json) =>
        json["scrub_schedule"] is { Exists: true } schedule ? ScrubScheduleText.Apply(schedule.Text(), ReadFields(json)) : ReadFields(json);

    private static PgStat ReadFields(ReportValue json) => new()
    {
        State = ReadState(json["state"]),
        Stats = ReadCounters(json["stat_sum"].Having("num_bytes").Having("num_objects")),
        Up = json["up"].Required.Numbers<int>(),
        Acting = json["acting"].Required.Numbers<int>(),
        UpPrimary = json["up_primary"].Number<int>(),
        ActingPrimary = json["acting_primary"].Number<int>(),
        BlockedBy = json["blocked_by"].Numbers<int>(),
        AvailableNoMissing = [.. json["avail_no_missing"].Items.SelectMany(ReadShards)],
        ObjectLocations = [.. json["object_location_counts"].Items.Select(ReadLocation)],
        ReportedSequence = json["reported_seq"].Number<ulong>(),
        ReportedEpoch = json["reported_epoch"].Number<uint>(),
        MappingEpoch = json["mapping_epoch"].Number<uint>(),
        Created = json["created"].Number<uint>(),
        LastEpochClean = json["last_epoch_clean"].Number<uint>(),
        Parent = json["parent"].Pg(),
        ParentSplitBits = json["parent_split_bits"].Number<uint>(),
        SnapTrimQueueLength = json["snaptrimq_len"].Number<uint>(),
        Version = ReadVersion(json["version"]),
        LogStart = ReadVersion(json["log_start"]),
        OndiskLogStart = ReadVersion(json["ondisk_log_start"]),
        LastScrub = ReadVersion(json["last_scrub"]),
        LastDeepScrub = ReadVersion(json["last_deep_scrub"]),
        LastFresh = json["last_fresh"].Required.Time(),
        LastChange = json["last_change"].Required.Time(),
        LastActive = json["last_active"].Required.Time(),
        LastPeered = json["last_peered"].Required.Time(),
        LastClean = json["last_clean"].Required.Time(),
        LastBecameActive = json["last_became_active"].Required.Time(),
        LastBecamePeered = json["last_became_peered"].Required.Time(),
        LastUnstale = json["last_unstale"].Required.Time(),
        LastUndegraded = json["last_undegraded"].Required.Time(),
        LastFullsized = json["last_fullsized"].Required.Time(),
        LastScrubStamp = json["last_scrub_stamp"].Required.Time(),
        LastDeepScrubStamp = json["last_deep_scrub_stamp"].Required.Time(),
        LastCleanScrubStamp = json["last_clean_scrub_stamp"].Required.Time(),
        StatsInvalid = json["stats_invalid"].IsTrue,
        DirtyStatsInvalid = json["dirty_stats_invalid"].IsTrue,
        OmapStatsInvalid = json["omap_stats_invalid"].IsTrue,
        HitsetStatsInvalid = json["hitset_stats_invalid"].IsTrue,
        HitsetBytesStatsInvalid = json["hitset_bytes_stats_invalid"].IsTrue,
        PinStatsInvalid = json["pin_stats_invalid"].IsTrue,
        ManifestStatsInvalid = json["manifest_stats_invalid"].IsTrue,
        LogSize = json["log_size"].Number(0L),
        OndiskLogSize = json["ondisk_log_size"].Number(0L),
        LogDupsSize = json["log_dups_size"].Number(0L),
        ObjectsScrubbed = json["objects_scrubbed"].Number(0L),
        ObjectsTrimmed = json["objects_trimmed"].Number(0L),
        LastScrubDuration = json["last_scrub_duration"].Number(0),
        ScrubDuration = json["scrub_duration"].Number(0.0),
        SnapTrimDuration = json["snaptrim_duration"].Number(0.0),
        PurgedSnaps = [.. json["purged_snaps"].Items.Select(ReadInterval)],
    };

    /// <summary>Dumps a PG in which each counter has its own index as its value, so that the names are listed only in the writer.</summary>
    private static OrderedDictionary<string, int> FindCounterIndexes()
    {
        var numbered = ObjectStatSum.From([.. Enumerable.Range(0, ObjectStatSum.Count)]);
        var buffer = new ArrayBufferWriter<byte>();
        using (var writer = new Utf8JsonWriter(buffer))
        {
            new PgStat { Stats = numbered }.Dump(writer, default, ReleaseTraits.NewestKnown);
        }

        return new ReportValue(JsonElement.Parse(buffer.WrittenSpan))["stat_sum"].ByName(static counter => counter.Number<int>());
    }

    private static ObjectStatSum ReadCounters(ReportValue json)
    {
        Span<long> counts = stackalloc long[ObjectStatSum.Count];
        counts.Clear();
        foreach (var (name, index) in CounterIndexes)
        {
            counts[index] = json[name].Number(0L);
        }

        return ObjectStatSum.From(counts);
    }

    private static PgState ReadState(ReportValue json) => json.Text().Split('+').Aggregate(
        PgState.Unknown, (all, word) => PgStateNames.TryParse(word, out var state) ? all | state : throw json.Invalid("a known PG state"));

    private static EVersion ReadVersion(ReportValue json) =>
        json.Text().Split('\'') is [var first, var second]
        && uint.TryParse(first, CultureInfo.InvariantCulture, out var epoch)
        && ulong.TryParse(second, CultureInfo.InvariantCulture, out var version)
            ? new EVersion(version, epoch)
            : throw json.Invalid("a version such as 12'34");

    private static PgLocation ReadLocation(ReportValue json) => new([.. ReadShards(json["shards"])], json["objects"].Number<int>());

    /// <summary>Reads <c>1,4</c>, or <c>1(0),4(2)</c> in an erasure-coded pool.</summary>
    private static IEnumerable<PgShard> ReadShards(ReportValue json)
    {
        foreach (var text in json.Text().Split(',', StringSplitOptions.RemoveEmptyEntries))
        {
            var parts = text.TrimEnd(')').Split('(', 2);
            var osd = parts[0] switch
            {
                "?" => -1,
                "NONE" => CrushMapper.NoDevice,
                _ => int.TryParse(parts[0], CultureInfo.InvariantCulture, out var id) ? id : throw json.Invalid("a list of OSDs"),
            };
            var shard = PgShard.NoShard;
            yield return parts.Length == 1 || sbyte.TryParse(parts[1], CultureInfo.InvariantCulture, out shard)
                ? new PgShard(osd, shard)
                : throw json.Invalid("a list of shards");
        }
    }

    private static SnapInterval ReadInterval(ReportValue json) => new(json["start"].SnapId(), json["length"].SnapId());
}
