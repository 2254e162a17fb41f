using System.Numerics;
using System.Text.Json;
using MgrPlatform.Wire.Encoding;

namespace MgrPlatform.Wire.Maps.Pg;

/// <summary>Counts of objects and of operations on them (Ceph's <c>object_stat_sum_t</c>).</summary>
public sealed record ObjectStatSum : IWireType<ObjectStatSum>
{
    private const byte Version = 20;
    private const byte OldestReader = 14;
    private const byte CollectionVersion = 2;

    /// <summary>The number of counters.</summary>
    public const int Count = (int)ObjectStat.ObjectsRepaired + 1;

    // The four flush and evict modes are encoded in 4 bytes each, and all other counters in 8.
    private const int FirstNarrow = (int)ObjectStat.FlushModeHigh;
    private const int LastNarrow = (int)ObjectStat.EvictModeFull;

    public static readonly ObjectStatSum Zero = new();

    // In the order of Ceph's JSON output, which differs from the wire order.
    internal static readonly (string Name, ObjectStat Stat)[] Dumped =
    [
        ("num_bytes", ObjectStat.Bytes),
        ("num_objects", ObjectStat.Objects),
        ("num_object_clones", ObjectStat.ObjectClones),
        ("num_object_copies", ObjectStat.ObjectCopies),
        ("num_objects_missing_on_primary", ObjectStat.ObjectsMissingOnPrimary),
        ("num_objects_missing", ObjectStat.ObjectsMissing),
        ("num_objects_degraded", ObjectStat.ObjectsDegraded),
        ("num_objects_misplaced", ObjectStat.ObjectsMisplaced),
        ("num_objects_unfound", ObjectStat.ObjectsUnfound),
        ("num_objects_dirty", ObjectStat.ObjectsDirty),
        ("num_whiteouts", ObjectStat.Whiteouts),
        ("num_read", ObjectStat.Reads),
        ("num_read_kb", ObjectStat.ReadKb),
        ("num_write", ObjectStat.Writes),
        ("num_write_kb", ObjectStat.WriteKb),
        ("num_scrub_errors", ObjectStat.ScrubErrors),
        ("num_shallow_scrub_errors", ObjectStat.ShallowScrubErrors),
        ("num_deep_scrub_errors", ObjectStat.DeepScrubErrors),
        ("num_objects_recovered", ObjectStat.ObjectsRecovered),
        ("num_bytes_recovered", ObjectStat.BytesRecovered),
        ("num_keys_recovered", ObjectStat.KeysRecovered),
        ("num_objects_omap", ObjectStat.ObjectsOmap),
        ("num_objects_hit_set_archive", ObjectStat.ObjectsHitSetArchive),
        ("num_bytes_hit_set_archive", ObjectStat.BytesHitSetArchive),
        ("num_flush", ObjectStat.Flush),
        ("num_flush_kb", ObjectStat.FlushKb),
        ("num_evict", ObjectStat.Evict),
        ("num_evict_kb", ObjectStat.EvictKb),
        ("num_promote", ObjectStat.Promote),
        ("num_flush_mode_high", ObjectStat.FlushModeHigh),
        ("num_flush_mode_low", ObjectStat.FlushModeLow),
        ("num_evict_mode_some", ObjectStat.EvictModeSome),
        ("num_evict_mode_full", ObjectStat.EvictModeFull),
        ("num_objects_pinned", ObjectStat.ObjectsPinned),
        ("num_legacy_snapsets", ObjectStat.LegacySnapsets),
        ("num_large_omap_objects", ObjectStat.LargeOmapObjects),
        ("num_objects_manifest", ObjectStat.ObjectsManifest),
        ("num_omap_bytes", ObjectStat.OmapBytes),
        ("num_omap_keys", ObjectStat.OmapKeys),
        ("num_objects_repaired", ObjectStat.ObjectsRepaired),
    ];

    // Encoded once: a dump has them for every PG.
    private static readonly JsonEncodedText[] DumpedNames = Array.ConvertAll(Dumped, static pair => JsonEncodedText.Encode(pair.Name));

    // There are many instances and most counters are always zero, so only the nonzero values are stored, in order.
    private readonly ulong _kept; // One bit for each counter that is stored.
    private readonly long[] _values;

    private ObjectStatSum()
        : this([])
    {
    }

    private ObjectStatSum(ReadOnlySpan<long> counts)
    {
        for (var i = 0; i < counts.Length; i++)
        {
            _kept |= counts[i] == 0 ? 0 : 1UL << i;
        }

        _values = _kept == 0 ? [] : new long[BitOperations.PopCount(_kept)];
        var at = 0;
        for (var left = _kept; left != 0; left &= left - 1)
        {
            _values[at++] = counts[BitOperations.TrailingZeroCount(left)];
        }
    }

    public static int MinimumSize => 6;

