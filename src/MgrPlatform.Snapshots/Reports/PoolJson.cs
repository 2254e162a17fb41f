using System.Globalization;
using MgrPlatform.Wire.Maps.Osd;

namespace MgrPlatform.Snapshots.Reports;

/// <summary>The reverse of <see cref="PgPool.Dump"/>, without the record of the last PG merge.</summary>
internal static class PoolJson
{
    private const int MaxOptions = 64;

    public static PgPool Read(ReportValue json)
    {
        var pgs = json["pg_num"].Between(1u, (uint)SnapshotFormat.MaxPgs);
        var placed = json["pg_placement_num"].Between(1u, pgs);
        var peering = ReadPeering(json);
        var pool = new PgPool
        {
            StructVersion = json["nonprimary_shards"].Exists ? PgPool.TentacleVersion
                : peering is null ? PgPool.PacificVersion
                : PgPool.StretchVersion,
            Type = json["type"].Number<byte>() is (1 or 3) and var type ? (PoolType)type : throw json["type"].Invalid("1 or 3"),
            Flags = (PoolFlags)json["flags"].Number<ulong>(),
            Size = json["size"].Between<byte>(1, 127),
            MinSize = json["min_size"].Number<byte>(),
            CrushRule = json["crush_rule"].Number<byte>(),
            ObjectHash = json["object_hash"].Number<byte>(),
            PgCount = pgs,
            PgpCount = placed,
            PgCountTarget = json["pg_num_target"].Number(pgs),
            PgpCountTarget = json["pg_placement_num_target"].Number(placed),
            PgCountPending = json["pg_num_pending"].Number(pgs),
            AutoscaleMode = PgAutoscaleModes.Find(json["pg_autoscale_mode"].Text("")) ?? PgAutoscaleMode.Off,
            PeeringCrush = peering,
            NonPrimaryShards = ReadShards(json["nonprimary_shards"]),
            CreateTime = json["create_time"].Time(),
            LastChange = json["last_change"].Number(0u),
            LastForceOpResend = json["last_force_op_resend"].Number(0u),
            LastForceOpResendPrenautilus = json["last_force_op_resend_prenautilus"].Number(0u),
            LastForceOpResendPreluminous = json["last_force_op_resend_preluminous"].Number(0u),
            QuotaMaxBytes = json["quota_max_bytes"].Number(0UL),
            QuotaMaxObjects = json["quota_max_objects"].Number(0UL),
            ErasureCodeProfile = json["erasure_code_profile"].Text(""),
            StripeWidth = json["stripe_width"].Number(0u),
            ExpectedObjects = json["expected_num_objects"].Number(0UL),
            FastRead = json["fast_read"].IsTrue,
            SnapSequence = json["snap_seq"].Number(0UL),
            SnapEpoch = json["snap_epoch"].Number(0u),
            Snaps = json["pool_snaps"].ById(
                static snap => snap["snapid"].Number<ulong>(),
                static snap => new PoolSnap(snap["snapid"].Number<ulong>(), snap["stamp"].Time(), snap["name"].Text())),
            Options = ReadOptions(json["options"]),
            Applications = json["application_metadata"].ByName(static application => application.Texts()),
        };
        return WithCacheTier(pool, json);
    }

    private static PgPool WithCacheTier(PgPool pool, ReportValue json) => pool with
    {
        Tiers = json["tiers"].Numbers<ulong>(),
        CacheMode = (byte)(json["cache_mode"].Named<CacheMode>(TierNames.ToName) ?? CacheMode.None),
        TierOf = json["tier_of"].Number(-1L),
        ReadTier = json["read_tier"].Number(-1L),
        WriteTier = json["write_tier"].Number(-1L),
        TargetMaxBytes = json["target_max_bytes"].Number(0UL),
        TargetMaxObjects = json["target_max_objects"].Number(0UL),
        CacheTargetDirtyRatioMicro = json["cache_target_dirty_ratio_micro"].Number(0u),
        CacheTargetDirtyHighRatioMicro = json["cache_target_dirty_high_ratio_micro"].Number(0u),
        CacheTargetFullRatioMicro = json["cache_target_full_ratio_micro"].Number(0u),
        CacheMinFlushAge = json["cache_min_flush_age"].Number(0u),
        CacheMinEvictAge = json["cache_min_evict_age"].Number(0u),
        MinReadRecency = json["min_read_recency_for_promote"].Number(0),
        MinWriteRecency = json["min_write_recency_for_promote"].Number(0),
        UseGmtHitSet = json["use_gmt_hitset"].IsTrue,
        HitSetPeriod = json["hit_set_period"].Number(0u),
        HitSetCount = json["hit_set_count"].Number(0u),
        HitSetGradeDecayRate = json["hit_set_grade_decay_rate"].Number(0),
        HitSetSearchLast = json["hit_set_search_last_n"].Number(0u),
        HitSet = ReadHitSet(json["hit_set_params"]),
    };

    private static HitSetParameters ReadHitSet(ReportValue json) => new(
        json["type"].Named<HitSetKind>(TierNames.ToName) ?? HitSetKind.None,
        (uint)Math.Round(json["false_positive_probability"].Number(0.0) * 1e6),
        json["target_size"].Number(0UL),
        json["seed"].Number(0UL));

    private static PeeringCrush? ReadPeering(ReportValue json) => json["peering_crush_bucket_count"].Number(0u) is > 0 and var count
        ? new PeeringCrush(
            count,
            json["peering_crush_bucket_target"].Number<uint>(),
            json["peering_crush_bucket_barrier"].Number<uint>(),
            json["peering_crush_bucket_mandatory_member"].Number<int>())
        : null;

    private static UInt128 ReadShards(ReportValue json)
    {
        var shards = UInt128.Zero;
        foreach (var text in json.Text("").Trim('{', '}').Split(',', StringSplitOptions.RemoveEmptyEntries))
        {
            shards |= sbyte.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var shard)
                ? UInt128.One << shard
                : throw json.Invalid("a set such as {1,2}");
        }

        return shards;
    }

    private static PoolOptions ReadOptions(ReportValue json)
    {
        var present = Enumerable.Range(0, MaxOptions).Where(id => json[PoolOptions.ToName(id)].Text("").Length > 0);
        return new PoolOptions(present.ToDictionary(static id => id, id => ReadOption(json[PoolOptions.ToName(id)])));
    }

    /// <summary>The JSON does not show the type, because Ceph prints 4.0 as 4.</summary>
    private static PoolOption ReadOption(ReportValue json) => json.Key switch
    {
        "compression_mode" or "compression_algorithm" or "fingerprint_algorithm" or "dedup_chunk_algorithm" => PoolOption.Of(json.Text()),
        "scrub_min_interval" or "scrub_max_interval" or "deep_scrub_interval" or "read_lease_interval" or "compression_required_ratio"
            or "target_size_ratio" or "pg_autoscale_bias" => PoolOption.Of(json.Number<double>()),
        _ => PoolOption.Of(json.Number<long>()),
    };
}
