using System.Globalization;
using MgrPlatform.Commands;
using MgrPlatform.Configuration;
using MgrPlatform.Monitor.Commands;
using MgrPlatform.Monitor.Services.Osd.Texts;
using MgrPlatform.Wire.Maps.Osd;

namespace MgrPlatform.Monitor.Services.Osd.Tiers;

/// <summary>The variables of <c>osd pool get</c> and <c>set</c> that only a cache tier has.</summary>
internal static class TierSettings
{
    private const double Micro = 1_000_000;
    private const uint DefaultFalsePositiveMicro = 50_000;

    // Every OSD allocates a table with hit_set_count entries when it decodes the map.
    private const uint MaxHitSets = 10_000;

    private static readonly OrderedDictionary<string, (Func<PgPool, object?> Get, Func<PgPool, string, PgPool> Set)> Variables = new()
    {
        ["hit_set_type"] = (static pool => pool.HitSet.Kind.ToName(), static (pool, text) => pool with { HitSet = HitSet(text) }),
        ["hit_set_period"] = (static pool => (long)pool.HitSetPeriod, static (pool, text) => pool with { HitSetPeriod = Count(text) }),
        ["hit_set_count"] =
            (static pool => (long)pool.HitSetCount, static (pool, text) => pool with { HitSetCount = Count(text, MaxHitSets) }),
        ["hit_set_fpp"] = (static pool => pool.HitSet.Kind == HitSetKind.Bloom ? pool.HitSet.FalsePositiveMicro / Micro : null, SetBloom),
        ["target_max_objects"] = (
            static pool => (long)pool.TargetMaxObjects,
            static (pool, text) => pool with { TargetMaxObjects = (ulong)OsdArguments.Size(text, binary: false) }),
        ["target_max_bytes"] = (
            static pool => (long)pool.TargetMaxBytes,
            static (pool, text) => pool with { TargetMaxBytes = (ulong)OsdArguments.Size(text, binary: true) }),
        ["cache_target_dirty_ratio"] = (
            static pool => pool.CacheTargetDirtyRatioMicro / Micro,
            static (pool, text) => pool with { CacheTargetDirtyRatioMicro = ParseRatio(text) }),
        ["cache_target_dirty_high_ratio"] = (
            static pool => pool.CacheTargetDirtyHighRatioMicro / Micro,
            static (pool, text) => pool with { CacheTargetDirtyHighRatioMicro = ParseRatio(text) }),
        ["cache_target_full_ratio"] = (
            static pool => pool.CacheTargetFullRatioMicro / Micro,
            static (pool, text) => pool with { CacheTargetFullRatioMicro = ParseRatio(text) }),
        ["cache_min_flush_age"] =
            (static pool => (long)pool.CacheMinFlushAge, static (pool, text) => pool with { CacheMinFlushAge = Count(text) }),
        ["cache_min_evict_age"] =
            (static pool => (long)pool.CacheMinEvictAge, static (pool, text) => pool with { CacheMinEvictAge = Count(text) }),
        ["min_read_recency_for_promote"] =
            (static pool => (long)pool.MinReadRecency, static (pool, text) => pool with { MinReadRecency = (int)Count(text) }),
        ["min_write_recency_for_promote"] =
            (static pool => (long)pool.MinWriteRecency, static (pool, text) => pool with { MinWriteRecency = (int)Count(text) }),
        ["hit_set_grade_decay_rate"] = (
            static pool => (long)pool.HitSetGradeDecayRate,
            static (pool, text) => pool with { HitSetGradeDecayRate = (int)Count(text, 100) }),
        ["hit_set_search_last_n"] = (
            static pool => (long)pool.HitSetSearchLast,
            static (pool, text) => pool with { HitSetSearchLast = Count(text, pool.HitSetCount) }),
    };

    public static IReadOnlyList<string> Names => Variables.Keys;

    public static object? Get(PgPool pool, string variable) => Variables[variable].Get(pool);

    public static PgPool Set(PgPool pool, string variable, string value) => Variables[variable].Set(pool, value);

    public static PgPool WithDefaults(PgPool pool, ConfigSnapshot config) => Names.Aggregate(
        pool, (before, name) => config.Find($"osd_tier_default_cache_{name}") is { } value ? Set(before, name, value) : before);

    public static PgPool Cleared(PgPool pool) => pool with
    {
        CacheMode = 0, TargetMaxBytes = 0, TargetMaxObjects = 0,
        CacheTargetDirtyRatioMicro = 0, CacheTargetDirtyHighRatioMicro = 0, CacheTargetFullRatioMicro = 0,
        HitSet = default, HitSetPeriod = 0, HitSetCount = 0, HitSetGradeDecayRate = 0, HitSetSearchLast = 0,
    };

    /// <summary>Returns the hit set and recency fields of a pool's line in <c>osd dump</c>.</summary>
    public static string Describe(PgPool pool)
    {
        var bloom = Get(pool, "hit_set_fpp") is double ratio
            ? $"false_positive_probability: {NumberFormat.Number(ratio)}, target_size: {pool.HitSet.TargetSize}, seed: {pool.HitSet.Seed}"
            : "";
        var hits = $" hit_set {pool.HitSet.Kind.ToName()}{{{bloom}}} {pool.HitSetPeriod}s x{pool.HitSetCount}"
            + $" decay_rate {pool.HitSetGradeDecayRate} search_last_n {pool.HitSetSearchLast}";
        return (pool.HitSet.Kind == HitSetKind.None ? "" : hits)
            + (pool.MinReadRecency == 0 ? "" : $" min_read_recency_for_promote {pool.MinReadRecency}")
            + (pool.MinWriteRecency == 0 ? "" : $" min_write_recency_for_promote {pool.MinWriteRecency}");
    }

    private static HitSetParameters HitSet(string kind) =>
        Array.FindIndex(Enum.GetValues<HitSetKind>(), known => known.ToName() == kind) is >= 0 and var number
        ? new HitSetParameters((HitSetKind)number, kind == "bloom" ? DefaultFalsePositiveMicro : 0, 0, 0)
        : throw new CommandException(Errno.Invalid, $"unrecognized hit_set type '{kind}'");

    private static PgPool SetBloom(PgPool pool, string text) => pool.HitSet.Kind == HitSetKind.Bloom
        ? pool with { HitSet = pool.HitSet with { FalsePositiveMicro = ParseRatio(text) } }
        : throw new CommandException(Errno.Invalid, "hit set is not of type Bloom; invalid to set a false positive rate!");

    private static uint Count(string text, uint max = int.MaxValue) =>
        PoolOptionValues.ParseInteger(text) is >= 0 and var count && count <= max
            ? (uint)count
            : throw new CommandException(Errno.Invalid, $"value out of range,valid range is 0 - {max}");

    private static uint ParseRatio(string text)
    {
        if (!double.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out var ratio))
        {
            throw new CommandException(Errno.Invalid, $"error parsing float '{text}'");
        }

        Refuse.If(ratio is not (>= 0 and <= 1), Errno.OutOfRange, "value must be in the range 0..1");
        return (uint)Math.Round(ratio * Micro);
    }
}
