using System.Collections.Frozen;
using System.Text.Json;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Wire.Maps.Pg;

/// <summary>One member of a PG's JSON. Both <c>ceph pg dump</c> and a module's selection of fields are written from this table.</summary>
public sealed class PgField
{
    // In the order of Ceph's output, in which stat_sum comes between these two lists.
    private static readonly PgField[] BeforeCounters =
    [
        new("pgid", static (json, id, _) => WriteId(json, id)),
        new("version", static (json, _, pg) => WriteVersion(json, pg.Version)),
        new("reported_seq", static (json, _, pg) => json.WriteNumberValue(pg.ReportedSequence)),
        new("reported_epoch", static (json, _, pg) => json.WriteNumberValue(pg.ReportedEpoch)),
        new("state", static (json, _, pg) => json.WriteStringValue(pg.State.ToName())),
        new("last_fresh", static (json, _, pg) => WriteTime(json, pg.LastFresh)),
        new("last_change", static (json, _, pg) => WriteTime(json, pg.LastChange)),
        new("last_active", static (json, _, pg) => WriteTime(json, pg.LastActive)),
        new("last_peered", static (json, _, pg) => WriteTime(json, pg.LastPeered)),
        new("last_clean", static (json, _, pg) => WriteTime(json, pg.LastClean)),
        new("last_became_active", static (json, _, pg) => WriteTime(json, pg.LastBecameActive)),
        new("last_became_peered", static (json, _, pg) => WriteTime(json, pg.LastBecamePeered)),
        new("last_unstale", static (json, _, pg) => WriteTime(json, pg.LastUnstale)),
        new("last_undegraded", static (json, _, pg) => WriteTime(json, pg.LastUndegraded)),
        new("last_fullsized", static (json, _, pg) => WriteTime(json, pg.LastFullsized)),
        new("mapping_epoch", static (json, _, pg) => json.WriteNumberValue(pg.MappingEpoch)),
        new("log_start", static (json, _, pg) => WriteVersion(json, pg.LogStart)),
        new("ondisk_log_start", static (json, _, pg) => WriteVersion(json, pg.OndiskLogStart)),
        new("created", static (json, _, pg) => json.WriteNumberValue(pg.Created)),
        new("last_epoch_clean", static (json, _, pg) => json.WriteNumberValue(pg.LastEpochClean)),
        new("parent", static (json, _, pg) => WriteId(json, pg.Parent)),
        new("parent_split_bits", static (json, _, pg) => json.WriteNumberValue(pg.ParentSplitBits)),
        new("last_scrub", static (json, _, pg) => WriteVersion(json, pg.LastScrub)),
        new("last_scrub_stamp", static (json, _, pg) => WriteTime(json, pg.LastScrubStamp)),
        new("last_deep_scrub", static (json, _, pg) => WriteVersion(json, pg.LastDeepScrub)),
        new("last_deep_scrub_stamp", static (json, _, pg) => WriteTime(json, pg.LastDeepScrubStamp)),
        new("last_clean_scrub_stamp", static (json, _, pg) => WriteTime(json, pg.LastCleanScrubStamp)),
        WithScrubSchedule("objects_scrubbed", static (json, _, pg) => json.WriteNumberValue(pg.ObjectsScrubbed)),
        new("log_size", static (json, _, pg) => json.WriteNumberValue(pg.LogSize)),
        WithLogDuplicates("log_dups_size", static (json, _, pg) => json.WriteNumberValue(pg.LogDupsSize)),
        new("ondisk_log_size", static (json, _, pg) => json.WriteNumberValue(pg.OndiskLogSize)),
        new("stats_invalid", static (json, _, pg) => json.WriteBooleanValue(pg.StatsInvalid)),
        new("dirty_stats_invalid", static (json, _, pg) => json.WriteBooleanValue(pg.DirtyStatsInvalid)),
        new("omap_stats_invalid", static (json, _, pg) => json.WriteBooleanValue(pg.OmapStatsInvalid)),
        new("hitset_stats_invalid", static (json, _, pg) => json.WriteBooleanValue(pg.HitsetStatsInvalid)),
        new("hitset_bytes_stats_invalid", static (json, _, pg) => json.WriteBooleanValue(pg.HitsetBytesStatsInvalid)),
        new("pin_stats_invalid", static (json, _, pg) => json.WriteBooleanValue(pg.PinStatsInvalid)),
        new("manifest_stats_invalid", static (json, _, pg) => json.WriteBooleanValue(pg.ManifestStatsInvalid)),
        new("snaptrimq_len", static (json, _, pg) => json.WriteNumberValue(pg.SnapTrimQueueLength)),
        WithScrubSchedule("last_scrub_duration", static (json, _, pg) => json.WriteNumberValue(pg.LastScrubDuration)),
        WithScrubSchedule("scrub_schedule", static (json, _, pg) => json.WriteStringValue(pg.DescribeScrub())),
        WithScrubSchedule("scrub_duration", static (json, _, pg) => json.WriteRealValue(pg.ScrubDuration)),
        WithSnapTrim("objects_trimmed", static (json, _, pg) => json.WriteNumberValue(pg.ObjectsTrimmed)),
        WithSnapTrim("snaptrim_duration", static (json, _, pg) => json.WriteRealValue(pg.SnapTrimDuration)),
    ];