    public IReadOnlyList<long> Values
    {
        get
        {
            var counts = new long[Count];
            AddTo(counts);
            return counts;
        }
    }

    public long this[ObjectStat stat]
    {
        get
        {
            var bit = 1UL << (int)stat;
            return (_kept & bit) == 0 ? 0 : _values[BitOperations.PopCount(_kept & (bit - 1))];
        }
    }

    public static ObjectStatSum Decode(ref WireReader reader)
    {
        Span<long> values = stackalloc long[Count];
        Decode(ref reader, values);
        return new ObjectStatSum(values);
    }

    private static void Decode(ref WireReader reader, scoped Span<long> values)
    {
        var scope = reader.BeginStruct(Version, Version);
        reader.ReadInt64s(values[..FirstNarrow]);
        for (var i = FirstNarrow; i <= LastNarrow; i++)
        {
            values[i] = reader.ReadInt32();
        }

        reader.ReadInt64s(values[(LastNarrow + 1)..Count]);
        reader.EndStruct(scope);
    }

    public void Encode(WireWriter writer)
    {
        Span<long> values = stackalloc long[Count];
        values.Clear();
        AddTo(values);
        Encode(writer, values);
    }

    private static void Encode(WireWriter writer, ReadOnlySpan<long> values)
    {
        var scope = writer.BeginStruct(Version, OldestReader);
        writer.WriteInt64s(values[..FirstNarrow]);
        for (var i = FirstNarrow; i <= LastNarrow; i++)
        {
            writer.WriteInt32((int)values[i]);
        }

        writer.WriteInt64s(values[(LastNarrow + 1)..Count]);
        writer.EndStruct(scope);
    }

    /// <summary>Decodes an <c>object_stat_collection_t</c>: the sum, followed by an obsolete map that is skipped.</summary>
    public static ObjectStatSum DecodeCollection(ref WireReader reader)
    {
        Span<long> values = stackalloc long[Count];
        DecodeCollection(ref reader, values);
        return new ObjectStatSum(values);
    }

    internal static void DecodeCollection(ref WireReader reader, scoped Span<long> values)
    {
        var scope = reader.BeginStruct(CollectionVersion, CollectionVersion);
        Decode(ref reader, values);
        reader.EndStruct(scope);
    }

    public void EncodeCollection(WireWriter writer)
    {
        Span<long> values = stackalloc long[Count];
        values.Clear();
        AddTo(values);
        EncodeCollection(writer, values);
    }

    internal static void EncodeCollection(WireWriter writer, ReadOnlySpan<long> values)
    {
        var scope = writer.BeginStruct(CollectionVersion, CollectionVersion);
        Encode(writer, values);
        writer.WriteUInt32(0);
        writer.EndStruct(scope);
    }

    /// <summary>Creates a sum with the given counters. All others are zero.</summary>
    public static ObjectStatSum Of(params ReadOnlySpan<(ObjectStat Stat, long Value)> stats)
    {
        Span<long> values = stackalloc long[Count];
        values.Clear();
        foreach (var (stat, value) in stats)
        {
            values[(int)stat] = value;
        }

        return new ObjectStatSum(values);
    }

    /// <summary>Creates a sum from a copy of the counters, which are in the order of <see cref="ObjectStat"/>.</summary>
    public static ObjectStatSum From(ReadOnlySpan<long> counts) => new(counts[..Count]);

    /// <summary>Adds the counts to a sum that is kept elsewhere.</summary>
    public void AddTo(Span<long> counts) => Accumulate(counts, 1);

    public ObjectStatSum Add(ObjectStatSum other) => Combine(other, 1);

    public ObjectStatSum Subtract(ObjectStatSum other) => Combine(other, -1);

    public bool Equals(ObjectStatSum? other) => other is not null && _kept == other._kept && _values.AsSpan().SequenceEqual(other._values);

    public override int GetHashCode() => HashCode.Combine(this[ObjectStat.Bytes], this[ObjectStat.Objects], this[ObjectStat.Reads]);

    internal void Dump(Utf8JsonWriter json)
    {
        json.WriteStartObject("stat_sum");
        for (var i = 0; i < Dumped.Length; i++)
        {
            json.WriteNumber(DumpedNames[i], this[Dumped[i].Stat]);
        }

        json.WriteEndObject();
    }

    private void Accumulate(Span<long> counts, long sign)
    {
        counts = counts[..Count];
        var at = 0;
        for (var left = _kept; left != 0; left &= left - 1)
        {
            ref var count = ref counts[BitOperations.TrailingZeroCount(left)];
            count = unchecked(count + (sign * _values[at++]));
        }
    }

    private ObjectStatSum Combine(ObjectStatSum other, long sign)
    {
        Span<long> sum = stackalloc long[Count];
        sum.Clear();
        AddTo(sum);
        other.Accumulate(sum, sign);
        return new ObjectStatSum(sum);
    }
}
