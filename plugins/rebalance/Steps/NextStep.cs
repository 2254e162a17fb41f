using MgrPlatform.Plugins.Rebalance.Planning;
using MgrPlatform.PluginSdk.Placement;

namespace MgrPlatform.Plugins.Rebalance.Steps;

/// <summary>Chooses what a job does next. <see cref="Decide"/> is a pure function; an instance lives for one call.</summary>
internal sealed class NextStep
{
    // Each remapped PG peers, which delays its I/O.
    private const int MaxRemaps = 256;

    // What remains of an interrupted plan may gain too little to be planned on its own.
    private const double MinGainToFinish = 0.002;

    private static readonly TimeSpan SettleTimeout = TimeSpan.FromMinutes(30);

    private readonly ClusterView _view;
    private readonly StepLimits _limits;
    private readonly BackfillLoad _load;
    private JobState _state;
    private JobMemory _memory;

    private NextStep(ClusterView view, StepLimits limits, JobState state, JobMemory memory)
    {
        (_view, _limits, _state) = (view, limits, state);
        _memory = memory.Queue?.IsCurrent(view) == false ? memory with { Queue = null } : memory;
        _load = new BackfillLoad(view, limits, memory.Peaks);
    }

    private PlacementModel Model => _view.Model;

    public static Decision Decide(
        ClusterView view, StepLimits limits, JobState state, JobMemory memory, CancellationToken cancellationToken) =>
        Waits.ForStatistics(view.Model) is { } wait
            ? new Decision(Outcome.Running, wait, [], state, memory)
            : new NextStep(view, limits, state, memory).Choose(cancellationToken);

    private Decision Choose(CancellationToken cancellationToken)
    {
        if (_state.Drain is { } drained && !Model.Pgs.Any(pg => pg.Uses(drained)))
        {
            return Result(Outcome.Done, "the OSDs are empty");
        }

        if (FindBackfillToCancel() is { Count: > 0 } holds)
        {
            _memory = _memory with { Queue = null };
            var message = $"cancelled the backfill of {Wording.Count(holds.Count, "PG")} to OSDs that are down, full or drained";
            return Result(Outcome.Running, message, holds);
        }

        if ((Waits.ForRecovery(Model) ?? Waits.ForFlags(_view) ?? Waits.ForWindow(_limits.Window, _view.Now)) is { } wait)
        {
            return Result(Outcome.Running, wait);
        }

        return ContinuePlan() ?? (_state.Drain is { } osds ? PlanDrain(osds, cancellationToken) : PlanBalance(cancellationToken));
    }

    private List<Remap> FindBackfillToCancel()
    {
        List<Remap> holds = [];
        foreach (var pg in _load.Stuck.Concat(_load.Moving).Where(HoldPlanner.CanHold))
        {
            var unusable = pg.PendingTransfers().Where(transfer => IsUnusable(pg, transfer.Target)).ToList();
            if (unusable.Count == 0 || holds.Count == MaxRemaps)
            {
                continue;
            }

            var hold = HoldPlanner.HoldShards(pg);
            if (unusable.Exists(transfer => !hold.To.Contains(transfer.Target)))
            {
                holds.Add(hold);
            }
        }

        return holds;
    }

    private bool IsUnusable(PlacementPg pg, int target) =>
        !pg.Up.Contains(target) || _view.Options.Excluded.Contains(target) || (pg.IsTooFull() && !_load.HasSpace(target, 0));

    /// <returns>Null if a new plan is needed.</returns>
    private Decision? ContinuePlan()
    {
        if (_memory.Queue is not { } queue)
        {
            return null;
        }

        var pending = queue.FindPending(Model);
        TrackProgress(queue, pending);
        List<Remap> started = [];
        string? firstObstacle = null;
        foreach (var (pg, move) in pending.TakeWhile(_ => started.Count < MaxRemaps))
        {
            var obstacle = _load.FindObstacle(pg, move);
            firstObstacle ??= obstacle;
            if (obstacle is null)
            {
                _load.Add(pg, move);
                started.Add(move);
            }
        }

        if (_load.Moving.Count == 0 || _state.BytesLeft == 0)
        {
            _memory = _memory with { Queue = null };
            return null;
        }

        var waiting = firstObstacle is null ? "" : $", {pending.Count - started.Count} waiting because {firstObstacle}";
        var message = $"{ByteSize.Format(_state.BytesLeft)} left; {Wording.Count(_load.Moving.Count, "PG")} moving{waiting}";
        return Result(Outcome.Running, message, started);
    }

