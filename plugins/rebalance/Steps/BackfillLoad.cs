using MgrPlatform.Plugins.Rebalance.Planning;
using MgrPlatform.PluginSdk.Placement;

namespace MgrPlatform.Plugins.Rebalance.Steps;

/// <summary>All backfill in the cluster, whatever started it, and whether one more move stays within the limits.</summary>
internal sealed class BackfillLoad
{
    private readonly ClusterView _view;
    private readonly StepLimits _limits;
    private readonly IReadOnlyDictionary<int, long> _previousPeaks;
    private readonly Dictionary<int, int> _backfills = [];
    private readonly Dictionary<int, long> _peaks = [];
    private readonly Dictionary<int, long> _added = [];
    private readonly long _totalWeight;
    private long _movingWeight;

    /// <param name="previousPeaks">Those of the previous step. A PG can be reported clean before its new OSD reports the space.</param>
    public BackfillLoad(ClusterView view, StepLimits limits, IReadOnlyDictionary<int, long> previousPeaks)
    {
        (_view, _limits, _previousPeaks) = (view, limits, previousPeaks);
        foreach (var osd in view.Model.Osds.Values)
        {
            if (osd.Used is { } used)
            {
                _peaks[osd.Id] = used;
            }
        }

        foreach (var pg in view.Model.Pgs)
        {
            _totalWeight += pg.Weight() * pg.Mapped.Length;
            if (pg.PendingTransfers() is { Length: > 0 } transfers)
            {
                AddPending(pg, transfers);
            }
        }
    }

    /// <summary>The PGs whose backfill can finish.</summary>
    public List<PlacementPg> Moving { get; } = [];

    /// <summary>The PGs with a full or down target. They do not count against the limits, because only a move may free them.</summary>
    public List<PlacementPg> Stuck { get; } = [];

    /// <summary>The usage of each OSD if everything arrives before anything is deleted.</summary>
    public Dictionary<int, long> GetPeaks() =>
        _peaks.ToDictionary(static osd => osd.Key, osd => osd.Value + _added.GetValueOrDefault(osd.Key));

    public bool HasSpace(int osd, long bytes)
    {
        if (!_peaks.TryGetValue(osd, out var peak))
        {
            return false;
        }

        var needed = Math.Max(peak, _previousPeaks.GetValueOrDefault(osd)) + _added.GetValueOrDefault(osd) + bytes;
        return needed <= _view.Model.Osds[osd].Size * _view.Options.BackfillFullRatio;
    }

    /// <summary>Why a move cannot start now; null if it can.</summary>
    public string? FindObstacle(PlacementPg pg, Remap move)
    {
        if (!pg.IsReadyToMove() || pg.ShardBytes is not { } bytes)
        {
            return $"PG {pg.Id} is {pg.State}";
        }

        var transfers = pg.Transfers(pg.Mapped, move.To);
        if (OsdsOf(transfers).Any(osd => _backfills.GetValueOrDefault(osd) >= _limits.MaxBackfills))
        {
            return "max_backfills is reached";
        }

        // A PG that is larger than the allowed share moves alone.
        if (Moving.Count > 0 && _movingWeight + (pg.Weight() * transfers.Length) > _totalWeight * _limits.MaxMisplaced)
        {
            return "max_misplaced is reached";
        }

        var full = Array.FindIndex(transfers, transfer => !HasSpace(transfer.Target, bytes));
        return full < 0 ? null : $"osd.{transfers[full].Target} has no space for PG {pg.Id}";
    }

    public void Add(PlacementPg pg, Remap move)
    {
        var transfers = pg.Transfers(pg.Mapped, move.To);
        CountAsMoving(pg, transfers);
        foreach (var (_, target) in transfers)
        {
            _added[target] = _added.GetValueOrDefault(target) + pg.Weight();
        }
    }

    private static IEnumerable<int> OsdsOf(Transfer[] transfers) =>
        transfers.Select(static transfer => transfer.Source).Union(transfers.Select(static transfer => transfer.Target));

    private void AddPending(PlacementPg pg, Transfer[] transfers)
    {
        foreach (var (_, target) in transfers.Where(transfer => _peaks.ContainsKey(transfer.Target)))
        {
            _peaks[target] += pg.Weight();
        }

        if (pg.IsTooFull() || !pg.IsMoving)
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
        foreach (var osd in OsdsOf(transfers))
        {
            _backfills[osd] = _backfills.GetValueOrDefault(osd) + 1;
        }
    }
}
