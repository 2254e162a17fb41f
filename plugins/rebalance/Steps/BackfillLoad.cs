using MgrPlatform.Plugins.Rebalance.Planning;
using MgrPlatform.PluginSdk.Placement;

namespace MgrPlatform.Plugins.Rebalance.Steps;

/// <summary>All backfill on a job's OSDs, whatever started it, and whether one more move stays within the limits.</summary>
internal sealed class BackfillLoad
{
    private readonly ClusterView _view;
    private readonly StepLimits _limits;
    private readonly IReadOnlyDictionary<int, OsdPeak> _previousPeaks;
    private readonly Dictionary<int, int> _backfills = [];
    private readonly Dictionary<int, OsdPeak> _peaks = [];
    private readonly Dictionary<int, OsdPeak> _added = [];

    /// <summary>By OSD, a PG that needs it to peer or recover.</summary>
    private readonly Dictionary<int, PlacementPg> _urgent = [];
    private readonly long _totalWeight;
    private long _movingWeight;

    /// <param name="memory">It has the peaks of the previous step, because an OSD can report a new PG later than its primary does.</param>
    public BackfillLoad(ClusterView view, JobScope scope, StepLimits limits, JobMemory memory)
    {
        _view = view;
        _limits = limits;
        _previousPeaks = memory.Peaks;
        foreach (var osd in view.Model.Osds.Values)
        {
            if (osd.Used is { } used)
            {
                _peaks[osd.Id] = new OsdPeak(used, osd.PgCount);
            }
        }

        foreach (var pg in view.Model.Pgs.Where(scope.Contains))
        {
            _totalWeight += pg.Weight() * pg.Mapped.Length;
            AddPending(pg, memory.Watch.FindUnfinished(pg));
        }
    }

    /// <summary>The PGs whose backfill can finish.</summary>
    public List<PlacementPg> Moving { get; } = [];

    /// <summary>The PGs with a full or down target. They do not count against the limits, because only a move may free them.</summary>
    public List<PlacementPg> Stuck { get; } = [];

    private PlacementModel Model => _view.Model;

    /// <summary>The peak of each OSD, with the moves that were added.</summary>
    public Dictionary<int, OsdPeak> GetPeaks() => _peaks.ToDictionary(static osd => osd.Key, osd => WithAdded(osd.Key, osd.Value));

    public bool HasSpace(int osd, long bytes) =>
        _peaks.ContainsKey(osd) && HighestPeak(osd).Bytes + bytes <= Model.Osds[osd].Size * _view.Options.BackfillFullRatio;

    /// <summary>Why a move cannot start now; null if it can.</summary>
    public Wait? FindObstacle(PlacementPg pg, Remap move)
    {
        if (pg.IsActive() && !pg.NeedsRecovery() && pg.Transfers(pg.Acting, move.To).Length == 0)
        {
            return null; // It only cancels backfill.
        }

        var transfers = pg.Transfers(pg.Mapped, move.To);

        // Ceph does not recover the shard of an OSD that is down and in, so only this move restores the redundancy.
        var isRepair = pg.IsPeered() && !pg.IsMoving && transfers.Any(transfer => !pg.Up.Contains(transfer.Source));
        return (isRepair ? null : FindPgObstacle(pg, transfers))
            ?? FindLimit(pg, transfers, isRepair)
            ?? transfers.Select(transfer => FindTargetObstacle(pg, transfer.Target)).FirstOrDefault(static wait => wait is not null);
    }

    public void Add(PlacementPg pg, Remap move)
    {
        var transfers = pg.Transfers(pg.Mapped, move.To);
        CountAsMoving(pg, transfers);
        foreach (var (_, target) in transfers)
        {
            _added[target] = WithAdded(target, new OsdPeak(pg.Weight(), 1));
        }
    }

    private static IEnumerable<int> OsdsOf(PlacementPg pg, Transfer[] transfers) => transfers
        .SelectMany(static transfer => new[] { transfer.Source, transfer.Target }.Where(static osd => osd != PlacementModel.NoOsd))
        .Where(osd => pg.Acting.Contains(osd) || Array.Exists(transfers, transfer => transfer.Target == osd))
        .Concat(PossiblePrimaries(pg, transfers))
        .Distinct();

