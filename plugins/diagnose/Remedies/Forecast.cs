using MgrPlatform.Plugins.Diagnose.Pgs;
using MgrPlatform.PluginSdk.Placement;

namespace MgrPlatform.Plugins.Diagnose.Remedies;

/// <summary>What remains wrong, for one PG or summed over all.</summary>
/// <param name="Blocked">The PGs that are inactive or on a full OSD.</param>
/// <param name="Missing">The shards that no running OSD has.</param>
/// <param name="Misplaced">The shards that are not where CRUSH wants them, including the missing ones.</param>
internal readonly record struct Damage(int Blocked, int Missing, int Misplaced)
{
    public (int, int, int) Rank => (Blocked, Missing, Misplaced);
}

/// <summary>The cluster after some changes, once recovery and backfill have gone as far as they can.</summary>
internal sealed class Forecast
{
    private readonly PgSurvey _survey;
    private readonly HashSet<int> _started;
    private readonly List<string> _flags;
    private readonly Dictionary<int, long?> _retained = [];
    private readonly Dictionary<PlacementPg, List<int>> _acting = [];

    /// <param name="simulation">The host's mapping and usage; null if they do not change.</param>
    /// <param name="pgs">All that can have damage.</param>
    public Forecast(PgSurvey survey, IReadOnlyList<Change> changes, WhatIfResult? simulation, IEnumerable<PlacementPg> pgs)
    {
        _survey = survey;
        Changes = changes;
        Simulation = simulation;
        BackfillRatio = RatioOf("backfillfull", survey.Model.BackfillfullRatio);
        _started = [.. OsdsOf(ChangeKind.Start)];
        _flags = [.. RecoveryBlocks.Flags.Where(flag => survey.Map.HasFlag(flag) && !changes.Any(change => change.Flag == flag))];
        Pgs = pgs.ToDictionary(static pg => pg, Recover);
        Unmapped = Pgs.Keys.Sum(CountUnmapped);
    }

    public IReadOnlyList<Change> Changes { get; }

    public WhatIfResult? Simulation { get; }

    public double BackfillRatio { get; }

    public Dictionary<PlacementPg, Damage> Pgs { get; }

    public Damage Total { get; private set; }

    /// <summary>The shards for which CRUSH finds no OSD.</summary>
    public int Unmapped { get; }

    /// <summary>The OSDs that block writes or refuse backfill.</summary>
    public HashSet<int> TooFull { get; } = [];

    /// <summary>The number of OSDs to which the changes send more data than fits.</summary>
    public int Overfilled => TooFull.Count(osd => UsedBy(osd) > (_survey.Model.Osds[osd].Projected ?? 0));

    private Dictionary<int, long?> Received => field ??=
        Simulation!.Moves.AggregateBy(static move => move.Target, (long?)0, static (sum, move) => sum + move.Bytes).ToDictionary();

    /// <summary>Completes a new forecast with the PGs whose I/O stays blocked.</summary>
    public async Task<Forecast> JudgeAsync(ActingSets actingSets)
    {
        var full = _survey.FullOsds.Where(StaysFull).ToHashSet();
        var blocked = await actingSets.FindInactiveAsync(Pgs.Keys, pg => _acting[pg]);
        blocked.UnionWith(Pgs.Keys.Where(pg => full.Overlaps(pg.Acting)));
        foreach (var pg in blocked)
        {
            Pgs[pg] = Pgs[pg] with { Blocked = 1 };
        }

        TooFull.UnionWith(full);
        Total = new Damage(
            Pgs.Values.Sum(static pg => pg.Blocked), Pgs.Values.Sum(static pg => pg.Missing), Pgs.Values.Sum(static pg => pg.Misplaced));
        return this;
    }

    public IEnumerable<int> OsdsOf(ChangeKind kind) =>
        Changes.Where(change => change.Kind == kind).SelectMany(static change => change.Osds).Select(static osd => osd.Id).Order();

