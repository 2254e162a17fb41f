using MgrPlatform.Wire.Maps.Pg;

namespace MgrPlatform.Placement.Copies;

/// <summary>
/// Which OSDs have a PG's data. This is the only place that decides whether a PG serves I/O and whether its data exists.
/// <para>
/// The acting OSDs have the latest log, but during recovery they can lack objects, even all of them. Backfill targets count for nothing.
/// </para>
/// </summary>
internal readonly struct PgCopies
{
    // Null if the data is on the OSDs that the PG is mapped to.
    private readonly int[]? _acting;

    // Null if exactly the acting OSDs have every object.
    private readonly ObjectLocations? _locations;

    public PgCopies(PgInfo pg, in PgCounters counters, PeeringRule rule, OsdStates osds)
    {
        _acting = pg.Acting as int[] ?? [.. pg.Acting];
        HasUnfound = counters.CountOf(ObjectStat.ObjectsUnfound) > 0;
        IsDegraded = pg.State.LacksCopies();
        ReportedEpoch = counters.ReportedEpoch;
        if (!pg.State.IsKnownClean())
        {
            _locations = new ObjectLocations(pg, ShardsOf(_acting, rule), HasUnfound, rule.DataShards, osds);
        }

        // A primary that lacks the latest data can report an empty PG.
        IsEmpty = IsAllFound && counters.CountOf(ObjectStat.Objects) == 0 && counters.CountOf(ObjectStat.Bytes) == 0;
        HasWholeLog = counters.LogStart.Version == 0 && (counters.LogSize > 0 || IsEmpty);
    }

    private PgCopies(int[] osds) => _acting = osds;

    /// <summary>A PG whose data is wherever it is mapped, because it is new or all backfill has finished.</summary>
    public static PgCopies WhereMapped => default;

    public bool IsEmpty { get; }

    /// <summary>An empty OSD can then act at once, and gets the data by recovery instead of backfill.</summary>
    /// <remarks>It is false for statistics that do not describe the log, such as those of a generated cluster.</remarks>
    public bool HasWholeLog { get; }

    public bool IsDegraded { get; }

    public bool HasUnfound { get; }

    public uint ReportedEpoch { get; }

    public bool IsClean => _locations is null;

    /// <inheritdoc cref="ObjectLocations.IsAllFound"/>
    public bool IsAllFound => _locations?.IsAllFound ?? true;

    /// <summary>The OSDs that are known to have any part of the PG.</summary>
    public IEnumerable<int> Osds => Groups
        .Append(_locations?.WithoutMissing ?? [])
        .SelectMany(static shards => shards.Select(static shard => shard.Osd))
        .Union(_acting ?? [])
        .Where(static osd => osd != Shards.NoOsd);

    /// <inheritdoc cref="ObjectLocations.Groups"/>
    public IReadOnlyList<PgShard>[] Groups => _locations?.Groups ?? [];

    /// <summary>A PG with complete copies on these OSDs.</summary>
    public static PgCopies On(ReadOnlySpan<int> osds) => new(osds.ToArray());

    public bool IsActing(int osd) => _acting.AsSpan().Contains(osd);

    /// <summary>Whether an OSD has all objects of the shard at a position.</summary>
    public bool IsCompleteOn(int osd, int position, PeeringRule rule)
    {
        if (_locations is not null)
        {
            return _locations.Complete.Contains(ShardOf(osd, position, rule));
        }

        var acting = _acting.AsSpan();
        return rule.IsErasure ? position < acting.Length && acting[position] == osd : acting.Contains(osd);
    }

    /// <summary>The status once the PG has peered, before any recovery or backfill.</summary>
    /// <param name="up">The OSDs that the PG is mapped to.</param>
    public PgStatus Judge(PeeringRule rule, OsdStates osds, ReadOnlySpan<int> up)
    {
        var acting = _acting is null ? up : _acting;
        var running = osds.CountUp(acting);
        var (readable, copies, complete) = _locations is null ? (running, running, running) : CountCopies(_locations, osds);
        var lostWith = osds.GivenUp is null || IsEmpty ? null : FindLoss(ShardsOf(acting, rule), rule, osds);
        if (Math.Min(running, readable) < rule.DataShards || _locations is { WaitsForOsds: true })
        {
            return new PgStatus(PgObstacle.DataUnavailable, copies, complete, lostWith);
        }

        // Without an up set, there is no primary that could ask the other OSDs to act.
        if (!up.ContainsAnyExcept(Shards.NoOsd))
        {
            return new PgStatus(PgObstacle.BelowMinSize, copies, complete, lostWith);
        }

        // Most PGs are decided by their acting set alone, which needs no allocation.
        if (!rule.IsStretched && (running >= rule.MinSize || _acting is null))
        {
            return new PgStatus(running >= rule.MinSize ? PgObstacle.None : PgObstacle.BelowMinSize, copies, complete, lostWith);
        }

        return new PgStatus(Peer(ShardsOf(acting, rule), ShardsOf(up, rule), rule, osds), copies, complete, lostWith);
    }

    private static PgShard ShardOf(int osd, int position, PeeringRule rule) => new(osd, rule.IsErasure ? (sbyte)position : PgShard.NoShard);

    public static PgShard[] ShardsOf(ReadOnlySpan<int> osds, PeeringRule rule) =>
        [.. osds.ToArray().Select((osd, position) => ShardOf(osd, position, rule)).Where(static shard => shard.Osd != Shards.NoOsd)];

    // Copies is never higher than Ceph's own count, so that nothing passes which ok-to-stop refuses.
    private static (int Readable, int Copies, int Complete) CountCopies(ObjectLocations locations, OsdStates osds)
    {
        Func<int, bool> isUp = osds.IsUp;
        var readable = locations.Groups.Min(group => ObjectLocations.CountShards(group, isUp));
        var counted = locations.WithoutMissing?.Count(shard => isUp(shard.Osd)) ?? readable;
        return (readable, Math.Min(readable, counted), ObjectLocations.CountShards(locations.Complete, isUp));
    }

    /// <summary>Chooses the acting set as Ceph does: the up OSDs that need no backfill, and others only if those are too few.</summary>
    private PgObstacle Peer(PgShard[] acting, PgShard[] up, PeeringRule rule, OsdStates osds)
    {
        var candidates = acting
            .Concat(_locations?.Complete ?? [])
            .Concat(HasWholeLog || IsEmpty ? up : [])
            .Where(shard => osds.IsUp(shard.Osd))
            .ToArray();
        var preferred = up.Intersect(candidates).ToArray();
        var others = preferred.Length >= rule.Size ? [] : rule.LimitBySite(preferred, candidates.Except(preferred));
        return rule.ObstacleOf([.. preferred, .. others]);
    }

    private int? FindLoss(PgShard[] acting, PeeringRule rule, OsdStates osds)
    {
        // The acting OSDs are a group too, because they get the writes since the report.
        var unreadable = Groups
            .Append(acting)
            .Where(group => ObjectLocations.CountShards(group, osds.HasData) < rule.DataShards)
            .SelectMany(static group => group.Select(static shard => shard.Osd));
        var needed = _locations is null ? [] : osds.GivenUp!.Where(_locations.MayNeed);
        return unreadable.Where(osds.IsGivenUp).Concat(needed).Min(static osd => (int?)osd);
    }
}