    /// <summary>When the first OSD changes, peering chooses a primary among all complete ones, and that holds the reservation.</summary>
    private static IEnumerable<int> PossiblePrimaries(PlacementPg pg, Transfer[] transfers)
    {
        // New upmap pairs can reorder the replicas. Only an OSD that CRUSH chose keeps its position.
        var primary = pg.Primary();
        var staysFirst = pg.Crush.IndexOf(primary) == 0 && !Array.Exists(transfers, transfer => transfer.Source == primary);
        var isChosenAgain = !pg.Pool.IsErasure && !pg.IsMoving && !staysFirst;
        return isChosenAgain ? pg.Acting.Where(static osd => osd != PlacementModel.NoOsd) : [primary];
    }

    private Wait? FindPgObstacle(PlacementPg pg, Transfer[] transfers)
    {
        if (!pg.IsReadyToMove() || pg.ShardBytes is null)
        {
            return Waits.ForPg(Model, pg) with { CanEnd = !pg.IsInconsistent() && !pg.IsTooFull() };
        }

        foreach (var osd in pg.Acting.Concat(transfers.Select(static transfer => transfer.Target)))
        {
            if (_urgent.TryGetValue(osd, out var other))
            {
                return Waits.ForPg(Model, other, osd);
            }
        }

        return null;
    }

    private Wait? FindLimit(PlacementPg pg, Transfer[] transfers, bool isRepair)
    {
        if (OsdsOf(pg, transfers).Where(osd => _backfills.GetValueOrDefault(osd) >= _limits.MaxBackfills).ToList() is [var busy, ..])
        {
            return new Wait($"max_backfills is reached on osd.{busy}");
        }

        // A PG that is larger than the allowed share moves alone.
        var isTooMuch = Moving.Count > 0 && _movingWeight + (pg.Weight() * transfers.Length) > _totalWeight * _limits.MaxMisplaced;
        return isTooMuch && !isRepair ? new Wait("max_misplaced is reached") : null;
    }

    private Wait? FindTargetObstacle(PlacementPg pg, int target)
    {
        var osd = Model.Osds[target];
        var hasSpace = HasSpace(target, pg.ShardBytes ?? 0);
        if (hasSpace && HighestPeak(target).Pgs < PgLimit.AllowedOn(osd))
        {
            return null;
        }

        var reason = hasSpace ? $"osd.{target} may not get more than {PgLimit.Describe(osd)}" : $"osd.{target} has no space for PG {pg.Id}";
        return osd.UndeletedPgs > 0
            ? new Wait($"{reason}, and is deleting {Wording.Count(osd.UndeletedPgs, "PG")}", Waits.DeletionRemedy) { IsForDeletion = true }
            : new Wait(reason, "add OSDs") { CanEnd = false };
    }

    private OsdPeak HighestPeak(int osd)
    {
        var now = _peaks[osd];
        var before = _previousPeaks.GetValueOrDefault(osd);
        return WithAdded(osd, new OsdPeak(Math.Max(now.Bytes, before.Bytes), Math.Max(now.Pgs, before.Pgs)));
    }

    private OsdPeak WithAdded(int osd, OsdPeak peak)
    {
        var added = _added.GetValueOrDefault(osd);
        return new OsdPeak(peak.Bytes + added.Bytes, peak.Pgs + added.Pgs);
    }

    /// <param name="own">The job's move, which a small PG makes within its acting set, by log-based recovery.</param>
    private void AddPending(PlacementPg pg, Remap? own)
    {
        if (!pg.IsActive() || (pg.NeedsRecovery() && !pg.IsTooFull()))
        {
            foreach (var osd in pg.Osds())
            {
                _urgent.TryAdd(osd, pg);
            }
        }

        var backfill = pg.PendingTransfers();
        var transfers = backfill.Length == 0 && own is not null ? pg.Transfers(own.From, own.To) : backfill;
        if (transfers.Length == 0)
        {
            return;
        }

        // The model has counted the PG for its targets already.
        foreach (var (_, target) in transfers.Where(transfer => _peaks.ContainsKey(transfer.Target)))
        {
            _peaks[target] = _peaks[target] with { Bytes = _peaks[target].Bytes + pg.Weight() };
        }

        if (pg.IsTooFull() || (backfill.Length > 0 && !pg.IsMoving))
        {
            Stuck.Add(pg);
        }
        else
        {
            CountAsMoving(pg, transfers);
        }
    }

    private void CountAsMoving(PlacementPg pg, Transfer[] transfers)
    {
        Moving.Add(pg);
        _movingWeight += pg.Weight() * transfers.Length;
        foreach (var osd in OsdsOf(pg, transfers))
        {
            _backfills[osd] = _backfills.GetValueOrDefault(osd) + 1;
        }
    }
}