    public IReadOnlyList<int> MappingOf(PlacementPg pg) => Simulation?.Mapped.GetValueOrDefault(pg.Id) ?? pg.Mapped;

    public int CountUnmapped(PlacementPg pg) => pg.Pool.Size - MappingOf(pg).Count(static osd => osd != PlacementModel.NoOsd);

    public long? UsedBy(int osd) => Simulation is null
        ? _survey.Model.Osds[osd].Projected
        : Simulation.Projected[osd] ?? (_survey.Model.Osds[osd].IsIn ? null : Received.GetValueOrDefault(osd));

    public double? LevelOf(int osd) => UsedBy(osd) / _survey.SizeOf(osd);

    /// <summary>The PGs that are better off than in another forecast, each with the worst harm that it is spared.</summary>
    public IEnumerable<(PlacementPg Pg, Harm Harm)> GainsOver(Forecast other) =>
        from old in other.Pgs
        let damage = Pgs.GetValueOrDefault(old.Key)
        where damage.Rank.CompareTo(old.Value.Rank) < 0 || CountUnmapped(old.Key) < other.CountUnmapped(old.Key)
        select (old.Key, old.Value switch
        {
            { Blocked: > 0 } when damage.Blocked == 0 => Harm.BlockedIo,
            { Missing: > 0 } => Harm.LostRedundancy,
            _ => Harm.Slowness,
        });

    private double RatioOf(string level, double present) => Changes.SelectMany(static change => change.Ratios)
        .Where(entry => entry.Level == level)
        .Aggregate(present, static (highest, entry) => Math.Max(highest, entry.Ratio));

    private bool Runs(int osd) => _survey.IsUp(osd) || _started.Contains(osd);

    private bool StaysFull(int osd) =>
        !(UsedBy(osd) + _retained.GetValueOrDefault(osd, 0) < RatioOf("full", _survey.Model.FullRatio) * _survey.Model.Osds[osd].Size);

    private Damage Recover(PlacementPg pg)
    {
        var returning = ShardsOf(pg.Mapped).Where(shard => _started.Contains(shard.Osd));
        var present = ShardsOf(pg.Acting).Union(returning).ToList();
        var wanted = ShardsOf(MappingOf(pg)).ToList();
        var targets = wanted.Except(present).Select(static shard => shard.Osd).ToList();
        var refusing = targets.FindAll(osd => LevelOf(osd) >= BackfillRatio);
        TooFull.UnionWith(refusing);

        // A PG backfills all its targets together, and its old OSDs keep their shards until it is clean.
        var states = PgStates.BackfillWait | (present.Count < pg.Pool.Size ? PgStates.Degraded : PgStates.None);
        var isHeld = refusing.Count > 0 || _flags.Exists(flag => RecoveryBlocks.Stops(flag, states));
        var misplaced = pg.Pool.Size - wanted.Count + (isHeld ? targets.Count : 0);
        foreach (var (osd, _) in misplaced > 0 ? present.Except(wanted) : [])
        {
            _retained[osd] = _retained.GetValueOrDefault(osd, 0) + pg.ShardBytes;
        }

        var shards = (isHeld ? present : wanted.Concat(present)).DistinctBy(static shard => shard.Identity).Take(pg.Pool.Size).ToList();
        _acting[pg] = shards.ConvertAll(static shard => shard.Osd);

        // A PG that is mapped to no OSD still shows the acting set of its last report.
        var isAbandoned = wanted.Count == 0 && _survey.Find(pg).Harm == Harm.BlockedIo;
        return new Damage(isAbandoned ? 1 : 0, pg.Pool.Size - shards.Count, misplaced);

        // Each replica counts, but two copies of an erasure-coded shard count once.
        IEnumerable<(int Osd, int Identity)> ShardsOf(IEnumerable<int> osds) =>
            osds.Select((osd, position) => (Osd: osd, pg.Pool.IsErasure ? position : osd)).Where(shard => Runs(shard.Osd));
    }
}