    private void TrackProgress(MoveQueue queue, List<(PlacementPg Pg, Remap Move)> pending)
    {
        var unfinished = pending.Select(static entry => entry.Pg).Concat(_load.Moving).Select(static pg => pg.Id).ToHashSet();
        var left = queue.Moves.Where(move => unfinished.Contains(move.Pg)).Sum(static move => Math.Max(1, move.Bytes));
        _state = _state.WithBytesLeft(left) with { HasPendingMoves = pending.Count > 0 };
    }

    private Decision PlanDrain(IReadOnlySet<int> osds, CancellationToken cancellationToken)
    {
        var plan = DrainPlanner.Plan(Model, osds, _view.Options, cancellationToken);
        if (plan.Moves.Count > 0)
        {
            return Adopt(plan.Moves);
        }

        var left = Model.Pgs.First(pg => pg.Uses(osds));
        return WaitOrBlock(plan.Stuck is [var stuck, ..]
            ? $"{Wording.Count(plan.Stuck.Count, "PG")} cannot move, such as {stuck.Pg.Id}: {stuck.Reason}"
            : $"PG {left.Id} is {left.State}; see 'ceph health detail'");
    }

    private Decision PlanBalance(CancellationToken cancellationToken)
    {
        // Data counts on two OSDs while it moves. The timeout is for clusters that are never quiet.
        var since = _memory.UnsettledSince ?? _view.Now;
        if (_view.Now - since < SettleTimeout && (Waits.ForBackfill(_load) ?? Waits.ForDeletion(_view)) is { } wait)
        {
            _memory = _memory with { UnsettledSince = since };
            return Result(Outcome.Running, wait);
        }

        _memory = _memory with { UnsettledSince = null };
        var options = _state.Restrict(_view.Options) with { MinGain = _state.HasPendingMoves ? MinGainToFinish : _view.Options.MinGain };
        var plan = BalancePlanner.Plan(Model, options, cancellationToken);
        if (plan.Moves.Count > 0)
        {
            return Adopt(plan.Moves);
        }

        if (_load.Stuck.Concat(_load.Moving).FirstOrDefault() is { } left)
        {
            return WaitOrBlock($"PG {left.Id} is {left.State}, and no move helps; see 'ceph health detail'");
        }

        _state = _state with { HasPendingMoves = false };
        var reason = _state.MaxBytes is null ? "no further move gains enough space" : "no further useful move fits in --max-bytes";
        return Result(Outcome.Done, reason);
    }

    /// <summary>The first moves start in the next step, because the map may have changed during planning.</summary>
    private Decision Adopt(IReadOnlyList<PgMove> moves)
    {
        var queue = MoveQueue.Of(moves, _view);
        var pending = queue.FindPending(Model);
        _memory = _memory with { Queue = queue };
        _state = _state with { BytesLeft = null }; // A smaller plan is no progress.
        TrackProgress(queue, pending);

        var nextLoad = new BackfillLoad(_view, _limits, _load.GetPeaks());
        var obstacles = pending.ConvertAll(entry => nextLoad.FindObstacle(entry.Pg, entry.Move));
        return obstacles.Contains(null)
            ? Result(Outcome.Running, $"planned to move {ByteSize.Format(_state.BytesLeft)} in {Wording.Count(moves.Count, "PG")}")
            : WaitOrBlock($"no move can start, because {obstacles[0]}");
    }

    /// <summary>Backfill that is in progress may solve the problem.</summary>
    private Decision WaitOrBlock(string problem) =>
        Waits.ForBackfill(_load) is { } wait ? Result(Outcome.Running, wait) : Result(Outcome.Blocked, problem);

    private Decision Result(Outcome outcome, string message, IReadOnlyList<Remap>? remaps = null) =>
        new(outcome, message, remaps ?? [], _state, _memory with { Peaks = _load.GetPeaks() });
}