    private static readonly PgField[] AfterCounters =
    [
        new("up", static (json, _, pg) => WriteOsds(json, pg.Up)),
        new("acting", static (json, _, pg) => WriteOsds(json, pg.Acting)),
        new("avail_no_missing", static (json, _, pg) => WriteShards(json, pg.AvailableNoMissing)),
        new("object_location_counts", static (json, _, pg) => WriteLocations(json, pg.ObjectLocations)),
        new("blocked_by", static (json, _, pg) => WriteOsds(json, pg.BlockedBy)),
        new("up_primary", static (json, _, pg) => json.WriteNumberValue(pg.UpPrimary)),
        new("acting_primary", static (json, _, pg) => json.WriteNumberValue(pg.ActingPrimary)),
        new("purged_snaps", static (json, _, pg) => WriteSnaps(json, pg.PurgedSnaps)),
    ];

    private readonly JsonEncodedText _encodedName;
    private readonly Action<Utf8JsonWriter, PgId, PgStat> _writeValue;
    private readonly Release _firstRelease;
    private readonly byte _firstStructVersion;
    private readonly bool _needsReport;

    private PgField(
        string name, Action<Utf8JsonWriter, PgId, PgStat> writeValue, Release firstRelease = Release.Unknown, byte firstStructVersion = 0)
    {
        Name = name;
        _encodedName = JsonEncodedText.Encode(name);
        _writeValue = writeValue;
        _firstRelease = firstRelease;
        _firstStructVersion = firstStructVersion;
        _needsReport = name is not ("pgid" or "state");
    }

    /// <summary>All fields. Each counter of <c>stat_sum</c> is a field of its own.</summary>
    public static FrozenDictionary<string, PgField> ByName { get; } = BeforeCounters
        .Concat(ObjectStatSum.Dumped.Select(static counter => Counter(counter.Name, counter.Stat)))
        .Concat(AfterCounters)
        .ToFrozenDictionary(static entry => entry.Name, StringComparer.Ordinal);

    public string Name { get; }

    /// <summary>Writes the field, with null for a value that no OSD has reported. Ceph's own dump shows a placeholder such as 0.</summary>
    public void WriteIfReported(Utf8JsonWriter json, PgId id, PgStat pg, Release release)
    {
        json.WritePropertyName(_encodedName);
        if (release < _firstRelease || pg.StructVersion < _firstStructVersion || (_needsReport && pg.State == PgState.Unknown))
        {
            json.WriteNullValue();
        }
        else
        {
            _writeValue(json, id, pg);
        }
    }

    /// <summary>Writes all members that the release's <c>ceph pg dump</c> has.</summary>
    internal static void DumpAll(Utf8JsonWriter json, PgId id, PgStat pg, Release release)
    {
        Dump(BeforeCounters);
        pg.Stats.Dump(json);
        Dump(AfterCounters);

        void Dump(PgField[] fields)
        {
            foreach (var field in fields)
            {
                if (release >= field._firstRelease)
                {
                    json.WritePropertyName(field._encodedName);
                    field._writeValue(json, id, pg);
                }
            }
        }
    }

    private static PgField Counter(string name, ObjectStat stat) => new(name, (json, _, pg) => json.WriteNumberValue(pg.Stats[stat]));

    private static PgField WithScrubSchedule(string name, Action<Utf8JsonWriter, PgId, PgStat> write) =>
        new(name, write, ReleaseTraits.ScrubSchedule, PgStat.ScrubScheduleVersion);

    private static PgField WithSnapTrim(string name, Action<Utf8JsonWriter, PgId, PgStat> write) =>
        new(name, write, ReleaseTraits.ScrubSchedule, PgStat.SnapTrimVersion);

    private static PgField WithLogDuplicates(string name, Action<Utf8JsonWriter, PgId, PgStat> write) =>
        new(name, write, ReleaseTraits.LogDuplicates, PgStat.ReefVersion);

    private static void WriteId(Utf8JsonWriter json, PgId id)
    {
        Span<byte> text = stackalloc byte[PgId.MaxTextLength];
        json.WriteStringValue(text[..id.Format(text)]);
    }

    private static void WriteTime(Utf8JsonWriter json, UTime time)
    {
        Span<byte> text = stackalloc byte[UTime.MaxTextLength];
        json.WriteStringValue(text[..time.Format(text)]);
    }

    private static void WriteVersion(Utf8JsonWriter json, EVersion version)
    {
        Span<byte> text = stackalloc byte[EVersion.MaxTextLength];
        json.WriteStringValue(text[..version.Format(text)]);
    }

    private static void WriteOsds(Utf8JsonWriter json, IReadOnlyList<int> osds) =>
        WriteArray(json, osds, static (json, osd) => json.WriteNumberValue(osd));

    private static void WriteShards(Utf8JsonWriter json, IReadOnlyList<PgShard> shards) =>
        WriteArray(json, shards, static (json, shard) => json.WriteStringValue(shard.ToString()));

    private static void WriteLocations(Utf8JsonWriter json, IReadOnlyList<PgLocation> locations) =>
        WriteArray(json, locations, static (json, location) =>
        {
            json.WriteStartObject();
            json.WriteString("shards", string.Join(',', location.Shards));
            json.WriteNumber("objects", location.Objects);
            json.WriteEndObject();
        });

    private static void WriteSnaps(Utf8JsonWriter json, IReadOnlyList<SnapInterval> intervals) =>
        WriteArray(json, intervals, static (json, interval) =>
        {
            json.WriteStartObject();
            json.WriteNumber("start", interval.Start);
            json.WriteNumber("length", interval.Length);
            json.WriteEndObject();
        });

    private static void WriteArray<T>(Utf8JsonWriter json, IReadOnlyList<T> items, Action<Utf8JsonWriter, T> write)
    {
        json.WriteStartArray();
        for (var index = 0; index < items.Count; index++)
        {
            write(json, items[index]);
        }

        json.WriteEndArray();
    }
}
